//go:build e2e

package compat

import (
	"fmt"
	"os/exec"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestReleasedSDKVerifies: programs with the released SDK prove every entry of a conversation with
// threads, edits, reactions and pins, except the edited messages. Erased messages take nothing from that.
func TestReleasedSDKVerifies(t *testing.T) {
	t.Parallel()
	require.Extended(t) // in CI, TestReleasedSDKsSeeEveryMessage reads and proves such entries
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2})
	sdk := dial(t, c, owner, c.Addrs()...)
	if _, err := sdk.Create(t.Context(), client.Conversation{Conv: conversation, Title: "Tea"}); err != nil {
		t.Fatal(err)
	}
	var seqs []chat.Seq
	ack := func(a chat.Ack, err error) chat.Seq {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return a.Seq
	}
	const rounds = 8
	for i := range rounds {
		m := client.Message{Conv: conversation, Text: fmt.Sprint("tea ", i)}
		if i > 0 {
			m.Target = seqs[i-1]
		}
		seq := ack(sdk.Send(t.Context(), m))
		ack(sdk.Edit(t.Context(), conversation, seq, fmt.Sprint("more tea ", i)))
		ack(sdk.React(t.Context(), conversation, seq, "🍵"))
		ack(sdk.Pin(t.Context(), conversation, seq))
		seqs = append(seqs, seq)
		if i == rounds/2 {
			c.Leader(t, 1).Kill(t)
		}
	}
	head := chat.Seq(0)
	for _, seq := range seqs[2:4] {
		head = ack(sdk.Erase(t.Context(), conversation, seq))
	}
	old := previousRelease(t)
	unknown := rounds - 2 // the other messages have the text of their edits
	verify := program(t, old, "verify")
	for _, n := range c.Nodes {
		if n.PID() == 0 {
			continue
		}
		out, err := exec.Command(verify, n.URL(), c.Token(t, owner), conversation).CombinedOutput()
		if want := fmt.Sprintln(conversation, int(head)-unknown, unknown); err != nil || string(out) != want {
			t.Errorf("at %s: %s %v, want %s", n.ID, out, err, want)
		}
	}
}
