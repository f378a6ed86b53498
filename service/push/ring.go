package push

import (
	"container/heap"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
)

// A ringing call is notified like any other message, so mutes, blocks and do not disturb apply to it. It differs in two ways: the user gets
// no time to read it first, and the push service discards the notification when the ringing stops.

// ringTime returns how much longer a call rings for a user, or 0 if it does not. The call may be nil.
func ringTime(call *chat.Call, u chat.UserID, now time.Time) time.Duration {
	if call == nil || slices.Contains(call.Declined, u) {
		return 0
	}
	if slices.ContainsFunc(call.Seats, func(s chat.CallSeat) bool { return s.User == u }) {
		return 0
	}
	return max(time.UnixMilli(call.RingUntilMS).Sub(now), 0)
}

// newCall returns the conversation's call if it began after the entry `seen`, and otherwise nil.
func (s *Scanner) newCall(a *reads.Absent, seen chat.Seq) (*chat.Call, error) {
	if s.medium.email || s.deps.Level() < fsm.Level9 {
		return nil, nil //nolint:nilnil // no call
	}
	call, err := a.ActiveCall()
	if err != nil || call.ID <= seen {
		return nil, err
	}
	return call.Shown(), nil
}

// proposeRings records the notifications of ringing calls.
func (b *batch) proposeRings(ctx context.Context, deps *Deps) error {
	for _, n := range b.rings {
		if !b.subscribed[n.User] {
			continue
		}
		result, err := deps.Router.ProposeWait(ctx, string(n.User), fsm.Encode(nil, user.RingDue(n)))
		if err != nil {
			return err
		}
		if err := result.Err("push"); err != nil {
			return err
		}
		b.recorded = true
	}
	return nil
}

// RingDue implements [fsm.DueSink]. It makes the user's task run now.
func (s *Service) RingDue(u chat.UserID, id chat.ConvID) {
	if s == nil {
		return
	}
	w := s.worker
	w.mu.Lock()
	defer w.mu.Unlock()
	t := w.tasks[u]
	if t == nil || len(t.rings) >= user.DueMax {
		return
	}
	t.rings, t.at = append(t.rings, id), time.Now()
	if t.place >= 0 { // otherwise the task is running, and [Worker.done] schedules it
		heap.Fix(&w.lane(t.bulk).queue, t.place)
	}
	w.wake.Notify()
}

// takeRings reports whether a call has hurried this run of a task. If so, it postpones the user's other conversations to a later run, so
// that they keep their delays.
func (w *Worker) takeRings(t *task, s *state) bool {
	w.mu.Lock()
	rings := t.rings
	if s.index >= t.index { // otherwise a call has arrived since the state was read, and needs another run
		t.rings = nil
	}
	w.mu.Unlock()
	ringing := slices.DeleteFunc(slices.Clone(s.items), func(i user.DueItem) bool { return !slices.Contains(rings, i.Conv) })
	if len(ringing) == 0 {
		return false
	}
	if len(ringing) < len(s.items) {
		s.items, s.later = ringing, sooner(s.later, readTime)
	}
	return true
}
