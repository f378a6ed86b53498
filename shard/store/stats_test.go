package store_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/shard/store"
)

// TestStats: figures follow what is in memory and in tables, and whoever asks
// late, beside a node that stops, gets an answer.
func TestStats(t *testing.T) {
	t.Parallel()
	s, err := store.OpenState("state", store.StateOptions{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	g := group(t, s, 1)
	if got := s.Stats(); got != (store.StateStats{}) {
		t.Errorf("an empty state has %+v", got)
	}
	put(t, g, 1, map[int]string{1: "a"})
	if got := s.Stats(); got.BufferedBytes == 0 || got.Layers != 0 {
		t.Errorf("after a batch: %+v", got)
	}
	for i := range uint64(3) {
		put(t, g, 2+i, map[int]string{1: "a", 2: "b"})
		if err := g.Barrier(); err != nil {
			t.Fatal(err)
		}
	}
	if got := s.Stats(); got.BufferedBytes != 0 || got.Layers == 0 {
		t.Errorf("after barriers: %+v", got)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s.Stats()
}
