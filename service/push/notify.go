package push

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// target is a decoded subscription of a user, together with its stored form.
type target struct {
	Target
	device chat.DeviceID
	json   []byte
	setMS  int64
}

// sinceMS returns the time of the earliest messages that the subscription receives.
func (t *target) sinceMS(clock *clustertime.Clock) int64 {
	if nowMS := clock.Now().UnixMilli(); fsm.Future(t.setMS, nowMS) { // registered while the clock was wrong
		return nowMS - MaxAge.Milliseconds()
	}
	return t.setMS
}

// state is a user's push state, as stored in the user's Raft group.
type state struct {
	index   uint64                     // the log index at which the state was read
	items   []user.DueItem             // pending notification records
	told    map[chat.ConvID]chat.MsgNo // for each conversation, the last message that the user was notified of
	targets []target
	hooks   []chat.DeviceID
	revoked []user.Target      // subscriptions and webhooks that must be deleted
	groups  chat.Notify        // default preference for group conversations
	paused  bool               // do not disturb is active
	later   time.Duration      // delay before checking for messages sent since the subscription was registered; 0 for no check
	clock   *clustertime.Clock // set by readPreferences
}

// isUrgent reports whether an urgent notification is pending for a conversation.
func (s *state) isUrgent(id chat.ConvID) bool {
	return slices.ContainsFunc(s.items, func(i user.DueItem) bool { return i.Conv == id && i.Urgent() })
}

// summaryOf returns the query for the conversations of the pending notifications.
func (s *state) summaryOf(u chat.UserID) summaryQuery {
	q := summaryQuery{rule: s.rule(), user: u}
	for _, i := range s.items {
		if i.Conv == "" {
			q.recent, q.sinceMS = true, i.TimeMS
		} else {
			q.convs = append(q.convs, i.Conv)
		}
	}
	return q
}

// notify sends a user's pending notifications. It returns the delay until the user must be processed again, or 0 if nothing is left to do.
func (w *Worker) notify(ctx context.Context, t *task) time.Duration {
	s, err := w.read(t.group, t.user)
	if err != nil {
		return w.retryIfLeader(t, err)
	}
	if w.lags(t, s.index) {
		return lagWait
	}
	t.urgent = slices.ContainsFunc(s.items, user.DueItem.Urgent)
	if err := w.removeRevoked(ctx, t.group, t.user, s.revoked); err != nil {
		return w.retry(t, err)
	}
	for _, device := range s.hooks {
		if !w.serve(ctx, hookID{t.user, device}, t.group) {
			s.later = cmp.Or(s.later, hookLook)
		}
	}
	if len(s.targets) == 0 || len(s.items) == 0 {
		return s.later
	}
	if rest := w.rest(t, &s); rest > 0 {
		return rest
	}
	active := w.deps.Active(t.group, t.user)
	if rings := w.takeRings(t, &s); !rings && len(active) > 0 && !t.waited {
		t.waited = true
		return activeTime
	}
	t.waited = false
	q := s.summaryOf(t.user)
	q.details = true
	all, err := w.feedOf(ctx, q)
	if err != nil {
		return w.retry(t, err)
	}
	listed, told, missing := choose(&all, t.user, &s)
	s.targets = slices.DeleteFunc(s.targets, func(t target) bool { return slices.Contains(active, t.device) })
	listed, held := withRings(listed, t.user, w.deps.Clock.Now())
	again, err := w.send(ctx, t, s.targets, listed, s.badge(&all))
	if held > 0 {
		again = sooner(again, sooner(held, s.later))
	}
	for i := range listed {
		if !listed[i].waits && listed[i].ring == 0 {
			told = append(told, user.News{User: t.user, Conv: listed[i].Conv, No: listed[i].MsgNo})
		}
	}
	if slices.ContainsFunc(listed, func(n news) bool { return n.waits }) {
		told = slices.DeleteFunc(told, func(n user.News) bool { return n.Conv == "" }) // keep the record that covers all conversations
	}
	if len(told) > 0 {
		err = cmp.Or(w.markNotified(ctx, t, &s, told), err)
	}
	if err == nil && !missing {
		t.urgent = slices.ContainsFunc(listed, func(n news) bool { return n.waits && s.isUrgent(n.Conv) })
	}
	switch {
	case err != nil:
		return sooner(again, w.retry(t, err))
	case missing:
		return sooner(again, retryLeast)
	case again > 0:
		t.retries = 0
		return again
	}
	t.retries, t.sent = 0, nil
	return s.later
}

// markNotified stores which messages a user has been notified of, so that a later message does not trigger the same notification again.
func (w *Worker) markNotified(ctx context.Context, t *task, s *state, told []user.News) error {
	// The state machine marks only conversations that have a record. There is none yet for a message that arrived just after the user
	// subscribed, because the scanner skipped it.
	unrecorded := slices.DeleteFunc(slices.Clone(told), func(n user.News) bool { _, ok := s.told[n.Conv]; return ok })
	if len(unrecorded) > 0 {
		if err := w.deps.Propose(ctx, t.group, w.medium.due(unrecorded, true)); err != nil {
			return err
		}
	}
	return w.deps.Propose(ctx, t.group, user.Pushed{User: t.user, News: told})
}

// sooner returns the shorter of two delays, where 0 means never.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}

