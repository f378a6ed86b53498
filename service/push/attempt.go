package push

import (
	"context"
	"maps"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// attemptWait is how long a user's task waits for a slow push service before it moves on, so that the user's other devices get the next
// notification on time. The request continues in the background, and a later run of the task collects its outcome.
const attemptWait = 2 * time.Second

// attempt is the delivery of a user's notifications to one subscription.
type attempt struct {
	setMS   int64         // identifies the subscription, which the device may replace during the attempt
	done    chan struct{} // closed once the fields below are set
	taken   []*news       // the conversations that need no retry
	outcome Outcome
}

// attemptAll notifies the subscriptions concurrently, except those for which skip returns true. For each subscription, it returns the
// conversations that need no retry, and the last outcome.
func (w *Worker) attemptAll(ctx context.Context, t *task, targets []target, all []news, skip func(*target) bool) (taken [][]*news, last []Outcome) {
	attempts, earlier := make([]*attempt, len(targets)), t.unfinished
	snapshot := &task{group: t.group, user: t.user, bulk: t.bulk, sent: maps.Clone(t.sent), late: t.late} // an attempt may outlive this run of the task
	for i := range targets {
		to := &targets[i]
		if a := earlier[to.device]; a != nil && a.setMS == to.setMS {
			attempts[i] = a
		} else if !skip(to) {
			a := &attempt{setMS: to.setMS, done: make(chan struct{})}
			attempts[i] = a
			w.busy.Go(func() {
				defer close(a.done)
				a.taken, a.outcome = w.sendTo(ctx, snapshot, to, all)
			})
		}
	}

	waiting, cancel := context.WithTimeout(ctx, attemptWait)
	defer cancel()
	taken, last, t.unfinished = make([][]*news, len(targets)), make([]Outcome, len(targets)), make(map[chat.DeviceID]*attempt)
	for i, a := range attempts {
		if a == nil {
			continue
		}
		resumed := a == earlier[targets[i].device]
		if !resumed {
			select {
			case <-a.done:
			case <-waiting.Done():
			}
		}
		select {
		case <-a.done:
			taken[i], last[i] = a.taken, a.outcome
			if resumed && a.outcome.Result == Accepted { // the attempt did not cover the messages that have arrived since it began
				last[i] = Outcome{Result: Later, Err: errFull}
			}
		default:
			t.unfinished[targets[i].device] = a
			last[i] = Outcome{Result: Later, After: fullWait, Err: errFull}
		}
	}
	return taken, last
}
