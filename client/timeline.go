package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	timelinePage    = 50   // entries per history request
	timelineKeptMin = 1000 // messages that a timeline keeps before new messages displace the oldest ones
)

// Timeline is a live list of a conversation's messages, with edits, deletions and reactions applied. It omits thread-only replies,
// expired messages and entries that are not messages. A Timeline is safe for concurrent use, so the parts of a user interface can share one:
//
//	for {
//		state := timeline.Snapshot()
//		render(state.Messages)
//		if state.Err != nil {
//			return state.Err
//		}
//		<-state.Changed
//	}
//
// See docs/guides/timeline.md.
type Timeline struct {
	c     *Client
	conv  chat.ConvID
	self  chat.UserID
	stop  context.CancelFunc
	done  chan struct{} // closed when the timeline has ended
	older chan struct{} // has an element while LoadOlder runs

	mu        sync.Mutex // guards the fields below
	messages  []TimelineMessage
	low       chat.Seq // the first sequence number that messages covers
	hasOlder  bool
	kept      int               // the current limit on len(messages)
	reloads   int               // counts the times that the messages were replaced
	loading   bool              // LoadOlder is waiting for a page
	arrived   []chat.Entry      // the entries that arrived meanwhile, which that page may not reflect
	uncounted map[chat.Seq]bool // thread-only replies that were already deleted when they arrived
	retention retention
	expiry    *time.Timer // updates the timeline when its oldest message expires; nil if none does
	err       error
	changed   chan struct{}
}

// retention is a conversation's retention period as of an entry. 0 keeps messages permanently.
type retention struct {
	periodMS int64
	asOf     chat.Seq
}

// TimelineMessage is a message in its current state.
type TimelineMessage struct {
	chat.Content            // the current text and custom data
	Entry        chat.Entry // the message as it was received; it has no body if the message was deleted
	Note         chat.Note  // the message's reactions, reply count and link preview

	asOf   chat.Seq // the latest entry that Note reflects
	thread chat.Seq // the message whose reply count includes this message; 0 if there is none
}

// TimelineState is a snapshot of a [Timeline]. It never changes.
type TimelineState struct {
	Messages []TimelineMessage // oldest first
	HasOlder bool              // [Timeline.LoadOlder] may find more messages
	Err      error             // why the timeline ended, as in [Subscription.Next]; nil while it is live
	Changed  <-chan struct{}   // closed when a newer snapshot is available; nil if the timeline has ended
}

// Timeline loads the latest messages of a conversation, and keeps them up to date until the timeline or the client is closed. ctx
// applies only to the first load. The timeline uses the client's one subscription to that conversation.
func (c *Client) Timeline(ctx context.Context, conv chat.ConvID) (*Timeline, error) {
	t := &Timeline{
		c: c, conv: conv, self: c.Welcome().User, done: make(chan struct{}), older: make(chan struct{}, 1), changed: make(chan struct{}),
	}
	sub, err := t.reload(ctx)
	if err != nil {
		t.update(func() { t.err = err }) // stops the timer
		return nil, err
	}
	ctx, t.stop = context.WithCancel(context.WithoutCancel(ctx))
	err = c.background(func(open context.Context) {
		defer close(t.done)
		defer t.stop()
		defer context.AfterFunc(open, t.stop)()
		err := t.follow(ctx, sub)
		t.update(func() { t.err = err })
	})
	if err != nil {
		t.stop()
		sub.Close()
		t.update(func() { t.err = err })
		return nil, err
	}
	return t, nil
}

// Snapshot returns the current state of the timeline.
func (t *Timeline) Snapshot() TimelineState {
	t.mu.Lock()
	defer t.mu.Unlock()
	state := TimelineState{Messages: slices.Clone(t.messages), HasOlder: t.hasOlder, Err: t.err}
	if t.err == nil {
		state.Changed = t.changed
	}
	return state
}

// Close ends the timeline and its subscription.
func (t *Timeline) Close() {
	t.stop()
	<-t.done
}

