package store_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func TestScrubContinuesAfterATable(t *testing.T) {
	t.Parallel()
	s := openState(t, t.TempDir(), store.StateOptions{})
	for id := range shard.GroupID(3) {
		g := group(t, s, id+1)
		fill(t, g, 1, 100)
		if err := g.Barrier(); err != nil {
			t.Fatal(err)
		}
	}
	var before, after []uint64
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	s.Scrub(ctx, store.ScrubOptions{Within: time.Nanosecond, Verified: func(table uint64) {
		before = append(before, table)
		stop()
	}})
	s.Scrub(t.Context(), store.ScrubOptions{After: before[0], Verified: func(table uint64) { after = append(after, table) }})
	if last := len(after) - 1; len(before) != 1 || last < 2 || after[last] != before[0] || !slices.IsSorted(after[:last]) {
		t.Errorf("verified the tables %v, and then %v", before, after)
	}
}
