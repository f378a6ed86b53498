package push

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/markdown"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/web/locales"
)

const alertsBytesMax = 8 << 20

// alert identifies the notification of one device about one version of a scheduled item.
type alert struct {
	user    chat.UserID
	device  chat.DeviceID
	id      string
	version uint64
}

// alertAttempt is the outcome of the latest attempt to send an [alert]. As with other notifications, a new leader does not know it.
type alertAttempt struct {
	done  bool
	until time.Time // the provider has asked for a pause
}

// Bytes implements [lru.Sized].
func (alertAttempt) Bytes() int { return 256 }

// NotifyScheduled notifies all of a user's push subscriptions of a reminder, or of a scheduled message that has failed. The user's Raft
// group is g, which this node must lead. If the result `done` is false, the caller must try again later: a provider has failed, or do not
// disturb is active. The devices that were notified are skipped then.
func (s *Service) NotifyScheduled(ctx context.Context, g shard.GroupID, u chat.UserID, item *chat.Scheduled) (done bool, err error) {
	if s == nil {
		return true, nil
	}
	w := s.worker
	st, err := w.read(g, u)
	if err != nil || len(st.targets) == 0 || st.paused {
		return err == nil && len(st.targets) == 0, err
	}
	all, err := w.feedOf(ctx, summaryQuery{rule: st.rule(), user: u})
	if err != nil {
		return false, err
	}
	var postponed atomic.Bool
	var sending sync.WaitGroup
	errs := make([]error, len(st.targets))
	for i := range st.targets {
		to := &st.targets[i]
		key := alert{u, to.device, item.ID, item.Version}
		last, tried := w.alerts.Get(key)
		if last.done {
			continue
		}
		if time.Now().Before(last.until) {
			postponed.Store(true)
			continue
		}
		n := w.scheduledNotice(u, item, to.Locale)
		n.Badge = st.badge(&all)
		sending.Go(func() {
			o := w.sendOne(ctx, &w.urgent, to, &n, tried)
			w.alerts.Put(key, alertAttempt{done: o.Result == Accepted || o.Result == Rejected, until: time.Now().Add(o.After)})
			switch o.Result {
			case Rejected:
				if held, ok := w.refused.Now(time.Now()); ok {
					w.deps.Logger.Warn("a push service rejected a notification", "user", u, "scheduled", item.ID, "host", to.Host(), "err", o.Err, "not_logged", held)
				}
			case Later, Denied:
				postponed.Store(true)
			case Gone:
				errs[i] = w.deps.Propose(ctx, g, user.SetTarget{User: u, Device: to.device, Was: to.json})
			}
		})
	}
	sending.Wait()
	return !postponed.Load(), errors.Join(errs...)
}

func (w *Worker) scheduledNotice(u chat.UserID, item *chat.Scheduled, locale string) Notice {
	p := locales.NewPrinter(locale)
	n := Notice{
		User: u, Conv: item.Conv, Seq: item.Target, TimeMS: w.deps.Clock.Now().UnixMilli(), Scheduled: item.ID, Locale: locale,
		Title: p.Text("push.reminder", nil), Text: p.Text("push.openToSee", nil),
	}
	if item.Kind == chat.ScheduledMessage {
		n.Title = p.Text("push.scheduledFailed", nil)
	}
	if n.Conv == "" { // apps expect a conversation to open
		n.Conv = chat.DirectID(u, u)
	}
	switch {
	case !w.cfg.Preview || item.Text == "":
	case item.ContentType == "text/markdown":
		n.Text = cut(markdown.Plain(item.Text))
	default:
		n.Text = cut(item.Text)
	}
	return n
}
