//go:build e2e

package compat

import (
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// TestReleasedClientsReadForwards: the commands of released versions show forwards and saved messages, get over an edit that
// only takes a preview away, and write into the saved messages.
func TestReleasedClientsReadForwards(t *testing.T) {
	t.Parallel()
	require.Extended(t) // in CI, TestReleasedSDKsSeeEveryMessage reads and proves such entries
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	url, token := c.Nodes[0].URL(), c.Token(t, "ann")
	ann, err := client.Dial(t.Context(), []string{url}, client.StaticToken(token), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = ann.Close() }()
	must := func(_ chat.Ack, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(ann.Send(t.Context(), client.Message{To: "bob", Text: "green tea"}))
	must(ann.Save(t.Context(), "d~ann~bob", 2))
	must(ann.DropPreview(t.Context(), "d~ann~ann", 2))
	must(ann.Send(t.Context(), client.Message{To: "ann", Forward: wire.Source{Conv: "d~ann~ann", Seq: 2}}))
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		var out string
		for _, args := range [][]string{{"send", "d~ann~ann", "a note by " + old.version}, {"tail", "d~ann~ann", "--from", "1"}} {
			out = command(t, &clustertest.Node{Binary: old.binary}, append(args, "--addr", url, "--token", token, "--timeout", clustertest.Patience.String())...)
		}
		forward := regexp.MustCompile(`ann: green tea`)
		if old.level >= fsm.Level3 { // it also shows where the message came from
			forward = regexp.MustCompile(`ann \(forwarded from ann, \S+ #2\): green tea`)
		}
		if len(forward.FindAllString(out, -1)) != 2 || !strings.Contains(out, "a note by "+old.version) {
			t.Errorf("want both copies and the note in:\n%s", out)
		}
	})
}
