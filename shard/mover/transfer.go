package mover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
)

var errBehind = errors.New("the target Raft group is still catching up with writes made while the slots were copied")

// journalLookEvery is the number of pages that are sent between two checks of the journal's size. The journal records
// the writes to the moving slots during the copy. Its size is checked while the target has not caught up with those
// writes.
const journalLookEvery = 256

// transfer is one attempt to copy the rows of the moving slots to the target group and make that group start serving
// the slots.
type transfer struct {
	*job
	source fsm.Step
	target move.State

	view     View     // the view that the last page was read from; nil if sum must be recomputed from all rows
	sum      move.Sum // checksum of the moving slots' rows before the key `counted`, in the field `view`
	counted  []byte   // the key at which the checksum continues
	clock    uint64   // the value for the Clock field of [move.Activate]
	cleared  bool     // mayFreeze succeeded before the latest page, so the slots are frozen if that page completes the copy
	followed []string // keys of journal records that the target has applied and that can be deleted
	behind   int      // number of pages that did not reach the end of the journal
	frozenAt int64    // mono.Now time of the freeze; 0 unless this attempt froze the slots

	frozenRows   int    // rows that were checksummed while the slots were frozen
	resumedAt    int64  // mono.Now time at which the copy began or resumed
	resumedBytes uint64 // what the target had then
}

// decide drives the move until its outcome is decided. It returns nil once the target group has either started serving
// the slots or aborted the move.
func (t *transfer) decide(ctx context.Context) error {
	if t.target.Step != fsm.Receiving {
		return nil
	}
	err := t.checkLevels(ctx)
	if err == nil {
		err = t.copy(ctx)
	}
	t.forget()
	if t.target.Step != fsm.Receiving {
		return nil
	}
	if err != nil {
		if ctx.Err() != nil || t.source != fsm.Frozen && !hopeless(err) {
			return err
		}
		t.givenUp(err)
	}
	t.enter(stepAborting)
	t.target, err = t.advance(ctx, t.To, fsm.Receiving, fsm.Aborted)
	return err
}

var errLevelsDiffer = chat.E("move slots", chat.UnsupportedVer,
	"the source and target Raft groups are at different feature levels: move the slots again when the upgrade has finished", nil)

// checkLevels verifies that the source and the target are at the same feature level, so that neither has to handle rows of another
// level. Both groups must have begun the move, because only then are their levels fixed.
func (t *transfer) checkLevels(ctx context.Context) error {
	if t.aborting() || t.source != fsm.Sending && t.source != fsm.Frozen {
		return nil // nothing will be copied
	}
	_, v, err := t.read()
	if err != nil {
		return err
	}
	level, err := fsm.ReadLevel(v, uint32(t.From))
	if err = errors.Join(err, v.Close()); err != nil {
		return err
	}
	if reached, err := t.targetHasLevel(ctx, level); err != nil || !reached {
		return cmp.Or[error](err, errLevelsDiffer)
	}
	m, err := t.deps.CurrentMap(ctx)
	if err != nil || fsm.Level(m.Level) <= level { // no Raft group is above the cluster's level
		return err
	}
	if ahead, err := t.targetHasLevel(ctx, level+1); err != nil || ahead {
		return cmp.Or[error](err, errLevelsDiffer)
	}
	return nil
}

// targetHasLevel reports whether the target is at or above a feature level that the cluster has reached. It asks through the
// target's Raft log, which is never stale: during a move, a Raft group accepts [fsm.RaiseLevel] only if the command changes nothing.
func (t *transfer) targetHasLevel(ctx context.Context, level fsm.Level) (bool, error) {
	res, err := t.deps.Propose(ctx, t.To, fsm.RaiseLevel{To: level})
	if err != nil {
		return false, fmt.Errorf("check the feature level of group %d: %w", t.To, err)
	}
	return !res.Refused(), nil
}

// hopeless reports whether err is permanent, so that a retry would fail in the same way.
func hopeless(err error) bool {
	code := chat.CodeOf(err)
	return code == chat.Corrupt || code == chat.Invalid || code == chat.TooLarge || code == chat.UnsupportedVer
}

