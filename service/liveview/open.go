package liveview

import (
	"context"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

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

func (t *timeline) open(ctx context.Context, cursor string, e *Event) error {
	ctx, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	// The subscription comes first, so that the reads cover everything before its first entry.
	frame, err := t.subscribe(ctx)
	if err != nil {
		return err
	}
	if err := t.enterRoom(ctx); err != nil {
		return err
	}
	opening, err := t.room.newsOf([]byte(frame))
	if err != nil {
		return err
	}
	if opening.err != nil {
		return opening.err
	}
	if t.Thread != 0 {
		thread, err := router.Ask(ctx, t.s.deps.Backend, reads.ThreadQuery{Conv: t.Conv, User: t.reader(), Seq: t.Thread})
		if err != nil {
			return err
		}
		t.root = thread.Root
	}
	resumed, err := t.resume(ctx, cursor, opening.start, e)
	if err == nil && !resumed {
		err = t.reset(ctx, e)
	}
	if err != nil {
		return err
	}
	t.typing.changed = t.Thread == 0 // a resuming client may still show someone who has stopped typing
	t.typing.report(e)
	return t.take(opening, e) // the reads above have seen its entries, so it needs no further reset
}

// subscribe starts the session, and returns its first frame.
func (t *timeline) subscribe(ctx context.Context) (string, error) {
	answered := wake.New()
	notify := func() {
		answered.Notify()
		t.wake()
	}
	req := &wire.SubscribeRequest{Header: wire.Header{Ref: 1, Conv: t.Conv}, Receipts: t.Thread == 0}
	t.session = t.s.deps.Attend(context.Background(), notify, t.who, req)
	for {
		if frame, _ := t.session.NextText(); frame != "" {
			return frame, nil
		}
		select {
		case <-answered:
		case <-ctx.Done():
			return "", chat.E("live", chat.Timeout, "the request timed out; try again", ctx.Err())
		}
	}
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

// addReceipts adds the read receipts, which the session sends only when they change.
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
		return errRemoved()
	}
	t.access = rows.Access{Intervals: p.Visible}
	return nil
}
