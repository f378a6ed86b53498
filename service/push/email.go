package push

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/web/locales"
)

const (
	emailKind      = "email" // in metrics; also stands for the mailbox's device and the SMTP server's host
	emailPerSecond = 500     // users examined, whether or not they get an email
	deferredMost   = time.Hour
)

// EmailDeps holds the further dependencies of email notices.
type EmailDeps struct {
	Mailer *email.Mailer
	Delay  time.Duration      // how long a message must stay unread
	Secret func() *auth.HS256 // protects the unsubscribe links
}

// emailer sends the email notices that its [Worker] schedules.
type emailer struct {
	*Worker
	EmailDeps
}

// NewEmail returns the Service of email notices. It shares no goroutine, queue or row with that of push notifications, and uses only the
// field Preview of their configuration.
func NewEmail(cfg Config, deps Deps, mail EmailDeps) *Service {
	m := byEmail(mail.Delay)
	deps.Logger = deps.Logger.With("kind", emailKind)
	w := newWorker(Config{Preview: cfg.Preview, PerSecond: emailPerSecond}, deps, m, usersAtOnce)
	// A node has no more tasks than the cluster has connections, so that a notice is sent soon after it is read.
	connections := mail.Mailer.Connections()
	w.bulk.free = max(connections/3, 1)
	w.urgent.free = max(connections-w.bulk.free, 1)
	w.urgent.breaker = NewBreaker(slowPart*(connections+1), retryMost, slog.New(slog.DiscardHandler)) // deliver logs the failures
	w.bulk.breaker = w.urgent.breaker
	return &Service{scanner: newScanner(deps, m), worker: w, notify: emailer{w, mail}.mail}
}

// emailState is a user's state for email notices. Its items are the pending ones.
type emailState struct {
	state
	mailbox   user.Mailbox
	sinceMS   int64
	scheduled []user.ScheduledItem // the due reminders and failed messages that have not been mailed or dismissed
}