// copy sends pages of rows until the target group has started serving the slots or has aborted the move, or until the
// move must be aborted.
func (t *transfer) copy(ctx context.Context) error {
	for t.target.Step == fsm.Receiving && (t.source == fsm.Sending || t.source == fsm.Frozen) && !t.aborting() {
		var err error
		switch {
		case t.source == fsm.Frozen:
			t.enter(stepFrozen)
			err = t.rest(ctx)
		case t.deps.Map().MovesPaused:
			t.enter(stepPaused)
			err = t.idle(ctx)
		default:
			t.enter(stepCopying)
			err = t.proceed(ctx)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// proceed sends one page of rows. It freezes the slots (pauses writes to them) once the target is up to date and the
// preconditions for the freeze have been checked.
func (t *transfer) proceed(ctx context.Context) error {
	if !t.cleared { // skip this when a freeze is imminent, so as not to delay it
		if err := t.dropFollowed(ctx, t.cfg.DropRows); err != nil {
			return err
		}
	}
	page, err := t.send(ctx)
	switch {
	case err != nil:
		return err
	case !page.Complete:
		t.cleared = false
		t.waits(nil)
		if !page.Current {
			t.waits(errBehind)
			if t.behind%journalLookEvery == 0 {
				err = t.checkJournal()
			}
			t.behind++
		}
		if err != nil {
			return err
		}
		return errors.Join(t.rate.Wait(ctx, page.Copied), ctx.Err())
	case t.cleared:
		return t.freeze(ctx)
	}
	why := t.mayFreeze(ctx) // this check takes time, so one more page is sent before the freeze
	t.waits(why)
	if t.cleared = why == nil; !t.cleared {
		mono.Sleep(ctx, t.cfg.Look)
	}
	return ctx.Err()
}

// dropFollowed deletes the journal records (the list of rows changed during a slot move) whose changes the target group
// has applied. It deletes them in batches until the number of remaining records is below the threshold `least`.
func (t *transfer) dropFollowed(ctx context.Context, least int) error {
	for len(t.followed) >= max(least, 1) {
		n := min(len(t.followed), max(t.cfg.DropRows, 1))
		if _, err := t.ask(ctx, t.From, move.Drop{Move: t.ID, Keys: t.followed[:n]}); err != nil {
			return err
		}
		t.followed = t.followed[n:]
	}
	return nil
}

func (t *transfer) mayFreeze(ctx context.Context) error {
	if t.deps.MayFreeze != nil {
		if err := t.deps.MayFreeze(ctx, t.Move); err != nil {
			return err
		}
	}
	m, err := t.deps.CurrentMap(ctx) // if the meta group were unavailable, no node could learn the slots' new group
	switch {
	case err != nil:
		return fmt.Errorf("contact the meta group (Raft group 0) before pausing writes to the moving slots: %w", err)
	case m.MovesPaused || isAborting(m, t.Move):
		return errors.New("the slot move has just been paused or aborted")
	}
	return nil
}

func (t *transfer) freeze(ctx context.Context) error {
	if sabotage.EarlyActivate() {
		_ = t.activate(ctx) // on failure, this move simply escapes the injected fault
		mono.Sleep(ctx, t.cfg.Look)
	}
	t.frozenAt = mono.Now()
	state, err := t.advance(ctx, t.From, fsm.Sending, fsm.Frozen)
	if err == nil {
		t.source = state.Step
	}
	return err
}

var errCountFrozen = errors.New("the move was interrupted while writes to the slots were paused, and verifying it again would pause them for too long")

// rest sends the remaining changes that were made before writes to the slots were paused. Once the target group has all
// those changes, rest tells it to start serving the slots.
func (t *transfer) rest(ctx context.Context) error {
	if !move.AtEnd(t.counted) { // an earlier attempt froze the slots, and its checksum is lost
		t.frozenRows += t.cfg.CountRows
		needed := max(uint64(t.frozenRows), t.target.Sum.Rows) // the scan must cover the rows that the target already has
		if t.cfg.FrozenRowsMax > 0 && needed > uint64(t.cfg.FrozenRowsMax) {
			return errCountFrozen
		}
	}
	page, err := t.send(ctx)
	if err != nil || !page.Complete {
		return err
	}
	return t.activate(ctx)
}

func (t *transfer) activate(ctx context.Context) error {
	indexed, err := move.AuthorsIndexed(t.view, uint32(t.From))
	if err != nil {
		return err
	}
	state, err := t.ask(ctx, t.To, move.Activate{Move: t.ID, Sum: t.sum, Clock: t.clock, Indexed: indexed})
	if err == nil {
		t.target = state
	}
	return err
}

// idle runs one iteration of a slot move that an operator has paused. It copies no new rows, but still replays the
// journal of recent writes on the target. This ensures that deleted data is also removed from the target, and that the
// journal does not grow without bound.
func (t *transfer) idle(ctx context.Context) error {
	t.forget()
	t.cleared = false
	s, v, err := t.read()
	if err != nil {
		return err
	}
	page, err := s.Page(t.target.At, 0)
	if err = errors.Join(err, v.Close()); err == nil {
		err = t.deliver(ctx, &page)
	}
	t.tell(func(s *shard.MoveStatus) { s.Bytes = int64(t.target.Sum.Bytes) })
	if err == nil {
		err = t.dropFollowed(ctx, 1)
	}
	if err == nil && page.Current {
		mono.Sleep(ctx, t.cfg.RetryMax/2)
	}
	return errors.Join(err, ctx.Err())
}

// send opens a new snapshot of the source group's state, and updates the checksum of the moving rows to match that
// snapshot. It then sends the next page of rows from the snapshot to the target group.
func (t *transfer) send(ctx context.Context) (page move.Page, err error) {
	s, v, err := t.read()
	if err != nil {
		return page, err
	}
	t.urgent = t.urgent || t.cleared || t.source == fsm.Frozen
	err = t.count(s)
	t.forget()
	t.view, t.clock = v, s.Holding.Base+v.Index()
	if err == nil {
		page, err = s.Page(t.target.At, t.cfg.PageBytes)
	}
	if err == nil {
		err = t.deliver(ctx, &page)
	}
	t.urgent = !page.Current
	// The target may have accepted a delayed page from a former leader instead of the page that was just sent.
	page.Complete = page.Complete && move.AtEnd(t.counted) && (page.Empty || t.target.At.Index == page.To.Index && move.AtEnd(t.target.At.Row))
	t.tell(func(s *shard.MoveStatus) {
		s.Bytes = int64(t.target.Sum.Bytes)
		if move.AtEnd(t.counted) {
			s.BytesTotal = int64(t.sum.Bytes)
		}
		if took := mono.Since(t.resumedAt); took >= time.Second {
			s.Rate = int64(float64(max(s.Bytes-int64(t.resumedBytes), 0)) / took.Seconds())
		}
		if page.Current {
			s.Backlog = 0
		}
	})
	return page, err
}

// count brings the checksum up to date with the view of s, and extends it by one batch of rows. Reading a large slot in one go
// would take many minutes, during which the journal would overflow and the view would block purges.
func (t *transfer) count(s move.Source) (err error) {
	if t.view == nil {
		t.sum, t.counted = move.Sum{}, nil
		t.resumedAt, t.resumedBytes = mono.Now(), t.target.Sum.Bytes
	} else {
		err = s.Recount(&t.sum, t.view, t.counted)
	}
	if err == nil && !move.AtEnd(t.counted) {
		t.counted, err = s.Count(&t.sum, t.counted, cmp.Or(t.cfg.CountRows, math.MaxInt))
	}
	return err
}

func (t *transfer) deliver(ctx context.Context, page *move.Page) error {
	if page.To.Index < t.target.At.Index {
		return fmt.Errorf("this attempt to move slots has stopped because source group %d has a new leader", t.From)
	}
	if page.Empty {
		return nil
	}
	state, err := t.ask(ctx, t.To, page.Import)
	if err != nil {
		return err
	}
	t.target = state
	if state.At.Pages == page.To.Pages && string(state.At.Journal) == string(page.To.Journal) {
		t.followed = append(t.followed, page.Followed...)
	}
	return nil
}

func (t *transfer) forget() {
	if t.view != nil {
		_ = t.view.Close() // closing a read-only view cannot lose data
		t.view = nil
	}
}
