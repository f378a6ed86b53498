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

// A call that rings for a user gets an additional notification, its ring, to which mutes, blocks and do not disturb apply as to any other. The
// user gets no time to read the call's message first, and the push service discards the ring at the ringing deadline. A ring may thus never
// arrive, so it covers no message: the conversation stays pending until its ordinary notification has been sent.

// outcomeWait is how long after the ringing deadline the call's message has become "Missed call".
const outcomeWait = 2 * time.Second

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

// withRings puts a ring for each ringing call before the conversations. If the call is the last entry of its conversation, the ordinary
// notification would only repeat the ring, so it waits for the outcome. The result `held` is the shortest of those waits, or 0.
func withRings(listed []news, u chat.UserID, now time.Time) (_ []news, held time.Duration) {
	var rings []news
	for i := range listed {
		n := &listed[i]
		left := ringTime(n.Call, u, now)
		if left == 0 || n.choice != chat.NotifyAll {
			continue
		}
		rings = append(rings, news{FeedRow: n.FeedRow, told: n.told, choice: n.choice, ring: n.Call.ID})
		if n.Head == n.Call.ID {
			n.over, n.waits = true, true // this run neither sends it nor marks it as notified
			held = sooner(held, left+outcomeWait)
		}
	}
	return append(rings, listed...), held
}

// ringMessage is [Worker.messages] for a ring. There is none if the call's message has been read or deleted, or its sender is blocked.
func (w *Worker) ringMessage(ctx context.Context, u chat.UserID, n *news) ([]message, error) {
	e, err := w.newest(ctx, u, n, n.ring, true)
	if err != nil || e == nil {
		return nil, err
	}
	left := ringTime(n.Call, u, w.deps.Clock.Now())
	if e.Seq != n.ring || e.TimeMS < n.MutedUntilMS || left == 0 {
		return nil, nil
	}
	m := w.newMessage(ctx, u, &n.FeedRow, e)
	m.RingUntilMS, m.Lifetime = n.Call.RingUntilMS, left
	return []message{m}, nil
}

// newCall returns the conversation's call if it began after the entry `seen`, and otherwise nil.
func (s *Scanner) newCall(a *reads.Absent, seen chat.Seq) (*chat.Call, error) {
	if s.medium.email {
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

// takeRings reports whether a call has caused this run of a task. If so, it postpones the user's other conversations to a later run, so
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