// LoadOlder adds a page of earlier messages to the timeline. It does nothing if there are none.
func (t *Timeline) LoadOlder(ctx context.Context) error {
	select {
	case t.older <- struct{}{}:
		defer func() { <-t.older }()
	case <-ctx.Done():
		return contextError(ctx, "timeline")
	}
	t.mu.Lock()
	low, reloads, hasOlder := t.low, t.reloads, t.hasOlder
	t.loading = hasOlder
	t.mu.Unlock()
	if !hasOlder {
		return nil
	}
	page, err := t.read(ctx, Query{Page: wire.Before, At: low})
	t.update(func() {
		arrived := t.arrived
		t.loading, t.arrived = false, nil
		if err != nil || reloads != t.reloads {
			return
		}
		t.messages, t.low, t.hasOlder = append(page.messages, t.messages...), page.low, page.hasOlder
		t.kept = max(t.kept, len(t.messages)+timelinePage)
		for i := range arrived {
			t.annotate(&arrived[i])
		}
	})
	return err
}

// update runs a function that changes the timeline, and then notifies the observers.
func (t *Timeline) update(change func()) {
	nowMS := t.c.nowMS()
	t.mu.Lock()
	defer t.mu.Unlock()
	change()
	t.expire(nowMS)
	close(t.changed)
	t.changed = make(chan struct{})
}

// expire removes the expired messages, and plans the next removal unless the timeline has ended. Retention adds no entry to the log.
func (t *Timeline) expire(nowMS int64) {
	if t.expiry != nil {
		t.expiry.Stop()
		t.expiry = nil
	}
	if t.retention.periodMS == 0 {
		return
	}
	remainingMS := func(m *TimelineMessage) int64 { return m.Entry.TimeMS + t.retention.periodMS - nowMS }
	expired := 0
	for expired < len(t.messages) && remainingMS(&t.messages[expired]) <= 0 {
		expired++
	}
	if expired > 0 {
		t.messages, t.hasOlder = slices.Delete(t.messages, 0, expired), false
	}
	if len(t.messages) > 0 && t.err == nil {
		t.expiry = time.AfterFunc(time.Duration(remainingMS(&t.messages[0]))*time.Millisecond, func() { t.update(func() {}) })
	}
}

// reload replaces the messages with the latest page, and subscribes to the entries after it.
func (t *Timeline) reload(ctx context.Context) (*Subscription, error) {
	page, err := t.read(ctx, Query{})
	if err != nil {
		return nil, err
	}
	info, err := t.c.Info(ctx, t.conv)
	if err != nil {
		return nil, err
	}
	t.update(func() {
		t.retention = retention{info.RetentionMS, info.Head}
		t.messages, t.low, t.hasOlder, t.kept = page.messages, page.low, page.hasOlder, timelineKeptMin
		t.uncounted = make(map[chat.Seq]bool)
		t.reloads++
	})
	return t.c.Subscribe(t.conv, page.head+1)
}

// follow applies new entries until the subscription ends. After a restore from backup, it starts over.
func (t *Timeline) follow(ctx context.Context, sub *Subscription) error {
	for {
		e, err := sub.Next(ctx)
		if err == nil {
			t.update(func() { t.apply(&e) })
			continue
		}
		sub.Close()
		if _, restored := errors.AsType[*RewoundError](err); !restored {
			return err
		}
		if sub, err = t.reload(ctx); err != nil {
			return err
		}
	}
}

func (t *Timeline) apply(e *chat.Entry) {
	if t.loading {
		t.arrived = append(t.arrived, *e)
	}
	t.annotate(e)
	if ch, _ := ChangesOf(e); ch.RetentionMS != nil && e.Seq > t.retention.asOf {
		t.retention = retention{*ch.RetentionMS, e.Seq}
	}
	switch {
	case e.Type != chat.Message:
	case !e.ThreadOnly:
		t.messages = append(t.messages, newTimelineMessage(e, &chat.Note{Seq: e.Seq}, e.Seq))
	case e.Erased():
		t.uncounted[e.Seq] = true
	}
	if excess := len(t.messages) - t.kept; excess > 0 && !t.loading {
		t.messages = slices.Delete(t.messages, 0, excess)
		t.low, t.hasOlder = t.messages[0].Entry.Seq, true
	}
}

