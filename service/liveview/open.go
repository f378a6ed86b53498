package liveview

import (
	"context"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// openingEventsMax limits how many of a stream's events go into the first event of a view.
const openingEventsMax = 4

// OpenTimeline opens the view of a timeline or thread, and returns its first event. The context limits only this call. If a client with a
// cursor has lost access, the view is nil, and the event tells the client to discard its copy.
func (s *Service) OpenTimeline(ctx context.Context, req Request, target Target) (View, Event, error) {
	thread := strconv.FormatUint(uint64(target.Thread), 10)
	t := &timeline{
		Target: target, s: s, who: req.Who, wake: req.Wake,
		cursors: cursorsFor(s.deps.Backend.Clock(), router.ClusterOf(s.deps.Backend), string(req.Who.User), string(target.Conv), thread),
	}
	t.names = s.namesFor(&t.who)
	var e Event
	err := t.open(ctx, req.Cursor, &e)
	if err == nil {
		e.Cursor = t.cursor()
		return t, e, nil
	}
	t.Close(true)
	if req.Cursor != "" && isGone(err) {
		return nil, Event{Reset: true}, nil
	}
	return nil, Event{}, err
}

// isGone reports whether an error means that the conversation or the thread no longer exists, at least for this viewer.
func isGone(err error) bool {
	code := chat.CodeOf(err)
	return code == chat.NotFound || code == chat.Invalid
}

func (t *timeline) open(ctx context.Context, cursor string, e *Event) (err error) {
	defer contain.Recover(t.s.log(), contain.LiveView, func(failure error) { err = failure })
	ctx, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	// The subscription comes first, so that the reads cover everything before its first entry.
	opening, err := t.subscribe(ctx)
	if err != nil {
		return err
	}
	if err := t.enterRoom(ctx); err != nil {
		return err
	}
	if t.Thread != 0 {
		thread, err := router.Ask(ctx, t.s.deps.Backend, reads.ThreadQuery{Conv: t.Conv, User: t.reader(), Seq: t.Thread})
		if err != nil {
			return err
		}
		t.root = thread.Root
	}
	resumed, err := t.resume(ctx, cursor, t.position, e)
	if err == nil && !resumed {
		err = t.reset(ctx, e)
	}
	if err != nil {
		return err
	}
	t.typing.changed = t.Thread == 0 // a resuming client may still show someone who has stopped typing
	t.typing.report(e)
	for i := range opening { // the reads above have seen their entries, so they need no further reset
		if _, err := t.take(&opening[i], e); err != nil {
			return err
		}
	}
	return nil
}

// subscribe starts the stream, sets the position to where it begins, and returns the events that it has at once, such as read receipts.
func (t *timeline) subscribe(ctx context.Context) (opening []subscription.Event, err error) {
	answered := wake.New()
	t.stream = t.s.deps.Subscriptions.Attend(t.who, t.Conv, t.Thread == 0, func() {
		answered.Notify()
		t.wake()
	})
	subscribed, err := t.stream.Await(ctx, answered)
	if err != nil {
		return nil, err
	}
	t.position = subscribed.Head
	for len(opening) < openingEventsMax {
		next, ok := t.stream.Next()
		if !ok {
			break
		}
		opening = append(opening, next)
	}
	return opening, nil
}

// enterRoom moves the viewer to the room with the conversation's current retention period.
func (t *timeline) enterRoom(ctx context.Context) error {
	info, err := router.Ask(ctx, t.s.deps.Backend, reads.InfoQuery{Conv: t.Conv, User: t.reader()})
	if err != nil {
		return err
	}
	previous := t.room
	t.room = t.s.enter(roomKey{t.Conv, info.RetentionMS})
	previous.leave()
	return nil
}

// restart replaces an event with a reset.
func (t *timeline) restart(ctx context.Context, e *Event) error {
	ctx, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	if err := t.enterRoom(ctx); err != nil {
		return err
	}
	if err := t.reset(ctx, e); err != nil {
		return err
	}
	return t.addReceipts(ctx, e)
}

// addReceipts adds the read receipts, which the stream sends only when they change.
func (t *timeline) addReceipts(ctx context.Context, e *Event) error {
	if t.Thread != 0 {
		return nil
	}
	marks, err := router.Ask(ctx, t.s.deps.Backend, reads.MarksQuery{Conv: t.Conv, User: t.reader()})
	if err != nil && wire.FaultOf(chat.CodeOf(err)).Retry { // other errors mean that the conversation has no receipts for this viewer
		return err
	}
	for _, m := range marks {
		if m.User != t.who.User && max(m.Read, m.Delivered) > 0 {
			e.Put = append(e.Put, renderReceipt(wire.MemberMark(m)))
		}
	}
	return nil
}

// reset makes e the event that replaces the client's copy with the latest page.
func (t *timeline) reset(ctx context.Context, e *Event) (err error) {
	t.first = 0
	if t.room.retentionMS > 0 {
		if t.first, err = t.room.firstKept(); err != nil {
			return err
		}
	}
	p, err := t.s.readPage(ctx, t.query(t.reader(), reads.Latest, 0, pagePosts))
	if err != nil {
		return err
	}
	if err := t.setAccess(&p.Page); err != nil {
		return err
	}
	*e = Event{Reset: true, Floor: p.floor()}
	t.cursors.noteReset()
	t.stale, t.names.sent = nil, nil
	users := addPosts(e, p.posts, t.room.retentionMS)
	t.names.add(ctx, e, users, nameAgeInRequest)
	return nil
}

func (t *timeline) setAccess(p *reads.Page) error {
	if !p.Grows() {
		return subscription.ErrRemoved
	}
	t.access = rows.Access{Intervals: p.Visible}
	return nil
}
