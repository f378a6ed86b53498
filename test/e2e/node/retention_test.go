//go:build e2e

package nodetest

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestRetention lets a conversation keep messages for a second, and deletes another one. The
// texts leave all files; who reads on finds what came later, with its proofs, and nothing unread
// that he cannot see.
func TestRetention(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--storage-erase-within", "2s"}})
	r, n := newRoom(t, c), c.Nodes[0]
	r.create("tea", "ann", "bob")
	r.create("gone", "ann", "bob")
	old, secret := rand.Text(), rand.Text()
	for range 20 { // more than a checkpoint
		r.send(on(n), "tea", "ann", old)
	}
	r.send(on(n), "gone", "ann", secret)
	bob, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(c.Token(t, "bob")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer bob.Close()
	before, err := bob.Info(t.Context(), "tea")
	if err != nil {
		t.Fatal(err)
	}
	r.must(http.MethodPatch, on(n), "/v1/conversations/tea", "ann", map[string]any{"retention_ms": 1000}, nil)
	r.must(http.MethodDelete, on(n), "/v1/conversations/gone", "ann", struct{}{}, nil)
	clustertest.Until(t, "the texts are in no file", func() error {
		if files := filesWith(t, c, old, secret); len(files) > 0 {
			return fmt.Errorf("they are in %q", files)
		}
		return nil
	})
	r.must(http.MethodPatch, on(n), "/v1/conversations/tea", "ann", map[string]any{"retention_ms": 0}, nil)
	fresh := r.send(on(n), "tea", "ann", "still here")

	info, err := bob.Info(t.Context(), "tea")
	if err != nil || info.Head != chat.Seq(fresh.Seq) || info.RetentionMS != 0 {
		t.Errorf("Info = %+v, %v", info, err)
	}
	if _, err := bob.VerifyGrowth(t.Context(), "tea", client.Root{Size: before.Head, Hash: before.Root}); err != nil {
		t.Errorf("the history does not go on from what it was: %v", err)
	}
	sub, err := bob.Subscribe("tea", 1)
	if err != nil {
		t.Fatal(err)
	}
	var seen []chat.Seq
	for e, err := range sub.All(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		seen = append(seen, e.Seq)
		if e.Seq == chat.Seq(fresh.Seq) {
			break
		}
	}
	if seen[0] < 22 || !slices.IsSorted(seen) { // behind the messages
		t.Errorf("a subscriber from the beginning got %d", seen)
	}
	feed, err := bob.Feed(t.Context(), client.FeedQuery{})
	if err != nil || len(feed.Rows) != 1 || feed.TotalUnread != 1 {
		t.Errorf("the feed is %+v, %v; want one message unread", feed, err)
	}
	if code := n.Stop(t); code != 0 {
		t.Errorf("the node ended with %d", code)
	}
	if out, errs, code := clustertest.Run(t, "check", n.Dir); code != 0 {
		t.Errorf("check ended with %d: %s%s", code, out, errs)
	}
}
