package push

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
)

// news is a conversation that a user is to be told of.
type news struct {
	reads.FeedRow
	told     chat.MsgNo  // up to which all targets have been told
	choice   chat.Notify // all or mentions
	messages []message   // nil while nobody needs them
	over     bool        // there is nothing to show any more
	waits    bool        // some target has to be told later
}

// late is a target that has to be told later.
type late struct {
	kind     string
	until    time.Time // nothing goes there before
	failures int       // in a row
	sinceMS  int64     // of the oldest message that it has not heard of
	setMS    int64     // when the target was set
}

// lateOf gives what is known of a target, and nothing of the one that the device had before.
func (t *task) lateOf(to *target) late {
	if l := t.late[to.device]; l.setMS == to.setMS {
		return l
	}
	return late{setMS: to.setMS}
}

// wants reports whether a target has not heard of a conversation.
func (t *task) wants(to *target, n *news) bool {
	return !n.over && n.TimeMS >= to.setMS && t.sent[sent{to.device, n.Conv}] < n.MsgNo
}

// send tells the targets of a user, all at once and each in order, so that none waits for another. It says
// when to go on with those that have to wait.
func (w *Worker) send(ctx context.Context, t *task, targets []target, all []news, badge uint64) (again time.Duration, failure error) {
	began := time.Now()
	rests := func(to *target) bool { return began.Before(t.lateOf(to).until) }
	for i := range all {
		n := &all[i]
		if !slices.ContainsFunc(targets, func(to target) bool { return t.wants(&to, n) && !rests(&to) }) {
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
	taken, last := make([][]*news, len(targets)), make([]Outcome, len(targets))
	var busy sync.WaitGroup
	for i := range targets {
		if !rests(&targets[i]) {
			busy.Go(func() { taken[i], last[i] = w.sendTo(ctx, t, &targets[i], all) })
		}
	}
	busy.Wait()
	waiting := make(map[chat.DeviceID]late)
	for i := range targets {
		to := &targets[i]
		for _, n := range taken[i] {
			if t.sent == nil {
				t.sent = make(map[sent]chat.MsgNo)
			}
			t.sent[sent{to.device, n.Conv}] = n.MsgNo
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
			if n := &all[j]; t.wants(to, n) {
				n.waits = true
				l.sinceMS = cmp.Or(l.sinceMS, n.TimeMS) // the oldest comes first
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

// sendTo tells one target, and gives what it has taken. It stops at the first notice that has to wait.
func (w *Worker) sendTo(ctx context.Context, t *task, to *target, all []news) (taken []*news, o Outcome) {
	for i := range all {
		n := &all[i]
		at := slices.IndexFunc(n.messages, func(m message) bool { return m.TimeMS >= to.setMS && m.no > t.sent[sent{to.device, n.Conv}] })
		if at < 0 {
			continue
		}
		w.replace(t.user, sent{to.device, n.Conv})
		failed := t.lateOf(to).failures > 0
		o = w.sendOne(ctx, to, &n.messages[at].Notice, failed)
		if o.Result == Later && t.lateOf(to).failures+1 == failuresMax {
			w.warn(&to.Target, o)
		}
		switch o.Result {
		case Later, Denied, Gone:
			return taken, o
		case Rejected:
			if held, ok := w.refused.Now(time.Now()); ok {
				w.deps.Logger.Warn("a push service rejected a notification", "host", to.Host(), "err", o.Err, "not_logged", held)
			}
		case Accepted:
			w.watch(ctx, t, to, &n.messages[at].Notice)
		}
		taken = append(taken, n)
	}
	return taken, Outcome{}
}

func (w *Worker) sendOne(ctx context.Context, to *target, n *Notice, failedBefore bool) Outcome {
	return w.breaker.Do(to.Host(), func() Outcome {
		o := w.deps.Sender.Send(ctx, &to.Target, n)
		o.repeated = failedBefore
		w.deps.Count(to.Kind, o.Result)
		return o
	})
}

// warn reports a single target that fails. The breaker reports only hosts where several do.
func (w *Worker) warn(to *Target, o Outcome) {
	if held, ok := w.refused.Now(time.Now()); ok {
		w.deps.Logger.Warn("cannot deliver a notification to a device or webhook; will retry", "host", to.Host(), "err", o.Err, "not_logged", held)
	}
}

// postpone says when a target is told what it has not taken.
func (t *task) postpone(to *target, o Outcome) late {
	l := t.lateOf(to)
	l.kind, l.sinceMS = to.Kind, 0
	switch {
	case o.Result == Accepted: // it rests
	case errors.Is(o.Err, errFull):
		l.until = time.Now().Add(o.After)
	default:
		l.failures++
		l.until = time.Now().Add(max(o.After, backoff(l.failures)))
	}
	return l
}
