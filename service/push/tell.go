package push

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// target is one of a user's, as far as it is read.
type target struct {
	Target
	device chat.DeviceID
	json   []byte
	setMS  int64
}

// state is what the group of a user knows of him.
type state struct {
	items   []user.DueItem             // of which he is to be told
	told    map[chat.ConvID]chat.MsgNo // up to which he was
	targets []target
	hooks   []chat.DeviceID
	groups  chat.Notify   // the rule for groups without a choice of their own
	later   time.Duration // until all that came since he has set a target is looked at; 0 for not
}

// tell tells a user what he is to be told of, and says after which time to look at him again, 0 for
// never.
func (w *Worker) tell(ctx context.Context, t *task) time.Duration {
	s, err := w.read(t.group, t.user)
	if err != nil {
		return 0 // who leads the group now goes on
	}
	for _, device := range s.hooks {
		if !w.serve(ctx, hookID{t.user, device}, t.group) {
			s.later = cmp.Or(s.later, hookLook)
		}
	}
	if len(s.targets) == 0 || len(s.items) == 0 {
		if s.later == 0 && !t.missed && (len(s.targets) > 0 || len(s.hooks) == 0) {
			t.missed = true // what was announced may not be there yet
			return readTime
		}
		return s.later
	}
	if rest := w.rest(t, &s); rest > 0 {
		return rest
	}
	active := w.deps.Active(t.group, t.user)
	if len(active) > 0 && !t.waited {
		t.waited = true
		return activeTime
	}
	t.waited = false
	all, err := readFeed(ctx, w.deps.Reader, t.user, nil)
	if err != nil {
		return w.retry(t, err)
	}
	listed, told, missing := choose(&all, t.user, &s)
	s.targets = slices.DeleteFunc(s.targets, func(t target) bool { return slices.Contains(active, t.device) })
	again, err := w.send(ctx, t, s.targets, listed, s.badge(all.rows))
	for i := range listed {
		if !listed[i].waits {
			told = append(told, user.News{User: t.user, Conv: listed[i].Conv, No: listed[i].MsgNo})
		}
	}
	if slices.ContainsFunc(listed, func(n news) bool { return n.waits }) {
		told = slices.DeleteFunc(told, func(n user.News) bool { return n.Conv == "" }) // no other note may stand for what has failed
	}
	if len(told) > 0 {
		err = cmp.Or(w.deps.Propose(ctx, t.group, user.Pushed{User: t.user, News: told}), err)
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

// sooner gives the shorter of two times, of which 0 is never.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}

// read reads what is stored of a user.
func (w *Worker) read(g shard.GroupID, u chat.UserID) (s state, err error) {
	v, err := w.deps.View(g)
	if err != nil {
		return s, err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	all, err := user.ReadTargets(v, uint32(g), u)
	if err != nil {
		return s, err
	}
	for _, one := range all {
		parsed, err := Parse(one.JSON)
		switch {
		case err != nil: // of a version that knows more
		case parsed.Kind == Hook && !parsed.Notices:
			s.hooks = append(s.hooks, one.Device)
		default:
			s.targets = append(s.targets, target{parsed, one.Device, one.JSON, one.SetMS})
		}
	}
	rule, err := user.ReadSetting(v, uint32(g), u, chat.NotifySetting)
	if err != nil {
		return s, err
	}
	s.groups = GroupRule(rule)
	items, err := user.ReadDue(v, uint32(g), u)
	s.told = make(map[chat.ConvID]chat.MsgNo)
	for _, i := range items {
		s.told[i.Conv] = i.Pushed
		if !i.Waits() {
			continue
		}
		if i.Conv == "" {
			if i.Pushed+1 == i.No { // it waits for his hook alone, see choose
				continue
			}
			if s.later = time.Until(time.UnixMilli(i.TimeMS).Add(w.cfg.FirstTime)); s.later > 0 {
				continue
			}
			s.later = 0
		}
		s.items = append(s.items, i)
	}
	return s, err
}

// rest says how long none of the targets can be reached.
func (w *Worker) rest(t *task, s *state) time.Duration {
	least := time.Duration(1<<63 - 1)
	waiting := make(map[chat.DeviceID]late)
	for i := range s.targets {
		to := &s.targets[i]
		l := t.lateOf(to)
		least = min(least, max(w.breaker.Rests(to.Host()), time.Until(l.until)))
		l.kind, l.sinceMS = to.Kind, cmp.Or(l.sinceMS, s.items[0].TimeMS)
		waiting[to.device] = l
	}
	if least > 0 {
		w.postponed(t, waiting)
	}
	return least
}

// postponed notes which targets are told later.
func (w *Worker) postponed(t *task, waiting map[chat.DeviceID]late) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t.late = waiting
}

// choose gives the conversations that a user is to be told of, and notes on those that he need not
// be any more. Some may be missing where a group did not answer.
func choose(all *feed, u chat.UserID, s *state) (listed []news, over []user.News, missing bool) {
	for _, i := range s.items {
		if i.Conv == "" {
			for _, r := range all.rows {
				if r.TimeMS >= i.TimeMS && r.MsgNo > s.told[r.Conv] && s.isNews(&r) {
					listed = append(listed, news{FeedRow: r, told: s.told[r.Conv], choice: s.choice(&r)})
				}
			}
			if all.partial {
				missing = true
				continue
			}
			no := i.No
			if len(s.hooks) > 0 {
				no-- // so that the note waits on: by it the next leader finds who has a hook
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
			listed = append(listed, news{FeedRow: all.rows[at], told: i.Pushed, choice: s.choice(&all.rows[at])})
		}
	}
	slices.SortFunc(listed, func(a, b news) int {
		return cmp.Or(cmp.Compare(a.TimeMS, b.TimeMS), cmp.Compare(a.Conv, b.Conv))
	})
	return slices.CompactFunc(listed, func(a, b news) bool { return a.Conv == b.Conv }), over, missing
}

// retry says when to look again at a user after something could not be read or noted.
func (w *Worker) retry(t *task, err error) time.Duration {
	t.retries++
	w.deps.Logger.Debug("cannot send a user's push notifications; will retry", "user", t.user, "err", err)
	return backoff(t.retries)
}

// backoff is the time after some failures in a row.
func backoff(failures int) time.Duration {
	return min(retryLeast<<min(failures-1, 10), retryMost)
}
