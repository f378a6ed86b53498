package mover

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// carry runs the slot move from its current step to completion. It runs on the leader of the source group.
func (j *job) carry(ctx context.Context) error {
	source, err := j.beginSource(ctx)
	if err != nil {
		return err
	}
	target, err := j.begin(ctx, j.To, fsm.Receiving)
	if err != nil {
		return err
	}
	t := transfer{job: j, source: source.Step, target: target}
	if err := t.decide(ctx); err != nil {
		return err
	}
	if t.target.Step == fsm.Activated {
		err = j.switchOver(ctx, t.frozenAt)
	} else {
		err = j.takeBack(ctx, t.source)
	}
	if err != nil {
		return err
	}
	if err := j.clean(ctx); err != nil {
		return err
	}
	if t.target.Step == fsm.Aborted {
		if target, err = j.begin(ctx, j.To, fsm.Receiving); err != nil || target.Step != fsm.Cleaned {
			return errors.Join(err, fmt.Errorf("target group %d has not deleted its partial copy of the slots yet", j.To))
		}
	}
	if t.target.Step == fsm.Activated && j.deps.MayEnd != nil {
		if err := j.deps.MayEnd(ctx, j.Move); err != nil {
			return err
		}
	}
	if err := j.tellMeta(ctx, meta.EndMove{ID: j.ID}); err != nil {
		return err
	}
	j.tell(func(s *shard.MoveStatus) {
		j.deps.Logger.Info("slot move ended", "move", j.ID, "from", uint32(j.From), "to", uint32(j.To), "slots", j.Slots.String(),
			"moved", t.target.Step == fsm.Activated, "bytes", s.Bytes, "pause_ms", s.PauseMS)
	})
	return nil
}

// beginSource starts the move in the source group and returns the source's state. If the move must be aborted and the
// source never froze the slots (stopped accepting writes to them), the source aborts without contacting the target,
// which may be down.
func (j *job) beginSource(ctx context.Context) (move.State, error) {
	source, err := j.begin(ctx, j.From, fsm.Sending)
	if err == nil && source.Step == fsm.Sending {
		why := j.checkJournal()
		if errors.Is(why, errJournalFull) {
			j.givenUp(why)
		}
		if errors.Is(why, errJournalFull) || j.aborting() {
			source, err = j.advance(ctx, j.From, fsm.Sending, fsm.Thawed)
		}
	}
	if err != nil || source.Step != fsm.Thawed {
		return source, err
	}
	if err := j.tellMeta(ctx, meta.AbortMove{ID: j.ID}); err != nil {
		return source, err
	}
	return move.State{Step: fsm.Cleaned}, j.clean(ctx)
}

var errJournalFull = chat.E("move slots", chat.TooLarge, "too many writes to the moving slots have not been copied to the target Raft group yet", nil)

func (j *job) checkJournal() error {
	if j.cfg.JournalRowsMax == 0 {
		return nil
	}
	s, v, err := j.read()
	if err != nil {
		return err
	}
	rows, err := s.JournalRows(j.cfg.JournalRowsMax + 1)
	j.tell(func(s *shard.MoveStatus) { s.Backlog = rows })
	if err = errors.Join(err, v.Close()); err == nil && rows > j.cfg.JournalRowsMax {
		return errJournalFull
	}
	return err
}

func (j *job) givenUp(why error) {
	j.deps.Logger.Warn("aborting slot move", "move", j.ID, "from", uint32(j.From), "to", uint32(j.To), "err", why)
}

// switchOver completes a move after the target group has started serving the slots. It updates the placement map, and
// then tells the source group to give up its ownership of the slots.
func (j *job) switchOver(ctx context.Context, frozenAt int64) error {
	j.enter(stepSwitching)
	if err := j.tellMeta(ctx, meta.SwitchMove{ID: j.ID}); err != nil {
		return err
	}
	if frozenAt != 0 {
		j.tell(func(s *shard.MoveStatus) { s.PauseMS = mono.Since(frozenAt).Milliseconds() })
	}
	_, err := j.advance(ctx, j.From, fsm.Frozen, fsm.Released)
	return err
}

