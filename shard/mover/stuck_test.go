package mover

import (
	"context"
	"errors"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func (w *world) journalRows(g shard.GroupID) (n int) {
	w.look(w.groups[g], func(v *store.View) {
		v.ShowHidden()
		w.check(v.Scan(fsm.AppendPrefix(nil, uint32(g), fsm.AreaMove), fsm.AppendPrefix(nil, uint32(g), fsm.AreaMove+1), false, func(_, _ []byte) (bool, error) {
			n++
			return true, nil
		}))
	})
	return n
}

// write sends messages to a slot that moves.
func (w *world) write(mv shard.Move, messages int) {
	for range messages {
		w.sendTo(mv.From, fsmtest.Send(canaryConv, "ann", w.id(), "hello"))
	}
}

func TestDeadTargetEndsTheJournal(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 5)
	mv := w.begin()
	w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
		if g == mv.To {
			return fsm.Result{}, errKilled
		}
		return w.deliver(ctx, g, c)
	}
	j := w.mover(Config{DropRows: 200, JournalRowsMax: 50}).newJob(mv, mv.From)
	backlog := 0
	for range 4 {
		if err := j.carry(t.Context()); !errors.Is(err, errKilled) {
			t.Fatalf("carry = %v", err)
		}
		backlog = max(backlog, j.status.Backlog)
		w.write(mv, 20)
	}
	if n := w.journalRows(mv.From); n > 0 || !isAborting(w.current(), mv) {
		t.Fatalf("the journal has %d rows, and the map %+v", n, w.current().Moves[0].State)
	}
	if backlog == 0 {
		t.Error("the status showed no backlog")
	}
	w.onPropose = w.deliver
	w.finish(mv)
	w.settle()
}

// TestWaitingMoveKeepsItsJournalShort, as while files are fetched for hours.
func TestWaitingMoveKeepsItsJournalShort(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 6)
	mv := w.begin()
	w.onPropose = w.deliverAlone
	m, turns, noted := w.mover(Config{PageBytes: 16 << 10, DropRows: 20}), 0, 0
	m.deps.MayFreeze = func(context.Context, shard.Move) error {
		if turns++; turns <= 10 {
			noted -= w.journalRows(mv.From)
			w.write(mv, 10)
			noted += w.journalRows(mv.From)
			return errors.New("files are missing")
		}
		if n := w.journalRows(mv.From); n > noted/2 {
			t.Errorf("the journal has %d rows, and the messages alone have added %d", n, noted)
		}
		return nil
	}
	w.check(m.newJob(mv, mv.From).carry(t.Context()))
	if !w.moved(mv) {
		t.Fatal("the move was given up")
	}
	w.settle()
}

// TestRefusedMoveIsGivenUp, and a command to begin it that comes afterwards begins nothing.
func TestRefusedMoveIsGivenUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 7)
	for _, side := range []fsm.Step{fsm.Receiving, fsm.Sending} {
		mv := w.begin()
		var late sent
		w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
			if begin, ok := c.(move.Begin); ok && begin.Step == side {
				late, begin.Held = sent{g, c}, begin.Held.Minus(mv.Slots).Union(mv.Slots.Minus(begin.Held)) // which no group takes
				c = begin
			}
			return w.deliver(ctx, g, c)
		}
		if err := w.mover(Config{}).newJob(mv, mv.From).carry(t.Context()); err == nil {
			t.Fatal("the move was not refused")
		}
		w.operate(meta.AbortMove{ID: mv.ID})
		w.finish(mv)
		w.deliver(t.Context(), late.g, late.c)
		if w.moved(mv) || w.holding(late.g).Moving() {
			t.Fatalf("moved: %v, and group %d is at step %d", w.moved(mv), late.g, w.holding(late.g).Step)
		}
		w.settle()
	}
	w.onPropose = w.deliver
	mv := w.begin()
	w.finish(mv)
	if !w.moved(mv) {
		t.Error("the next move was given up")
	}
}
