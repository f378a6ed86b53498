package mover

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

var errKilled = errors.New("killed")

// name says which step of a move a command is.
func (w *world) name(mv shard.Move, g shard.GroupID, c fsm.Command) string {
	name := map[shard.GroupID]string{shard.Meta: "meta", mv.From: "source", mv.To: "target"}[g]
	switch c := c.(type) {
	case move.Advance:
		return name + " " + map[fsm.Step]string{
			fsm.Frozen: "Freeze", fsm.Released: "Release", fsm.Thawed: "Thaw", fsm.Aborted: "Abort", fsm.Cleaned: "Cleaned",
		}[c.To]
	case move.Import:
		if w.holding(mv.From).Step == fsm.Frozen {
			return "target Rest"
		}
	}
	_, kind, _ := strings.Cut(fmt.Sprintf("%T", c), ".")
	return name + " " + kind
}

func (w *world) moved(mv shard.Move) bool { return w.current().GroupOfKey(canaryConv) == mv.To }

// settle checks all that has to hold between two moves.
func (w *world) settle() state {
	w.t.Helper()
	w.checkErased()
	return w.checkEqual()
}

// TestEveryStepKilled ends the mover at each step, before the command is applied, after that, or with the command still on its way.
// Both groups then lose their memory, and a new leader goes on.
func TestEveryStepKilled(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		abortAt string // the step before which an operator gives the move up
		steps   []string
	}{
		{"", []string{"source Begin", "target Begin", "target Import", "source Freeze", "target Rest", "target Activate"}},
		{"", []string{"meta SwitchMove", "source Release", "source Drop", "source Cleaned", "meta EndMove"}},
		{"target Import", []string{"target Abort", "source Thaw"}},
		{"source Freeze", []string{"source Freeze", "target Abort", "source Thaw", "meta AbortMove", "source Drop", "target Drop", "target Cleaned"}},
		{"target Activate", []string{"target Activate", "meta SwitchMove"}},
	} {
		t.Run(tt.abortAt+":"+tt.steps[0], func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, uint64(len(tt.steps)))
			for i, step := range tt.steps {
				for j, fate := range []string{"lost", "applied", "late"} {
					if !testing.Short() || j == (i+len(tt.steps))%3 {
						w.killAt(step, fate, tt.abortAt)
					}
				}
			}
			w.checkSound()
		})
	}
}

func (w *world) killAt(step, fate, abortAt string) {
	w.t.Helper()
	mv := w.begin()
	killed, turns := false, 0
	var late []sent
	w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
		name := w.name(mv, g, c)
		if name == abortAt {
			w.operate(meta.AbortMove{})
		}
		if name == "source Freeze" { // so that there is a rest
			w.sendTo(mv.From, fsmtest.Send(canaryConv, "ann", w.id(), canary))
		}
		if turns--; turns == 0 {
			w.deliver(ctx, late[0].g, late[0].c)
		}
		if name != step || killed {
			return w.deliver(ctx, g, c)
		}
		killed = true
		switch fate {
		case "applied":
			w.deliver(ctx, g, c)
			w.checkSound()
		case "late":
			late, turns = []sent{{g, c}}, 1+w.r.IntN(4)
		}
		for _, r := range [...]*replica{w.groups[mv.From], w.groups[mv.To]} {
			w.restart(r)
			if w.r.IntN(8) == 0 {
				w.reinstall(r)
			}
		}
		return fsm.Result{}, errKilled
	}
	w.finish(mv)
	// Only what fails between freeze and activation may go either way.
	sure := step != "target Rest" && step != "target Activate"
	if want := abortAt == "" || abortAt == "target Activate"; !killed || sure && w.moved(mv) != want {
		w.t.Fatalf("%s, %s: killed %v, moved %v, want %v", step, fate, killed, w.moved(mv), want)
	}
	w.settle()
}

// TestMovesEqualModel moves slots around while clients write, and commands of earlier steps and moves come once more at any
// time. Answers are the model's, and the rows those of a group that never moved anything.
func TestMovesEqualModel(t *testing.T) {
	t.Parallel()
	seeds, before, moves := uint64(3), 400, 8
	if testing.Short() {
		seeds, before, moves = 1, 100, 4
	}
	kinds := make(map[string]bool)
	for seed := range seeds {
		w := newWorld(t, seed+100)
		w.talk(before)
		w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
			if n := len(w.history); n > 0 && w.r.IntN(3) == 0 {
				again := w.history[n-1-min(w.r.IntN(n), w.r.IntN(n), w.r.IntN(n))]
				w.deliver(ctx, again.g, again.c)
			}
			return w.deliver(ctx, g, c)
		}
		for range moves {
			mv := w.begin()
			w.finish(mv)
			if !w.moved(mv) {
				t.Fatalf("seed %d: the move was given up", seed)
			}
			for key := range w.settle().Rows {
				if slot, _, _ := fsm.SlotOfRow([]byte(key)); mv.Slots.Has(slot) && key[0] == fsm.AreaGroup {
					kinds[key[1:2]] = true
				} else if mv.Slots.Has(slot) {
					kinds[key[:1]] = true
				}
			}
			w.talk(30)
		}
		w.checkSound()
		if w.refused == 0 {
			t.Errorf("seed %d: nobody was told moved", seed)
		}
	}
	for kind := range strings.SplitSeq("\x02\x04\x05\x06\x07\x08\x0c\x0d\x0f\x11DEFIRV", "") {
		if !kinds[kind] && !testing.Short() {
			t.Errorf("no row of the kind %q has moved", kind)
		}
	}
}

