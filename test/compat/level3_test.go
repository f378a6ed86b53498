//go:build e2e

package compat

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// modern is a history with all that level 3 adds to messages, in a group and among the owner's saved messages.
type modern struct {
	*testing.T
	sdk      *client.Client
	messages []string // that are not deleted, as testdata/see prints them
}

func (m *modern) must(a chat.Ack, err error) chat.Seq {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
	return a.Seq
}

// send sends a message that readers get with this text.
func (m *modern) send(text string, msg client.Message) chat.Seq {
	m.Helper()
	if msg.Forward == (wire.Source{}) {
		msg.Text = text
	}
	conv := chat.SavedID(owner)
	if msg.To == "" {
		conv, msg.Conv = conversation, conversation
	}
	seq := m.must(m.sdk.Send(m.Context(), msg))
	m.messages = append(m.messages, fmt.Sprintf("%s %d %q", conv, seq, text))
	return seq
}

func (m *modern) write(site string) {
	ctx := m.Context()
	if _, err := m.sdk.Create(ctx, client.Conversation{Conv: conversation, Title: "Tea"}); err != nil {
		m.Fatal(err)
	}
	root := m.send("@all tea?", client.Message{Everyone: chat.EveryoneAll})
	m.send("@here now", client.Message{Everyone: chat.EveryoneHere})
	answer := m.send("in the thread", client.Message{Target: root, ThreadOnly: true})
	m.send("deeper in it", client.Message{Target: answer, ThreadOnly: true})
	gone := m.must(m.sdk.Send(ctx, client.Message{Conv: conversation, Text: "oops", Target: root, ThreadOnly: true}))
	m.must(m.sdk.Erase(ctx, conversation, gone))
	m.must(chat.Ack{}, m.sdk.SetNotify(ctx, conversation, chat.NotifyMentions))

	if card, err := m.sdk.Preview(ctx, site); err != nil || card == (chat.LinkPreview{}) { // so that the messages get it at once
		m.Fatalf("the preview of %s is %+v, %v", site, card, err)
	}
	m.send(site, client.Message{Preview: site})
	m.must(m.sdk.DropPreview(ctx, conversation, m.send("also "+site, client.Message{Preview: site})))

	file, err := m.sdk.Upload(ctx, client.Upload{Conv: conversation, Name: "menu.txt", Data: strings.NewReader("green"), Size: 5})
	m.must(chat.Ack{}, err)
	withFile := m.send("", client.Message{Attachments: []chat.Attachment{file}})
	m.send("in the thread", client.Message{Forward: wire.Source{Conv: conversation, Seq: answer}})
	m.send("a note", client.Message{To: owner})
	m.send("", client.Message{To: owner, Forward: wire.Source{Conv: conversation, Seq: withFile}})
}

// writeInPrivate gives the owner a private conversation, which a feed of today has, and that of no release.
func (m *modern) writeInPrivate(c *clustertest.Cluster) {
	ctx, cfg, conv := m.Context(), client.DefaultConfig(), chat.PrivateDirectID(owner, owner)
	cfg.Keys, cfg.SendTimeout = client.KeysInMemory(), clustertest.Patience
	sdk, err := client.Dial(ctx, c.Addrs(), client.StaticToken(c.Token(m, owner)), cfg)
	m.must(chat.Ack{}, err)
	defer sdk.Close()
	m.must(sdk.Send(ctx, client.Message{Conv: conv, Text: "only for me"}))
	clustertest.Until(m, "a feed with the private conversation", func() error {
		f, err := sdk.Feed(ctx, client.FeedQuery{})
		if err == nil && !slices.ContainsFunc(f.Rows, func(r wire.FeedRow) bool { return r.Conv == conv }) {
			err = fmt.Errorf("it has %+v", f.Rows)
		}
		return err
	})
}

// TestReleasedSDKsSeeEveryMessage: programs with a released SDK read, subscribe to and prove a history with thread-only
// answers, @all, forwards, previews, saved messages and files.
// It cannot prove the message whose preview was removed. It sees no private conversation.
func TestReleasedSDKsSeeEveryMessage(t *testing.T) {
	t.Parallel()
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<title>Green tea</title>") }))
	defer site.Close()
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--previews-enabled", "--previews-allow", "127.0.0.1", "--private-allow", "yes"}})
	m := modern{T: t, sdk: dial(t, c, owner, c.Addrs()...)}
	m.write(site.URL)
	m.writeInPrivate(c)
	saved := chat.SavedID(owner)
	heads := map[chat.ConvID]int{}
	for _, conv := range []chat.ConvID{conversation, saved} {
		info, err := m.sdk.Info(t.Context(), conv)
		heads[conv] = int(m.must(chat.Ack{Seq: info.Head}, err))
	}
	old := previousRelease(t)
	lines := func(name string) []string {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), program(t, old, name), c.Nodes[0].URL(), c.Token(t, owner), conversation, string(saved)).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}
		return slices.Sorted(slices.Values(strings.Split(strings.TrimSpace(string(out)), "\n")))
	}
	const unknown = 1
	want := []string{"feed " + conversation, "feed " + string(saved)}
	for _, way := range []string{"history", "subscription", "messages"} {
		for _, message := range m.messages {
			want = append(want, way+" "+message)
		}
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), lines("see")); diff != "" {
		t.Errorf("what it sees (-want +got):\n%s", diff)
	}
	want = []string{fmt.Sprint(conversation, " ", heads[conversation]-unknown, " ", unknown), fmt.Sprint(saved, " ", heads[saved], " 0")}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), lines("verify")); diff != "" {
		t.Errorf("entries that it proves, and that it does not know (-want +got):\n%s", diff)
	}
}