// takeBack rolls a move back after the target has aborted. It makes the source group accept writes to the slots again,
// and then records the abort in the placement map.
func (j *job) takeBack(ctx context.Context, source fsm.Step) error {
	if source == fsm.Sending || source == fsm.Frozen {
		if _, err := j.advance(ctx, j.From, source, fsm.Thawed); err != nil {
			return err
		}
	}
	return j.tellMeta(ctx, meta.AbortMove{ID: j.ID})
}

// dropRowBytes is the cost in bytes that the rate limit charges for deleting one row.
const dropRowBytes = 64

// clean deletes the rows that the local Raft group no longer needs after the slot move.
func (j *job) clean(ctx context.Context) error {
	j.enter(stepCleaning)
	j.urgent, j.cleaningSince = false, cmp.Or(j.cleaningSince, mono.Now())
	for from := []byte(nil); ; {
		s, v, err := j.read()
		if err != nil {
			return err
		}
		step := s.Holding.Step
		dirty := step == fsm.Released || step == fsm.Thawed || step == fsm.Aborted
		var c move.Drop
		if dirty && !move.AtEnd(from) {
			c, from, err = s.Leftovers(from, j.cfg.DropRows)
		}
		switch err = errors.Join(err, v.Close()); {
		case err != nil || !s.Holding.Moving():
			return err
		case !dirty:
			return fmt.Errorf("group %d has not finished its part of the slot move yet", j.group)
		case len(c.Keys) > 0:
			if _, err = j.ask(ctx, j.group, c); err == nil {
				j.waits(nil)
				err = j.rate.Wait(ctx, len(c.Keys)*dropRowBytes)
			}
		case move.AtEnd(from):
			_, err = j.advance(ctx, j.group, step, fsm.Cleaned)
			return err
		default:
			err = ctx.Err()
		}
		if err != nil {
			return err
		}
	}
}

// read opens a view of the local group. The caller must close it.
func (j *job) read() (move.Source, View, error) {
	v, err := j.deps.View(j.group)
	if err != nil {
		return move.Source{}, nil, err
	}
	h, err := fsm.ReadHolding(v, uint32(j.group))
	if err == nil && (h == nil || h.Move != j.ID) {
		err = fmt.Errorf("group %d is not involved in this slot move", j.group)
	}
	if err != nil {
		return move.Source{}, nil, errors.Join(err, v.Close())
	}
	return move.Source{View: pacedView{v, j.task}, Group: uint32(j.group), Holding: h}, v, nil
}

func (j *job) aborting() bool { return isAborting(j.deps.Map(), j.Move) }

func isAborting(m *shard.Map, mv shard.Move) bool {
	now, ok := m.MoveOf(mv.From)
	return ok && now.ID == mv.ID && now.State == shard.MoveAborting
}

// begin starts the move in group g in the given role, and returns the group's state. It has no effect if the group has
// already started the move. If the move is being aborted, begin instead prevents the group from starting the move.
func (j *job) begin(ctx context.Context, g shard.GroupID, as fsm.Step) (move.State, error) {
	if j.aborting() {
		as = fsm.Cleaned
	}
	return j.ask(ctx, g, move.Begin{Move: j.ID, Step: as, Slots: j.Slots, Held: j.deps.Map().SlotsOf(g)})
}

func (j *job) advance(ctx context.Context, g shard.GroupID, from, to fsm.Step) (move.State, error) {
	return j.ask(ctx, g, move.Advance{Move: j.ID, From: from, To: to})
}

// ask proposes a command to the source or the target Raft group of the slot move, and returns that group's state after
// the command.
func (j *job) ask(ctx context.Context, g shard.GroupID, c fsm.Command) (state move.State, err error) {
	propose := j.deps.Propose
	if g == j.group {
		propose = j.deps.Local
	}
	res, err := propose(ctx, g, c)
	if err == nil {
		state, err = move.StateOf(res)
	}
	if err != nil {
		err = fmt.Errorf("group %d: %w", g, err)
	}
	return state, err
}

func (j *job) tellMeta(ctx context.Context, c fsm.Command) error {
	res, err := j.deps.Propose(ctx, shard.Meta, c)
	if err == nil {
		err = res.Err("move slots")
	}
	if err != nil {
		return fmt.Errorf("update the slot move in the meta group (Raft group 0): %w", err)
	}
	return nil
}