// TestWrongCopyIsGivenUp: the source keeps its slots, and the target nothing.
func TestWrongCopyIsGivenUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	for name, bend := range map[string]func([]move.Row) []move.Row{
		"a row is lost": func(all []move.Row) []move.Row { return all[1:] },
		"a bit flips":   func(all []move.Row) []move.Row { all[0].Value[0] ^= 1; return all },
		"a row is another": func(all []move.Row) []move.Row {
			all[0].Value = fsm.AppendChecksum(append(make([]byte, fsm.GroupBytes), all[0].Key...), []byte("other"))
			return all
		},
		"a row of an unknown area": func(all []move.Row) []move.Row { return append(all, move.Row{Key: []byte("\xf0")}) },
	} {
		mv := w.begin()
		w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
			if page, ok := c.(move.Import); ok { // the first entry of a conversation is written once
				if i := slices.IndexFunc(page.Rows, isFirstEntry); i >= 0 {
					page.Rows = append(page.Rows[:i:i], bend(page.Rows[i:])...)
					c = page
				}
			}
			return w.deliver(ctx, g, c)
		}
		w.finish(mv)
		if w.moved(mv) {
			t.Fatalf("%s: the slots have moved", name)
		}
		w.settle()
	}
}

func isFirstEntry(r move.Row) bool {
	return r.Key[0] == fsm.AreaConv && bytes.HasSuffix(r.Key, []byte{2, 0, 0, 0, 0, 0, 0, 0, 1})
}

// TestPausedMove copies nothing new, lets deletions reach the copy, keeps the journal short, and goes on afterwards.
func TestPausedMove(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 2)
	mv := w.begin()
	count := func(g shard.GroupID, has func(key, val []byte) bool) (n int) {
		w.look(w.groups[g], func(v *store.View) {
			v.ShowHidden()
			w.check(v.Scan(fsm.AppendPrefix(nil, uint32(g), 1), fsm.AppendPrefix(nil, uint32(g), fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
				if has(key, val) {
					n++
				}
				return true, nil
			}))
		})
		return n
	}
	isCanary := func(_, val []byte) bool { return bytes.Contains(val, []byte(canary)) }
	inJournal := func(key, _ []byte) bool { return key[fsm.GroupBytes] == fsm.AreaMove }
	views := 0                                                                                  // since the pause began
	w.onPropose = func(_ context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) { // while clients are silent
		if _, decides := c.(move.Advance); decides && w.current().MovesPaused {
			t.Fatalf("%+v while paused", c)
		}
		res := w.apply(w.groups[g], c)[0]
		if views == 0 && count(mv.To, isCanary) > 0 {
			w.operate(meta.PauseMoves{Paused: true})
		}
		return res, nil
	}
	w.onView = func() {
		if !w.current().MovesPaused {
			return
		}
		switch views++; views {
		case 3:
			for len(w.canaries) > 0 {
				w.send(w.erasure(w.canaries[0]))
			}
			if count(mv.From, inJournal) == 0 {
				t.Error("the journal has not noted the deletions")
			}
		case 6:
			if texts, notes := count(mv.To, isCanary), count(mv.From, inJournal); texts > 0 || notes > 0 {
				t.Errorf("the paused copy has %d deleted texts, and the journal %d rows", texts, notes)
			}
			w.checkErased()
			w.operate(meta.PauseMoves{})
		}
	}
	w.finish(mv)
	if !w.moved(mv) || views < 6 {
		t.Fatalf("moved: %v, after %d views", w.moved(mv), views)
	}
	w.settle()
}

// TestWaitsToFreeze: slots are served for as long as the move waits for something, and status says for what.
func TestWaitsToFreeze(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	mv := w.begin()
	m := w.mover(Config{PageBytes: 16 << 10, DropRows: 200})
	j := m.newJob(mv, mv.From)
	m.jobs[jobKey{mv.ID, mv.From}] = j
	var told []string
	waits := func(turn int, why string) error {
		if len(told) != turn {
			return nil
		}
		return errors.New(why)
	}
	m.deps.MayFreeze = func(context.Context, shard.Move) error {
		s := m.Status()[0]
		told = append(told, s.Waits)
		if w.holding(mv.From).Step != fsm.Sending || s.Step != stepCopying || s.Bytes == 0 || s.Bytes != s.BytesTotal {
			t.Errorf("while it waits: step %d, %+v", w.holding(mv.From).Step, s)
		}
		return waits(1, "files are missing")
	}
	m.deps.CurrentMap = func(context.Context) (*shard.Map, error) { return w.current(), waits(2, "no leader") }
	w.check(j.carry(t.Context()))
	want := []string{"", "files are missing", "contact the meta group (Raft group 0) before pausing writes to the moving slots: no leader"}
	if !slices.Equal(told, want) || !w.moved(mv) {
		t.Errorf("moved: %v, after waiting for %q, want %q", w.moved(mv), told, want)
	}
}

// TestAbortNeedsNoTarget: a source that was never frozen ends its journal although the target does not answer.
func TestAbortNeedsNoTarget(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4)
	mv := w.begin()
	w.onPropose = func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
		if g == mv.To {
			return fsm.Result{}, errKilled
		}
		return w.deliver(ctx, g, c)
	}
	j := w.mover(Config{DropRows: 200}).newJob(mv, mv.From)
	for _, want := range []fsm.Step{fsm.Sending, fsm.Cleaned} {
		if err := j.carry(t.Context()); !errors.Is(err, errKilled) || w.holding(mv.From).Step != want {
			t.Fatalf("carry = %v at step %d, want %d", err, w.holding(mv.From).Step, want)
		}
		w.operate(meta.AbortMove{ID: mv.ID})
	}
	w.onPropose = w.deliver
	w.finish(mv)
	w.settle()
}
