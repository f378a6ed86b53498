package store_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/shard/store"
)

// TestSlowMergesSlowBatches holds all merging up while batches come: they go on
// beside more and more tables, slower, until a bound, and again when merging does.
func TestSlowMergesSlowBatches(t *testing.T) {
	t.Parallel()
	const budget = 256 << 10
	gate := newGateFS(vfs.NewMem())
	s := openState(t, "state", store.StateOptions{FS: gate, BufferBytes: budget})
	g := group(t, s, 1)
	var index uint64
	write := func(n int) {
		for range n {
			index++
			b := g.Begin()
			if err := b.Set(rowKey(1, 0), make([]byte, 8<<10)); err != nil {
				t.Error(err)
			}
			if err := b.Set(rowKey(1, 1+int(index)), nil); err != nil {
				t.Error(err)
			}
			if err := b.Commit(index, 1); err != nil {
				t.Error(err)
			}
		}
	}
	layer := func(upTo int) {
		for s.Stats().Layers < upTo {
			write(1)
			if err := g.Barrier(); err != nil {
				t.Fatal(err)
			}
		}
	}
	layer(store.L0Slow)
	if g.MergesBehind() {
		t.Errorf("crowded with %d tables", s.Stats().Layers)
	}
	written := make(chan struct{})
	go func() {
		defer close(written)
		for s.Stats().Layers < store.L0Slow+4 {
			write(1)
		}
	}()
	within(t, written, "batches go on beside what is not merged")

	layer(store.L0Stop)
	if !g.MergesBehind() {
		t.Errorf("not crowded with %d tables", s.Stats().Layers)
	}
	written = make(chan struct{})
	go func() {
		defer close(written)
		write(4 * budget / (8 << 10)) // more than fits
	}()
	store.AwaitFull(s)
	if n := s.Stats().Layers; n > store.L0Stop+1 {
		t.Errorf("%d tables lie over each other, want no more than %d", n, store.L0Stop)
	}
	if used := s.Stats().BufferedBytes; used > budget+64<<10 {
		t.Errorf("%d bytes in memory of %d", used, budget)
	}
	select {
	case <-written:
		t.Error("batches do not wait for merging at all")
	default:
	}
	close(gate.open)
	within(t, written, "batches go on after merging")
}
