package liveview

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/queries"
)

// receiveBytesMax is the size of the frames after which an event is complete, so that a client that has fallen behind gets events of bounded size.
const receiveBytesMax = 256 << 10

// timeline is the view of a conversation's main timeline, or of one thread.
type timeline struct {
	Target
	s       *Service
	who     auth.Principal
	cursors cursors
	wake    func()
	session Session
	room    *room

	root     chat.Seq    // the thread's first message
	access   rows.Access // what the viewer may see, as of the last reset
	first    chat.Seq    // the client has been told that nothing exists before this entry
	position chat.Seq    // the latest entry that the session has delivered

	stale     map[chat.Seq]*staleMessage
	refreshAt time.Time // when the stale messages are read; zero if that is not planned
	typing    typists
	names     names
	ticked    bool // since the last call of Next, so the periodic checks are due
}

func (t *timeline) reader() chat.UserID { return queries.ReaderOf(&t.who) }

// Next implements [View].
func (t *timeline) Next(ctx context.Context) (e Event, ended bool) {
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

// receive takes the frames of the session.
func (t *timeline) receive(e *Event) (resets bool, err error) {
	for received := 0; received < receiveBytesMax; {
		n, err := t.nextNews()
		if n == nil {
			return resets, err
		}
		received += len(n.text)
		if err := t.take(n, e); err != nil {
			return false, err
		}
		resets = resets || n.resets || slices.ContainsFunc(n.changes, t.hidesRecount)
	}
	t.wake() // the session has more
	return resets, nil
}

// nextNews returns the meaning of the session's next frame, or nil if there is none.
func (t *timeline) nextNews() (n *news, err error) {
	if ended := t.session.UseFrame(func(text []byte) { n, err = t.room.newsOf(text) }); ended {
		return nil, chat.E("live", chat.Unavailable, "the session has ended", nil)
	}
	return n, err
}

func errRemoved() error {
	return chat.E("live", chat.NotFound, "the conversation does not exist, or you are not a member of it", nil)
}

func (t *timeline) take(n *news, e *Event) error {
	if n.err != nil {
		return n.err
	}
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
		e.Put, e.Drop = append(e.Put, n.receipts...), append(e.Drop, n.departed...)
	}
	t.typing.start(n.typists)
	return nil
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
	t.session.Heard(mono.Of(now))
	t.session.Tick(now)
	t.typing.expire(now)
	t.ticked = true
}

// Close implements [View].
func (t *timeline) Close(left bool) {
	closeSession(t.session, left)
	t.room.leave()
}