func (e emailer) readState(t *task) (s emailState, err error) {
	v, err := e.deps.View(t.group)
	if err != nil {
		return s, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	if s.mailbox, err = user.ReadNoticeMailbox(v, uint32(t.group), t.user); err != nil {
		return s, err
	}
	if e.Secret().Withdrawn(s.mailbox.AsVisitor().Signer) {
		s.mailbox.Visitor = nil
	}
	s.mailbox.Language = cmp.Or(s.mailbox.Language, s.mailbox.AsVisitor().Language)
	if s.items, s.sinceMS, err = user.ReadEmailDue(v, uint32(t.group), t.user); err != nil {
		return s, err
	}
	s.index, s.items = v.Index(), slices.DeleteFunc(s.items, func(i user.DueItem) bool { return !i.Waits() })
	if at := slices.IndexFunc(s.items, func(i user.DueItem) bool { return i.Conv == user.ScheduledNotices }); at >= 0 && s.mailbox.NoticesTo() != "" {
		fromMS := max(int64(s.items[at].Pushed)+1, s.sinceMS)
		s.scheduled, err = user.SelectScheduled(v, uint32(t.group), t.user, func(i *user.ScheduledItem) bool { return i.NoticeMS >= fromMS })
		if err != nil {
			return s, err
		}
	}
	err = s.readPreferences(v, t.group, t.user, e.deps.Clock)
	return s, err
}

// mail is the counterpart of [Worker.notify]. It ignores presence, because a connected user may not be looking.
func (e emailer) mail(ctx context.Context, t *task) time.Duration {
	if len(t.mailed) > 0 {
		if err := e.markMailed(ctx, t); err != nil {
			return e.retry(t, err)
		}
		return retryLeast
	}
	s, err := e.readState(t)
	switch {
	case e.deps.Router.Map().GroupOfKey(string(t.user)) != t.group:
		return 0 // the new leader of the user's slot takes over
	case err != nil:
		return e.retryIfLeader(t, err)
	case e.lags(t, s.index):
		return lagWait
	case len(s.items) == 0:
		return 0
	}
	l := t.late[emailKind]
	l.kind, l.sinceMS = emailKind, s.items[0].TimeMS
	t.urgent = slices.ContainsFunc(s.items, user.DueItem.Urgent) && (l.failures < failuresMax || !t.deferred)
	if rest := max(e.urgent.breaker.Rests(emailKind), time.Until(l.until)); rest > 0 {
		e.postponed(t, map[chat.DeviceID]late{emailKind: l})
		return rest
	}
	if s.paused {
		e.postponed(t, nil)
		return min(e.Delay, retryMost)
	}

	d, incomplete := e.collect(ctx, t.user, &s)
	if incomplete != nil && t.retries < failuresMax { // an election should not split the notice, but a lost Raft group must not block it
		return e.retry(t, incomplete)
	}
	if wait := e.Delay - e.deps.Clock.Since(time.UnixMilli(d.oldestMS)); len(d.convs)+len(d.scheduled) > 0 && wait > 0 && wait <= e.Delay {
		e.postponed(t, nil)
		return wait
	}
	msg, err := e.compose(ctx, &s.mailbox, &d)
	if err != nil {
		return e.retry(t, err)
	}
	if len(msg.Items) > 0 {
		msg.Outdated = func() bool { return e.outdated(ctx, t, &d, &msg) }
		msg.Priority = email.Announcement
		if t.urgent {
			msg.Priority = email.Normal
		}
		if again := e.deliver(ctx, t, l, msg); again > 0 {
			return again
		}
	}
	e.postponed(t, nil)
	t.mailed = d.covered
	if err := errors.Join(e.markMailed(ctx, t), incomplete); err != nil {
		return e.retry(t, err)
	}
	t.retries = 0
	return 0
}

// outdated reports whether the recipient, the unread messages or the quotes of a notice have changed while it waited, or cannot be read.
// It ignores newer messages, so that a busy conversation cannot postpone the notice forever.
func (e emailer) outdated(ctx context.Context, t *task, earlier *digest, msg *email.Message) bool {
	s, err := e.readState(t)
	if err != nil || s.paused || s.mailbox.NoticesTo() != msg.To {
		return true
	}
	if d, _ := e.collect(ctx, t.user, &s); !d.includes(earlier) { // it lacks the conversations that could not be read
		return true
	}
	now, err := e.compose(ctx, &s.mailbox, earlier)
	return err != nil || !slices.EqualFunc(now.Items, msg.Items, func(a, b email.Item) bool { return slices.Equal(a.Quotes, b.Quotes) })
}

// deliver sends a notice. It returns the delay until the next attempt, or 0 if none is needed.
func (e emailer) deliver(ctx context.Context, t *task, l late, msg email.Message) time.Duration {
	var err error
	o := e.urgent.breaker.Do(emailKind, func() Outcome {
		if err = e.send(ctx, t.user, msg); errors.Is(err, email.ErrOutdated) {
			return Outcome{} // the server works
		}
		switch email.FailureOf(err) {
		case email.Outage:
			return Outcome{Result: Later, Err: err, repeated: l.failures > 0}
		case email.Deferred, email.Refused, email.Throttled: // the mailer has its own pause for throttling
			return Outcome{Result: Later, Err: err, OfTarget: true}
		case email.Rejected:
			e.deps.Logger.Warn("the SMTP server rejected a user's address; this email notice is dropped", "user", t.user, "err", err)
			return Outcome{Result: Rejected}
		}
		return Outcome{}
	})
	if errors.Is(err, email.ErrOutdated) {
		return e.retry(t, email.ErrOutdated)
	}
	if o.Result != Later {
		return 0
	}
	l.failures++
	o.OfTarget = o.OfTarget && email.FailureOf(err) != email.Throttled
	wait := max(o.After, retryDelay(l.failures))
	if o.OfTarget {
		wait = backoff.Policy{Min: min(e.Delay, time.Minute), Max: deferredMost, Jitter: true}.Delay(l.failures)
		if !t.deferred || l.failures == 1 {
			e.deps.Logger.Warn("the SMTP server deferred a user's email notice; will retry", "user", t.user, "err", o.Err)
		}
	} else if held, ok := e.refused.Now(time.Now()); ok && ctx.Err() == nil && !errors.Is(o.Err, errResting) {
		e.deps.Logger.Warn("cannot send email notices; will retry", "user", t.user, "err", o.Err, "not_logged", held)
	}
	l.until, t.deferred = time.Now().Add(wait), o.OfTarget
	e.postponed(t, map[chat.DeviceID]late{emailKind: l})
	return wait
}

// send submits a notice. If the server refuses its content, send leaves out what users wrote, and then the links with the IDs that they
// chose. A refusal of the rest cannot be due to the messages, so they stay pending.
func (e emailer) send(ctx context.Context, u chat.UserID, msg email.Message) error {
	err := e.Mailer.Send(ctx, msg)
	if email.FailureOf(err) != email.Refused {
		return err
	}
	e.deps.Logger.Warn("the SMTP server refused the content of an email notice; sending it without quotes", "user", u, "err", err)
	var links []email.Item
	for _, item := range msg.Items {
		if item.URL != "" {
			links = append(links, email.Item{Title: locales.NewPrinter(msg.Locale).Text("push.newMessage", nil), URL: item.URL})
		}
	}
	for _, msg.Items = range [][]email.Item{links, nil} {
		if err = e.Mailer.Send(ctx, msg); email.FailureOf(err) != email.Refused {
			break
		}
	}
	return err
}

// markMailed stores the field mailed of a task. It uses the router, because the leader may have changed during the SMTP session.
func (e emailer) markMailed(ctx context.Context, t *task) error {
	if len(t.mailed) == 0 {
		return nil
	}
	result, err := e.deps.Router.ProposeWait(ctx, string(t.user), fsm.Encode(nil, user.Emailed{User: t.user, News: t.mailed}))
	if err != nil {
		return err
	}
	t.mailed = nil
	return result.Err("email notice")
}

// WarnWithoutEmail runs on a node that has no email settings, until ctx is canceled. It logs a warning every hour while the node leads a
// Raft group in which other nodes handle email notices.
func WarnWithoutEmail(ctx context.Context, deps Deps) {
	unaffected := func(g shard.GroupID) bool {
		if g == shard.Meta {
			return true
		}
		v, err := deps.View(g)
		if err != nil {
			return true
		}
		defer v.Close()                                 //nolint:errcheck // closing a read-only view cannot lose data
		cursor, _ := user.ReadEmailCursor(v, uint32(g)) // the scrubber reports damaged rows
		waiting, _, _ := user.ReadEmailWaiting(v, uint32(g), nil, 1)
		return cursor == 0 && len(waiting) == 0
	}
	for pause := time.Minute; mono.Sleep(ctx, pause); {
		pause = time.Minute
		if groups := slices.DeleteFunc(slices.Clone(deps.Led()), unaffected); len(groups) > 0 {
			deps.Logger.Warn("email notices are on hold in the Raft groups that this node leads, because it has no email settings; "+
				"give every node the same settings, or set email.notice_delay to 0", "groups", groups)
			pause = time.Hour
		}
	}
}
