//go:build e2e

package nodetest

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// find gives the seqs of the messages that a user finds.
func (r *room) find(text, user string) (seqs []uint64) {
	r.t.Helper()
	for page := ""; ; {
		var answer struct {
			Before  string
			Partial bool
			Hits    []struct{ Seq uint64 }
		}
		clustertest.Until(r.t, "all groups answer a search", func() error {
			answer.Before, answer.Partial, answer.Hits = "", false, nil
			r.must(http.MethodGet, r.running, "/v1/search?"+url.Values{"q": {text}, "page": {page}}.Encode(), user, nil, &answer)
			if answer.Partial {
				return fmt.Errorf("a search for %q is partial", text)
			}
			return nil
		})
		for _, h := range answer.Hits {
			seqs = append(seqs, h.Seq)
		}
		if page = answer.Before; page == "" {
			return seqs
		}
	}
}

// TestSearch finds the same messages when the leader of a conversation is killed, and when a
// node has lost its index.
func TestSearch(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2})
	r := newRoom(t, c)
	r.create("tea", "ann", "bob")
	r.create("soup", "cas", "ann")
	first := r.send(r.running, "tea", "ann", "The KETTLE is on, 喝茶吧")
	for i := range 140 { // more than a block of the index
		r.send(r.running, "tea", "bob", fmt.Sprint("message ", i))
	}
	last := r.send(r.running, "tea", "bob", "this kettle is old")
	want := func(when, text, user string, seqs ...uint64) {
		t.Helper()
		if got := r.find(text, user); !cmp.Equal(got, seqs) {
			t.Errorf("%s, %s finds %v for %s, want %v", when, user, got, text, seqs)
		}
	}
	check := func(when string) {
		t.Helper()
		want(when, "kettle", "ann", last.Seq, first.Seq)
		want(when, `"kettle is on"`, "bob", first.Seq)
		want(when, "喝茶 from:ann", "bob", first.Seq)
		want(when, "kettle", "cas")
	}
	check("at first")
	for _, n := range c.Nodes {
		n.Kill(t)
		check("without " + n.ID)
		if err := os.RemoveAll(filepath.Join(n.Dir, "search")); err != nil {
			t.Fatal(err)
		}
		n.Start(t)
		c.WaitHealthy(t)
	}
	check("with new indexes")
	r.must(http.MethodDelete, r.running, fmt.Sprintf("/v1/conversations/tea/messages/%d", first.Seq), "ann", struct{}{}, nil)
	want("after a deletion", "kettle", "ann", last.Seq)
}
