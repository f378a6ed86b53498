package webhooks

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/shard"
)

// blockedEventsMax limits the events that a lane retries separately, and so its requests during an outage. At the limit, it reads no more.
const blockedEventsMax = 16

// blockedEvent is an event that failed in a request of its own. Progress is stored per slot, so the event holds back its slot, while the
// lane delivers the others.
type blockedEvent struct {
	name       string
	slot       shard.Slot
	page       changestream.Page // covers only that slot
	err        error
	failures   int
	since, due time.Time
}

// eventName identifies an event to operators. Conversation IDs contain neither slashes nor spaces.
func eventName(e *chat.Entry) string { return fmt.Sprintf("%s/%d", e.Conv, e.Seq) }

// eventIn returns the event that the text of a failure names, or "". The stored format has no field for it. Even the longest name fits
// into [webhook.ErrorBytesMax].
func eventIn(failure string) string {
	rest, named := strings.CutPrefix(failure, "event ")
	if name, _, complete := strings.Cut(rest, ": "); named && complete {
		return name
	}
	return ""
}

// report records the oldest blocked event as the lane's failure, or that the lane works.
func (l *lane) report() {
	switch n := len(l.blocked); n {
	case 0:
		l.recovered(l.number)
	case 1:
		l.failed(l.number, fmt.Errorf("event %s: %w", l.blocked[0].name, l.blocked[0].err), false)
	default:
		l.failed(l.number, fmt.Errorf("event %s: %w (%d events are failing in this lane)", l.blocked[0].name, l.blocked[0].err, n), false)
	}
}

// deliverOne sends a page that has one event, and sets the event aside if that fails.
func (l *lane) deliverOne(ctx context.Context, page changestream.Page) error {
	e := &page.Entries[0]
	b := &blockedEvent{name: eventName(e), slot: shard.SlotOf(string(e.Conv)), page: changestream.Page{Entries: page.Entries}}
	if err := l.attempt(ctx, b, page.Entries); err != nil {
		return err
	}
	if b.err == nil {
		l.advance(page.Read...)
		return nil
	}
	for _, read := range page.Read {
		if read.Slot == b.slot {
			b.page.Read = append(b.page.Read, read)
		} else { // has only entries that the filter omitted
			l.advance(read)
		}
	}
	l.blocked = append(l.blocked, b)
	l.reader.SetPaused(b.slot, true)
	if status, _ := endpoint.StatusOf(b.err); endpoint.Classify(status) == endpoint.Outage {
		l.outages++
		l.pause = max(l.pause, retryPolicy.Delay(l.outages))
	}
	return nil
}

// nextBlocked returns the blocked event that is due first, or nil.
func (l *lane) nextBlocked() *blockedEvent {
	if len(l.blocked) == 0 {
		return nil
	}
	return slices.MinFunc(l.blocked, func(a, b *blockedEvent) int { return a.due.Compare(b.due) })
}

// retry sends a blocked event again, with its current body.
func (l *lane) retry(ctx context.Context, b *blockedEvent) error {
	entries, err := l.deps.Stream.Reread(ctx, b.page, l.hook.Settings.Types)
	if err != nil {
		b.due = time.Now().Add(retryPolicy.Delay(b.failures))
		return err
	}
	if err := l.attempt(ctx, b, entries); err != nil || b.err != nil {
		return err
	}
	l.advance(b.page.Read...)
	l.blocked = slices.DeleteFunc(l.blocked, func(other *blockedEvent) bool { return other == b })
	l.reader.SetPaused(b.slot, false)
	return nil
}

// attempt sends one event, followed by a reference if it is oversized, and stores the outcome in b. It fails only if the lane must stop.
func (l *lane) attempt(ctx context.Context, b *blockedEvent, entries []chat.Entry) error {
	began, othersAccepted := mono.Now(), b.failures > 0 && l.acceptedSince(b.since)
	req := newRequest(l.deps.Cluster, &l.hook, entries, false)
	if b.err = l.send(ctx, req); b.err == nil || mustStop(ctx, b.err) {
		return b.err
	}
	if b.failures++; b.failures == 1 {
		b.since = time.Now()
	}
	status, _ := endpoint.StatusOf(b.err)
	if (endpoint.Attempt{Status: status, Bytes: len(req.body), Failures: b.failures, OthersAccepted: othersAccepted}).Oversized() {
		err := l.send(ctx, newRequest(l.deps.Cluster, &l.hook, entries, true))
		if err == nil {
			l.metrics.references.WithLabelValues(l.hook.Name).Inc()
			l.deps.Logger.Warn("a cluster webhook sent a reference instead of a large event; raise the receiver's size limit",
				"webhook", l.hook.Name, "event", b.name, "bytes", len(req.body), "err", b.err)
			b.err = nil
		}
		if err == nil || mustStop(ctx, err) {
			return err
		}
	}
	if b.failures == endpoint.PersistentFailures {
		l.deps.Logger.Warn("an event of a cluster webhook keeps failing; repair the receiver, or run chatnode cluster webhook resume --skip-event",
			"webhook", l.hook.Name, "event", b.name, "bytes", len(req.body), "err", b.err)
	}
	delay := retryPolicy.Delay(b.failures)
	if othersAccepted { // events that time out must leave half of the lane's time to the others
		delay = max(delay, 2*time.Duration(len(l.blocked))*mono.Since(began))
	}
	b.due = time.Now().Add(delay)
	return nil
}

// SkipEvent restarts the lanes of a webhook like [Manager.Resume], and never sends the named event. That must be the next event of its
// slot, so a repeated or outdated request cannot skip anything else.
func (m Manager) SkipEvent(ctx context.Context, name, event string) error {
	conv, number, _ := strings.Cut(event, "/")
	if _, err := strconv.ParseUint(number, 10, 64); err != nil || !chat.ValidConvID(chat.ConvID(conv)) {
		return invalid("the event to skip must be a conversation ID and a sequence number, such as order-17/42; chatnode cluster webhook list shows it")
	}
	all, err := m.all(ctx)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(all, func(w webhook.Webhook) bool { return w.Name == name })
	if at < 0 {
		return chat.E(op, chat.NotFound, "there is no cluster webhook with this name", nil)
	}
	slot := shard.SlotOf(conv)
	r, err := m.Stream.Open(changestream.Cursor{Cluster: m.Router.Map().Cluster, First: slot, Offsets: all[at].Offsets[slot : slot+1]})
	if err != nil {
		return err
	}
	defer r.Close()
	page := changestream.Page{More: true}
	for err == nil && page.More && len(page.Entries) == 0 {
		page, err = r.Read(ctx, changestream.Options{Types: all[at].Settings.Types, Limit: 1})
	}
	switch {
	case chat.CodeOf(err) == chat.Expired:
		return chat.E(op, chat.Expired, errExpired.Error(), nil)
	case err != nil:
		return err
	case page.Partial:
		return chat.E(op, chat.Unavailable, "nothing was skipped, because part of the cluster is unavailable; try again later", nil)
	case len(page.Entries) == 0 || eventName(&page.Entries[0]) != event:
		return chat.E(op, chat.Conflict, fmt.Sprintf("nothing was skipped, because the event %s does not block this webhook; "+
			"chatnode cluster webhook list shows the events that do", event), nil)
	}
	c := webhook.Resume{Name: name, SkipTo: make([]changes.Offset, shard.Slots)} // offsets only rise, so the zeros change nothing
	c.SkipTo[slot] = r.Cursor().Offsets[0]
	_, err = propose(ctx, m.Router, name, c)
	return err
}
