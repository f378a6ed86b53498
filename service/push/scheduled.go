package push

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/content/markdown"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/web/locales"
	"github.com/chatnode/chatnode/wire"
)

const (
	alertsBytesMax = 8 << 20
	remindedWait   = 2 * time.Second
)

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
	about := w.reminded(ctx, u, item)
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
		n := w.scheduledNotice(u, item, about, to.Locale)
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

// reminded returns the message that a reminder is about, with its current text. It returns nil if the message may not be shown, or cannot
// be read now: the reminder does not wait for it.
func (w *Worker) reminded(ctx context.Context, u chat.UserID, item *chat.Scheduled) *message {
	if !w.cfg.Preview || item.Kind != chat.ScheduledReminder || item.Target == 0 || chat.IsPrivate(item.Conv) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, remindedWait)
	defer cancel()
	// The state machine would let a guest read a public channel from which they were removed.
	if tie, err := router.Ask(ctx, w.deps.Router, reads.TieQuery{Conv: item.Conv, User: u}); err != nil || tie != reads.CurrentTie {
		return nil
	}
	q := reads.Query{Conv: item.Conv, User: u, Mode: reads.After, Seq: item.Target - 1, Limit: 1, Freshness: reads.Freshness{Level: wire.Leader}}
	p, err := router.Ask(ctx, w.deps.Router, reads.MessagesQuery{Query: q})
	if err != nil || len(p.Entries) == 0 || p.Entries[0].Seq != item.Target {
		return nil
	}
	e := presentOf(p.Entries[0], p.Notes)
	if e == nil {
		return nil
	}
	return new(w.newMessage(ctx, u, &reads.FeedRow{Conv: item.Conv}, e))
}

// scheduledNotice shows an item's text, followed by the message that it is about, which may be nil.
func (w *Worker) scheduledNotice(u chat.UserID, item *chat.Scheduled, about *message, locale string) Notice {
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
	if about != nil {
		quote := about.localized(locale) // its title is the sender's name
		n.Text = cut(strings.TrimSpace(item.Text + "\n" + p.Text("push.withSender", locales.Values{"name": quote.Title, "text": quote.Text})))
	}
	return n
}
