package push

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
)

// news is a conversation that a user must be notified about.
type news struct {
	reads.FeedRow
	told     chat.MsgNo  // all subscriptions have been notified up to this message
	choice   chat.Notify // all messages, or mentions only
	blocks   blocks      // as read together with the row
	ring     chat.Seq    // the ID of a call, if this is only its ring; see [withRings]
	messages []message   // loaded on demand
	over     bool        // nothing is left to notify about
	waits    bool        // at least one subscription must be retried
}

func (n *news) sentTo(to *target) sent { return sent{to.device, n.Conv, n.ring} }

// late holds the retry state of a subscription whose notifications are delayed.
type late struct {
	kind     string
	until    time.Time // earliest time of the next attempt
	failures int       // consecutive failures
	sinceMS  int64     // timestamp of the oldest undelivered message
	setMS    int64     // when the subscription was registered
}

// lateOf returns the retry state of a subscription. If the device has replaced its subscription, the retry state of the old one is ignored.
func (t *task) lateOf(to *target) late {
	if l := t.late[to.device]; l.setMS == to.setMS {
		return l
	}
	return late{setMS: to.setMS}
}

// wants reports whether a subscription still has to be notified about a conversation.
func (t *task) wants(to *target, n *news, clock *clustertime.Clock) bool {
	return !n.over && n.TimeMS >= to.sinceMS(clock) && t.sent[n.sentTo(to)] < n.MsgNo
}

// send notifies all of a user's subscriptions concurrently, so that none waits for another. Each subscription gets its notifications in
// order. The result `again` is the delay until the next retry.
func (w *Worker) send(ctx context.Context, t *task, targets []target, all []news, badge uint64) (again time.Duration, failure error) {
	began := time.Now()
	rests := func(to *target) bool { return began.Before(t.lateOf(to).until) }
	for i := range all {
		n := &all[i]
		if !slices.ContainsFunc(targets, func(to target) bool { return t.wants(&to, n, w.deps.Clock) && !rests(&to) }) {
			continue
		}
		var err error
		if n.messages, err = w.messages(ctx, t.user, n); err != nil {
			n.waits, failure = true, err
			continue
		}
		n.over = len(n.messages) == 0
		for k := range n.messages {
			n.messages[k].Badge = badge
		}
	}
	taken, last := w.attemptAll(ctx, t, targets, all, rests)
	waiting := make(map[chat.DeviceID]late)
	for i := range targets {
		to := &targets[i]
		for _, n := range taken[i] {
			if t.sent == nil {
				t.sent = make(map[sent]chat.MsgNo)
			}
			t.sent[n.sentTo(to)] = n.MsgNo
		}
		switch last[i].Result {
		case Gone:
			w.deps.Logger.Debug("a push subscription is no longer valid", "user", t.user, "device", to.device, "host", to.Host(), "err", last[i].Err)
			err := w.deps.Propose(ctx, t.group, user.SetTarget{User: t.user, Device: to.device, Was: to.json})
			if err == nil {
				continue
			}
			failure = err
		case Accepted:
			if !rests(to) {
				continue
			}
		}
		l := t.postpone(to, last[i])
		for j := range all {
			if n := &all[j]; t.wants(to, n, w.deps.Clock) {
				n.waits = true
				l.sinceMS = min(cmp.Or(l.sinceMS, n.TimeMS), n.TimeMS)
			}
		}
		if l.sinceMS == 0 {
			continue
		}
		waiting[to.device] = l
		again = sooner(again, max(time.Until(l.until), time.Millisecond))
	}
	w.postponed(t, waiting)
	return again, failure
}

// sendTo notifies one subscription and returns the conversations that need no retry. It stops at the first notification that must
// be retried.
func (w *Worker) sendTo(ctx context.Context, t *task, to *target, all []news) (taken []*news, o Outcome) {
	for i := range all {
		n := &all[i]
		at := slices.IndexFunc(n.messages, func(m message) bool {
			return m.TimeMS >= to.sinceMS(w.deps.Clock) && m.no > t.sent[n.sentTo(to)]
		})
		if at < 0 {
			continue
		}
		w.replace(t.user, sent{device: to.device, conv: n.Conv})
		failed := t.lateOf(to).failures > 0
		o = w.sendOne(ctx, w.lane(t.bulk), to, n.messages[at].localized(to.Locale), failed)
		if o.Result == Later && t.lateOf(to).failures+1 == failuresMax {
			w.warn(&to.Target, o)
		}
		switch o.Result {
		case Later, Denied, Gone:
			return taken, o
		case Rejected:
			if held, ok := w.refused.Now(time.Now()); ok {
				w.deps.Logger.Warn("a push service rejected a notification",
					"user", t.user, "conv", n.Conv, "seq", n.messages[at].Seq, "host", to.Host(), "err", o.Err, "not_logged", held)
			}
		case Accepted:
			w.watch(ctx, t, to, &n.messages[at].Notice)
		}
		taken = append(taken, n)
	}
	return taken, Outcome{}
}

func (w *Worker) sendOne(ctx context.Context, l *lane, to *target, n *Notice, failedBefore bool) Outcome {
	return l.breaker.Do(to.Host(), func() Outcome {
		o := w.deps.Sender.Send(ctx, &to.Target, n)
		o.repeated = failedBefore
		w.attempts.WithLabelValues(to.Kind, o.Result.String()).Inc()
		return o
	})
}

// warn logs a failed delivery to a single push subscription. The circuit breaker would not log it, because the breaker logs only hosts with
// several failing subscriptions.
func (w *Worker) warn(to *Target, o Outcome) {
	if held, ok := w.refused.Now(time.Now()); ok {
		w.deps.Logger.Warn("cannot deliver a notification to a device or webhook; will retry", "host", to.Host(), "err", o.Err, "not_logged", held)
	}
}

// postpone returns a subscription's retry state after the given outcome.
func (t *task) postpone(to *target, o Outcome) late {
	l := t.lateOf(to)
	l.kind, l.sinceMS = to.Kind, 0
	switch {
	case o.Result == Accepted: // not attempted, because it is still backing off
	case errors.Is(o.Err, errFull):
		l.until = time.Now().Add(o.After)
	default:
		l.failures++
		l.until = time.Now().Add(max(o.After, retryDelay(l.failures)))
	}
	return l
}
