package store_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/store"
)

// While the change log covers a revision, it reports exactly what was written after it. A reader who keeps the answer while the log
// expires misses nothing.
func TestChangesSince(t *testing.T) {
	t.Parallel()
	const names, budget = 40, 5 << 10
	g := group(t, openState(t, t.TempDir(), store.StateOptions{}), 1)
	rng := rand.New(rand.NewPCG(1, 2))
	place := func(name string) [16]byte { return [16]byte(new(rows.PrefixOf(1, name))[fsm.GroupBytes+1:]) }
	written, index := make(map[string]uint64), uint64(0)
	write := func() {
		name, user := fmt.Sprint("c", rng.IntN(names)), fmt.Sprint("u", rng.IntN(3))
		p := rows.PrefixOf(1, name)
		key, what := p.HeadKey(nil), name
		switch rng.IntN(5) {
		case 0:
			key = p.EntryKey(nil, 1)
		case 1:
			key, what = rows.MentionKey(1, name, rows.Mention{Conv: "any"}), "@"+name
		case 2, 3:
			key, what = rows.MarkKey(nil, 1, user, chat.ConvID(name)), user+name
		}
		index++
		b := g.Begin()
		if err := b.Delete(key); err != nil {
			t.Fatal(err)
		}
		if err := b.Commit(index, 1); err != nil {
			t.Fatal(err)
		}
		written[what] = index
	}
	view := func() *store.View {
		v, err := g.View()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	var revisions []store.Revision // by log index
	covered, expired := 0, 0
	for range 1500 {
		v := view()
		v.TrackChanges(budget)
		revisions = append(revisions, v.Revision())
		since := index - min(index, rng.Uint64N(300))
		c, ok := v.ChangesSince(revisions[since])
		write()
		_, exact := v.ChangesSince(revisions[since])
		v.Close()
		if !ok {
			expired++
			continue
		}
		covered++
		marks, known := c.ReadStates(place("u0"), 1000)
		if known != exact {
			t.Fatalf("at %d since %d: read states known = %t, want %t", index, since, known, exact)
		}
		for i := range names {
			name := fmt.Sprint("c", i)
			got := map[string]bool{name: c.Conversation(place(name)), "@" + name: c.Mentions(place(name)), "u0" + name: !known || slices.Contains(marks, name)}
			for what, changed := range got {
				if want := written[what] > since || !exact; changed != want {
					t.Fatalf("at %d since %d: %s changed = %t, want %t", index, since, what, changed, want)
				}
			}
		}
	}
	if covered < 300 || expired < 300 {
		t.Errorf("%d revisions were covered and %d expired, want many of both", covered, expired)
	}
	for range 1000 {
		write()
	}
	v := view()
	defer v.Close()
	if _, ok := v.ChangesSince(v.Revision()); ok {
		t.Error("a group without readers still records its writes")
	}
}
