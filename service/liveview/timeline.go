package liveview

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/wire"
)

// receiveBytesMax is the size of the entries after which an event is complete, so that a client that has fallen behind gets events of bounded size.
const receiveBytesMax = 256 << 10

// timeline is the view of a conversation's main timeline, or of one thread.
type timeline struct {
	Target
	s       *Service
	who     auth.Principal
	cursors cursors
	wake    func()
	stream  *subscription.Stream
	room    *room

	root     chat.Seq    // the thread's first message
	access   rows.Access // what the viewer may see, as of the last reset
	first    chat.Seq    // the client has been told that nothing exists before this entry
	position chat.Seq    // the latest entry that the stream has delivered

	stale     map[chat.Seq]*staleMessage
	refreshAt time.Time // when the stale messages are read; zero if that is not planned
	typing    typists
	names     names
	ticked    bool // since the last call of Next, so the periodic checks are due
}

func (t *timeline) reader() chat.UserID { return queries.ReaderOf(&t.who) }

// Next implements [View].
func (t *timeline) Next(ctx context.Context) (e Event, ended bool) {
	defer contain.Recover(t.s.log(), contain.LiveView, func(error) { e, ended = Event{}, true })
	if err := t.advance(ctx, &e); err != nil {
		return Event{Reset: isGone(err)}, true // e may be incomplete
	}
	if !e.Empty() {
		e.Cursor = t.cursor()
	}
	return e, false
}

// advance adds to an event what has happened since the last one.
func (t *timeline) advance(ctx context.Context, e *Event) error {
	resets, err := t.receive(e)
	if err != nil {
		return err
	}
	ticked := t.ticked
	t.ticked = false
	outdated := ticked && t.cursors.resetDue()
	if resets || outdated || len(t.stale) > staleMax {
		return t.restart(ctx, e)
	}
	if ticked {
		t.names.recheck(ctx, e)
		if err := t.expire(e); err != nil {
			return err
		}
	}
	if typists := t.typing.report(e); len(typists) > 0 {
		t.names.add(ctx, e, typists, nameAgeInUpdate)
	}
	return t.refresh(ctx, e)
}

// receive takes the events of the stream.
func (t *timeline) receive(e *Event) (resets bool, err error) {
	for received := 0; received < receiveBytesMax; {
		next, ok := t.stream.Next()
		if !ok {
			return resets, nil
		}
		n, err := t.take(&next, e)
		if err != nil {
			return false, err
		}
		if n != nil {
			received += n.bytes
			resets = resets || n.resets || slices.ContainsFunc(n.changes, t.hidesRecount)
		}
	}
	t.wake() // the stream has more
	return resets, nil
}

// take adds an event of the stream to e. If it has entries, take returns their meaning.
func (t *timeline) take(from *subscription.Event, e *Event) (*news, error) {
	switch from.Type {
	case wire.Entries:
		n := t.room.newsOf(from)
		t.takeNews(n, e)
		return n, nil
	case wire.MarksType:
		for _, m := range from.Marks {
			e.Put = append(e.Put, renderReceipt(m))
		}
	case wire.Typing:
		t.typing.start(from.User)
	}
	return nil, from.Err
}

func (t *timeline) takeNews(n *news, e *Event) {
	t.position = max(t.position, n.head)
	before := len(e.Put)
	for i := range n.arrivals {
		a := &n.arrivals[i]
		t.typing.stop(a.sender)
		if t.includes(a.thread, a.threadOnly) {
			e.Put = append(e.Put, a.item)
		}
	}
	if len(e.Put) > before {
		t.names.send(e, n.people)
	}
	for _, c := range n.changes {
		t.markStale(c)
	}
	if t.Thread == 0 {
		e.Drop = append(e.Drop, n.departed...)
	}
}

// includes reports whether a message belongs to the view, given the first message of its thread.
func (t *timeline) includes(thread chat.Seq, threadOnly bool) bool {
	if t.Thread == 0 {
		return !threadOnly
	}
	return thread == t.root
}

// cursor returns the cursor of an event that has everything except the stale messages.
func (t *timeline) cursor() string {
	sent := t.position
	for _, m := range t.stale {
		sent = min(sent, m.from-1)
	}
	return t.cursors.issue(uint64(t.first), strconv.FormatUint(uint64(sent), 10))
}

// expire raises the floor above the messages that retention has removed.
func (t *timeline) expire(e *Event) error {
	if t.room.retentionMS == 0 {
		return nil
	}
	first, err := t.room.firstKept()
	if err != nil || first <= t.first {
		return err
	}
	t.first, e.Floor = first, uint64(first)
	return nil
}

// Tick implements [View].
func (t *timeline) Tick(now time.Time) {
	t.stream.Tick(now)
	t.typing.expire(now)
	t.ticked = true
}

// Close implements [View].
func (t *timeline) Close(left bool) {
	if t.stream != nil { // nil only after a panic
		t.stream.Close(left)
	}
	t.room.leave()
}
