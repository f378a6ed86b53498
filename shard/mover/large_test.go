package mover

import (
	"context"
	"errors"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
)

// countedView counts the rows that are scanned through it.
type countedView struct {
	View
	rows int
}

func (v *countedView) Scan(lower, upper []byte, reverse bool, fn func(key, val []byte) (bool, error)) error {
	return v.View.Scan(lower, upper, reverse, func(key, val []byte) (bool, error) {
		v.rows++
		return fn(key, val)
	})
}

// TestLargeSlot moves a slot whose checksum takes several batches, while rows change on both sides of the checksum's position.
func TestLargeSlot(t *testing.T) {
	require.Long(t)
	t.Parallel()
	w := newWorld(t, 8)
	const batchRows = 200
	cfg := Config{PageBytes: 4 << 10, DropRows: 100, JournalRowsMax: 1000, CountRows: batchRows, FrozenRowsMax: 2 * batchRows}
	var views []*countedView
	attempt := func(mv shard.Move, dieFrozen bool) error {
		m := w.mover(cfg)
		open := m.deps.View
		m.deps.View = func(g shard.GroupID) (View, error) {
			v, err := open(g)
			views = append(views, &countedView{View: v})
			return views[len(views)-1], err
		}
		w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
			if w.holding(mv.From).ServesKey(canaryConv) {
				w.write(mv, 1)
			} else if dieFrozen {
				return fsm.Result{}, errKilled
			}
			return w.deliverAlone(ctx, g, c)
		}
		return m.newJob(mv, mv.From).carry(t.Context())
	}

	// The successor of a leader that fails during the freeze must not read the whole slot before writes resume.
	mv := shard.Move{From: w.current().GroupOfKey(canaryConv)}
	w.write(mv, 5*batchRows)
	mv = w.begin()
	if err := attempt(mv, true); !errors.Is(err, errKilled) || w.holding(mv.From).Step != fsm.Frozen {
		t.Fatalf("carry = %v at step %d", err, w.holding(mv.From).Step)
	}
	views = nil
	_ = attempt(mv, false) // it fails until the target has deleted its copy
	for _, v := range views {
		if v.rows >= batchRows {
			t.Fatalf("%d rows were read for a move that had to be aborted", v.rows)
		}
	}
	if !isAborting(w.current(), mv) || !w.holding(mv.From).ServesKey(canaryConv) {
		t.Fatalf("the source is at step %d, and the move in state %d", w.holding(mv.From).Step, w.current().Moves[0].State)
	}
	w.finish(mv)

	mv = w.begin()
	views = nil
	w.check(attempt(mv, false))
	if !w.moved(mv) {
		t.Fatal("the move was aborted")
	}
	w.settle()
	for _, v := range views {
		if v.rows > 3*batchRows {
			t.Fatalf("%d rows were read from one view", v.rows)
		}
	}
}