// annotate applies an entry to the messages that it changes, unless they already reflect it.
func (t *Timeline) annotate(e *chat.Entry) {
	subject := e.Target
	switch {
	case e.Type == chat.Message && e.Erased(): // its thread is unknown, and its deletion follows
		return
	case e.Type == chat.Message:
		subject = e.Thread()
	case e.Type == chat.Redact:
		if root := t.outdated(t.threadOfDeleted(e), e); root != nil && root.Note.Replies > 0 {
			root.Note.Replies--
		}
	}
	m := t.outdated(subject, e)
	if m == nil {
		return
	}
	m.Note.Apply(e, t.self)
	m.Content = m.Entry.Content(&m.Note)
	if m.Deleted {
		m.Entry = m.Entry.WithoutBody()
	}
}

// threadOfDeleted returns the first message of the thread whose reply count the deletion e lowers, or 0.
func (t *Timeline) threadOfDeleted(e *chat.Entry) chat.Seq {
	if m := t.find(e.Target); m != nil {
		return m.thread
	}
	if t.uncounted[e.Target] {
		delete(t.uncounted, e.Target)
		return 0
	}
	title := e.Body.Title
	if e.Opened != nil {
		title = e.Opened.Stored.Title
	}
	var s chat.Structure
	_ = json.Unmarshal([]byte(title), &s) // only the deletion of a thread-only reply has metadata
	return s.Thread
}

func (t *Timeline) find(seq chat.Seq) *TimelineMessage {
	i, ok := slices.BinarySearchFunc(t.messages, seq, func(m TimelineMessage, seq chat.Seq) int { return cmp.Compare(m.Entry.Seq, seq) })
	if !ok {
		return nil
	}
	return &t.messages[i]
}

// outdated returns the message seq if it is loaded and does not reflect the entry e yet. The caller must apply e to it.
func (t *Timeline) outdated(seq chat.Seq, e *chat.Entry) *TimelineMessage {
	m := t.find(seq)
	if m == nil || m.asOf >= e.Seq {
		return nil
	}
	m.asOf = e.Seq
	return m
}

// timelineRange is a range of a conversation's history, as of the entry head.
type timelineRange struct {
	messages  []TimelineMessage
	low, head chat.Seq
	hasOlder  bool
}

// read reads pages backward from the position in q, until it finds a message or the beginning of the history.
func (t *Timeline) read(ctx context.Context, q Query) (r timelineRange, err error) {
	q.Conv, q.Timeline, q.Limit = t.conv, true, timelinePage
	for r.hasOlder = true; r.hasOlder && len(r.messages) == 0; q.Page, q.At = wire.Before, r.low {
		page, err := t.c.History(ctx, q)
		if err != nil {
			return r, err
		}
		if r.low = page.From; r.low == 0 && len(page.Entries) > 0 {
			r.low = page.Entries[0].Seq
		}
		r.head, r.hasOlder = cmp.Or(r.head, page.Head), page.More && r.low > 1 && r.low != q.At
		if r.messages, err = t.messagesOf(ctx, &page); err != nil {
			return r, err
		}
	}
	return r, nil
}

func (t *Timeline) messagesOf(ctx context.Context, page *Page) (messages []TimelineMessage, err error) {
	for _, e := range page.Entries {
		if e.Type != chat.Message {
			continue
		}
		note := chat.Note{Seq: e.Seq}
		if i := slices.IndexFunc(page.Notes, func(n chat.Note) bool { return n.Seq == e.Seq }); i >= 0 {
			note = page.Notes[i]
		}
		if note.Edit != 0 && note.Text == "" { // the edit did not fit into the page
			edits, err := t.c.History(ctx, Query{Conv: t.conv, Page: wire.After, At: note.Edit - 1, Limit: 1})
			if err != nil {
				return nil, err
			}
			if len(edits.Entries) == 1 && edits.Entries[0].Seq == note.Edit {
				note.Apply(&edits.Entries[0], t.self)
			}
		}
		messages = append(messages, newTimelineMessage(&e, &note, page.Head))
	}
	return messages, nil
}

func newTimelineMessage(e *chat.Entry, note *chat.Note, asOf chat.Seq) TimelineMessage {
	m := TimelineMessage{Content: e.Content(note), Entry: *e, Note: *note, asOf: asOf}
	if !m.Deleted {
		m.thread = e.Thread()
	}
	return m
}
