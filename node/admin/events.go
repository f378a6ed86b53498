package admin

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/service/account"
)

// EventsMax is the number of recent log records that a node keeps in memory for the admin console.
const EventsMax = 1000

// Event is a record of a node's log at level info or higher.
type Event struct {
	Node  string     `json:"node"`
	N     uint64     `json:"n"` // sequence number since the node started
	Time  int64      `json:"time"`
	Level string     `json:"level"`
	Text  string     `json:"text"`
	By    string     `json:"by,omitempty"` // the operator who requested the action
	Facts [][]string `json:"facts"`        // log attributes as name-value pairs

	Request string `json:"request_id,omitempty"` // ID of the operator's request, as in the audit log
}

// Events is a log handler that keeps recent records in memory, including info records that the configured log level
// suppresses.
type Events struct {
	log    slog.Handler
	prefix []slog.Attr
	kept   *eventRing
	clock  *clustertime.Clock
}

type eventRing struct {
	mu    sync.Mutex // guards the fields below
	count uint64
	ring  []Event
}

// RememberEvents returns an [Events] handler that forwards records to log.
func RememberEvents(log slog.Handler, clock *clustertime.Clock) *Events {
	return &Events{log: log, kept: &eventRing{}, clock: clock}
}

// Enabled implements [slog.Handler].
func (e *Events) Enabled(ctx context.Context, l slog.Level) bool {
	return l >= slog.LevelInfo || e.log.Enabled(ctx, l)
}

// Handle implements [slog.Handler].
func (e *Events) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelInfo && r.Message != auditLine && r.Message != account.HistoryLine { // sign-ins would displace the cluster's events
		e.kept.add(e.event(r))
	}
	if !e.log.Enabled(ctx, r.Level) {
		return nil
	}
	return e.log.Handle(ctx, r)
}

// WithAttrs implements [slog.Handler].
func (e *Events) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &Events{log: e.log.WithAttrs(attrs), prefix: slices.Concat(e.prefix, attrs), kept: e.kept, clock: e.clock}
}

// WithGroup implements [slog.Handler]. The stored events ignore attribute groups.
func (e *Events) WithGroup(name string) slog.Handler {
	return &Events{log: e.log.WithGroup(name), prefix: e.prefix, kept: e.kept, clock: e.clock}
}

// Log attribute keys for the operator and the request that caused an action.
const (
	byKey      = "by"
	requestKey = "by_request"
)

func (e *Events) event(r slog.Record) Event {
	out := Event{Time: e.clock.At(r.Time).UnixMilli(), Level: r.Level.String(), Text: r.Message, Facts: [][]string{}}
	add := func(a slog.Attr) bool {
		switch a.Key {
		case byKey:
			out.By = a.Value.String()
		case requestKey:
			out.Request = a.Value.String()
		default:
			out.Facts = append(out.Facts, []string{a.Key, a.Value.String()})
		}
		return true
	}
	for _, a := range e.prefix {
		add(a)
	}
	r.Attrs(add)
	return out
}

func (r *eventRing) add(e Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count++
	e.N = r.count
	if len(r.ring) < EventsMax {
		r.ring = append(r.ring, e)
		return
	}
	r.ring[(r.count-1)%EventsMax] = e
}

// Since returns the events after the given time, oldest first.
func (e *Events) Since(after time.Time) []Event {
	k := e.kept
	k.mu.Lock()
	defer k.mu.Unlock()
	out := []Event{}
	for i := range k.ring {
		if ev := k.ring[(k.count+uint64(i))%uint64(len(k.ring))]; ev.Time > after.UnixMilli() {
			out = append(out, ev)
		}
	}
	return out
}