// read loads a user's push state.
func (w *Worker) read(g shard.GroupID, u chat.UserID) (s state, err error) {
	v, err := w.deps.View(g)
	if err != nil {
		return s, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	all, revoked, err := readTargets(v, g, u)
	if err != nil {
		return s, err
	}
	s.index, s.revoked = v.Index(), revoked
	for _, one := range all {
		parsed, err := Open(u, one, w.deps.Secret(), w.deps.Clock.Now())
		switch {
		case err != nil: // skip a subscription written by a newer version
		case parsed.Kind == Hook && !parsed.Notices:
			s.hooks = append(s.hooks, one.Device)
		case parsed.State == Active:
			s.targets = append(s.targets, target{parsed.Target, one.Device, one.JSON, one.SetMS})
		}
	}
	if err := s.readPreferences(v, g, u, w.deps.Clock); err != nil {
		return s, err
	}
	items, err := user.ReadDue(v, uint32(g), u)
	s.told = make(map[chat.ConvID]chat.MsgNo)
	for _, i := range items {
		s.told[i.Conv] = i.Pushed
		if !i.Waits() {
			continue
		}
		if i.Conv == "" {
			if i.Pushed+1 == i.No { // this pending record only marks that the user has a webhook; see the method choose
				continue
			}
			s.later = 2*subscribedTTL - w.deps.Clock.Since(time.UnixMilli(i.TimeMS))
			if s.later > 0 && s.later <= 2*subscribedTTL+fsm.FutureMS*time.Millisecond {
				continue
			}
			s.later = 0
		}
		s.items = append(s.items, i)
	}
	return s, err
}

// rest returns how long it takes until at least one of the user's push subscriptions may be tried again.
func (w *Worker) rest(t *task, s *state) time.Duration {
	least := time.Duration(1<<63 - 1)
	waiting := make(map[chat.DeviceID]late)
	for i := range s.targets {
		to := &s.targets[i]
		l := t.lateOf(to)
		least = min(least, max(w.lane(t.bulk).breaker.Rests(to.Host()), time.Until(l.until)))
		l.kind, l.sinceMS = to.Kind, cmp.Or(l.sinceMS, s.items[0].TimeMS)
		waiting[to.device] = l
	}
	if least > 0 {
		w.postponed(t, waiting)
	}
	return least
}

// postponed records which of a user's push subscriptions must be retried.
func (w *Worker) postponed(t *task, waiting map[chat.DeviceID]late) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t.late = waiting
}

// choose returns the conversations that a user must be notified about, and the stored records of pending notifications that are no longer
// needed. The result `missing` is true if some conversations could not be decided because a Raft group did not respond.
func choose(all *feed, u chat.UserID, s *state) (listed []news, over []user.News, missing bool) {
	for _, i := range s.items {
		if i.Conv == "" {
			for _, r := range all.rows {
				if r.TimeMS >= i.TimeMS && r.MsgNo > s.told[r.Conv] && s.isNews(&r) {
					listed = append(listed, news{FeedRow: r, told: s.told[r.Conv], choice: s.rule().choice(&r), blocks: all.blocks})
				}
			}
			if all.partial {
				missing = true
				continue
			}
			no := i.No
			if len(s.hooks) > 0 {
				no-- // keep the record pending: the next leader uses it to find users with webhooks
			}
			over = append(over, user.News{User: u, No: no})
			continue
		}
		at := slices.IndexFunc(all.rows, func(r reads.FeedRow) bool { return r.Conv == i.Conv })
		switch {
		case at < 0 && all.partial:
			missing = true
		case at < 0 || all.rows[at].ReadNo >= i.No && all.rows[at].Threads == 0 || !s.isNews(&all.rows[at]):
			over = append(over, user.News{User: u, Conv: i.Conv, No: i.No})
		default:
			listed = append(listed, news{FeedRow: all.rows[at], told: i.Pushed, choice: s.rule().choice(&all.rows[at]), blocks: all.blocks})
		}
	}
	slices.SortFunc(listed, func(a, b news) int {
		switch x, y := s.isUrgent(a.Conv), s.isUrgent(b.Conv); {
		case x && !y:
			return -1
		case y && !x:
			return 1
		}
		return cmp.Or(cmp.Compare(a.TimeMS, b.TimeMS), cmp.Compare(a.Conv, b.Conv))
	})
	return slices.CompactFunc(listed, func(a, b news) bool { return a.Conv == b.Conv }), over, missing
}

// retry returns the delay before processing a user again after a failed read or write.
func (w *Worker) retry(t *task, err error) time.Duration {
	t.retries++
	w.deps.Logger.Debug("cannot send a user's push notifications; will retry", "user", t.user, "err", err)
	return backoff.Policy{Min: retryLeast, Max: clusterRetryMost, Jitter: true}.Delay(t.retries)
}

// retryIfLeader is like retry, but leaves the user to the new leader if the Raft group has one.
func (w *Worker) retryIfLeader(t *task, err error) time.Duration {
	if !w.mustRetry(t.group, err) {
		return 0
	}
	return w.retry(t, err)
}

// retryDelay returns the delay after the given number of consecutive failures of a push notification.
func retryDelay(failures int) time.Duration {
	return backoff.Policy{Min: retryLeast, Max: retryMost, Jitter: true}.Delay(failures)
}
