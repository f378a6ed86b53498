package client

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Subscription delivers the entries of one conversation in order.
//
// The entries of one subscription are dense but for what its user may not read:
// a jump is taken only where the node, asked again from the missing entry,
// starts later.
type Subscription struct {
	c       *Client
	conv    chat.ConvID
	live    bool
	handler func([]chat.Entry)
	skipped func(from, to chat.Seq)
	opener  *opener // nil unless the conversation is private

	// Under the client's lock.
	next     chat.Seq // the next to be delivered; 0 while only the future was asked for
	seen     position // when the entry before it was there
	doubts   int      // restores after which it has yet to be compared
	started  bool     // an entry came since the node's answer to the last opening
	state    subState
	ref      uint64 // of the opening that counts
	head     chat.Seq
	queue    []chat.Entry  // delivered by Next
	bytes    int           // of its texts
	paused   bool          // the queue was full: closed at the node until it is half empty
	err      error         // why it ended
	tries    int           // refusals "for now" in a row
	behind   int           // of which said that the conversation does not reach so far
	changed  chan struct{} // capacity 1: queue or err changed, for who reads
	answered chan struct{} // capacity 1: taken by the node or ended, for who waits for that
}

type subState uint8

const (
	subClosed  subState = iota // nothing at the node
	subOpening                 // asked, entries are of an older opening
	subOpen
	subEnded
)

// behindMax bounds the openings in a row that are refused as behind: what this client
// has seen may never come again. Other refusals "for now" end with an outage.
const behindMax = 20

// Subscribe delivers conv from the seq given, 0 for only what is appended from
// now on. Entries are read with [Subscription.Next] or [Subscription.All].
func (c *Client) Subscribe(conv chat.ConvID, from chat.Seq) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from})
}

// SubscribeFunc is Subscribe with a handler, which is called with one or more
// entries at a time, see the package comment. The entries may be kept, the slice
// may not.
func (c *Client) SubscribeFunc(conv chat.ConvID, from chat.Seq, handler func([]chat.Entry)) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from, handler: handler})
}

// subscribe opens s, which says what is wanted.
func (c *Client) subscribe(s *Subscription) (*Subscription, error) {
	const op = "subscribe"
	if !chat.ValidConvID(s.conv) {
		return nil, fault(op, chat.Invalid, "missing or invalid conversation ID", nil)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.failed != nil:
		return nil, c.failed
	case c.subs[s.conv] != nil:
		return nil, fault(op, chat.Exists, "this client is already subscribed to the conversation: close that subscription first", nil)
	case len(c.subs) >= c.cfg.SubscriptionMax:
		return nil, fault(op, chat.Busy, fmt.Sprintf("too many subscriptions (limit: %d): close some, or raise Config.SubscriptionMax", c.cfg.SubscriptionMax), nil)
	}
	s.c, s.changed, s.answered = c, make(chan struct{}, 1), make(chan struct{}, 1)
	c.subs[s.conv] = s
	if c.opens(s.conv) {
		s.openPrivate()
	}
	if c.conn != nil {
		s.openLocked()
	}
	return s, nil
}

// openLocked asks the node for everything from s.next on.
func (s *Subscription) openLocked() {
	if s.state == subEnded || s.paused || s.doubts > 0 {
		return
	}
	k := &call{op: "subscribe", once: true, req: &wire.SubscribeRequest{Header: in(s.conv), From: s.next, Live: s.live}}
	k.done = func(r *wire.Reply, err error) { s.opened(k.ref, r, err) }
	s.state, s.started = subOpening, false
	s.c.startCall(k)
	s.ref = k.ref
}

// closeLocked notes that the connection is gone.
func (s *Subscription) closeLocked() {
	if s.state != subEnded {
		s.state = subClosed
		s.c.stats.Resubs++
	}
}

// opened takes the node's answer to an opening.
func (s *Subscription) opened(ref uint64, r *wire.Reply, err error) {
	c := s.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.ref != ref || s.state != subOpening {
		return // of an opening that does not count any more
	}
	switch {
	case chat.CodeOf(err) == chat.NotFound && s.next > 0 && c.failed == nil:
		s.readRestLocked(err)
		return
	case err != nil:
		s.refusedLocked(err)
		return
	}
	s.tries, s.behind = 0, 0
	s.state = subOpen
	s.head = max(s.head, r.Head)
	if s.next == 0 {
		s.next = max(r.From, r.Head+1)
	}
	if s.seen.timeMS == 0 {
		s.reachUnseen()
	}
	wake(s.answered)
}

// refusedLocked opens s again later, or ends it.
func (s *Subscription) refusedLocked(err error) {
	s.tries++
	if chat.CodeOf(err) == chat.Behind {
		s.behind++
	}
	if retryable(chat.CodeOf(err)) && s.behind < behindMax && s.c.failed == nil {
		s.state = subClosed
		s.reopenLater(retryAfter(err))
		return
	}
	s.endLocked(err)
}

// readRestLocked asks for what a user may still read who is no member any more: had s been
// open at his removal, the node would have delivered it. why is the end behind it.
func (s *Subscription) readRestLocked(why error) {
	k := &call{op: "subscribe", once: true, req: &wire.HistoryRequest{
		Header: in(s.conv), After: new(s.next - 1),
	}}
	k.done = func(r *wire.Reply, err error) { s.onRest(k.ref, why, r, err) }
	s.c.startCall(k)
	s.ref = k.ref
}

// onRest takes a page of it. When the queue is full, s is opened again, and refused
// again, once there is room.
func (s *Subscription) onRest(ref uint64, why error, r *wire.Reply, err error) {
	c := s.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.ref != ref || s.state != subOpening {
		return
	}
	if err != nil {
		s.refusedLocked(err)
		return
	}
	s.tries, s.behind, s.head = 0, 0, max(s.head, r.Head)
	fresh := r.Entries
	for len(fresh) > 0 && fresh[0].Seq < s.next {
		fresh = fresh[1:]
	}
	if s.handler == nil {
		s.keepLocked(fresh)
	} else if len(fresh) > 0 {
		s.reach(&fresh[len(fresh)-1])
		c.mu.Unlock()
		s.handler(fresh)
		c.mu.Lock()
	}
	switch {
	case s.ref != ref || s.state != subOpening:
	case r.More && len(fresh) > 0:
		s.readRestLocked(why)
	default:
		s.endLocked(why)
	}
}

// onEntries hands new entries to their subscription.
func (c *Client) onEntries(r *wire.Reply) {
	c.mu.Lock()
	s := c.subs[r.Conv]
	if s == nil || s.state != subOpen {
		c.mu.Unlock()
		return
	}
	s.head = max(s.head, r.Head)
	fresh, gap := s.freshLocked(r.Entries)
	handler := s.handler
	if handler == nil {
		s.keepLocked(fresh)
	} else if len(fresh) > 0 {
		s.reach(&fresh[len(fresh)-1])
	}
	if gap {
		c.stats.Gaps++
	}
	if gap && s.state == subOpen {
		c.stats.Resubs++
		s.openLocked()
	}
	c.mu.Unlock()
	if handler != nil && len(fresh) > 0 {
		handler(fresh)
	}
}

// freshLocked gives the entries that come next, without what was delivered
// before, up to the first that leaves one out. The first after an opening may
// be later than asked for: what is before it may not be read.
func (s *Subscription) freshLocked(entries []chat.Entry) (fresh []chat.Entry, gap bool) {
	for len(entries) > 0 && entries[0].Seq < s.next {
		s.c.stats.Duplicates++
		entries = entries[1:]
	}
	want := s.next
	for i := range entries {
		seq := entries[i].Seq
		if seq < want || seq > want && s.started {
			return entries[:i], true
		}
		s.started = true
		want = seq + 1
	}
	return entries, false
}

// reopenLater opens s again after a pause.
func (s *Subscription) reopenLater(pause time.Duration) {
	c := s.c
	pause = max(pause, jitter(c.cfg.BackoffMin, c.cfg.BackoffMax, s.tries))
	time.AfterFunc(pause, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.conn != nil && s.state == subClosed {
			s.openLocked()
		}
	})
}

// wake lets one of those go on who wait at c, which has capacity 1. Whoever goes on
// and leaves something for the next one wakes that one.
func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// onUnsubscribed ends a subscription that the node ended, as after a removal.
func (c *Client) onUnsubscribed(r *wire.Reply) {
	if r.Ref != 0 {
		c.answerCall(r)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.subs[r.Conv]
	if s == nil || s.state != subOpen {
		return
	}
	e := replyError("subscribe", r)
	if retryable(e.Code) {
		s.state = subClosed
		c.stats.Resubs++
		s.reopenLater(e.RetryAfter)
		return
	}
	s.endLocked(e)
}

// endLocked ends s with err; what is queued can still be read.
func (s *Subscription) endLocked(err error) {
	if s.state == subEnded {
		return
	}
	s.state, s.err = subEnded, err
	if s.c.subs[s.conv] == s {
		delete(s.c.subs, s.conv)
	}
	wake(s.changed)
	wake(s.answered)
}

// Next gives the next entry. It waits for one until ctx or the subscription
// ends; the error of an ended subscription says why: not_found after the user
// was removed, behind when the conversation does not reach so far any more,
// conflict with a [RewoundError] after a restore, canceled after Close.
func (s *Subscription) Next(ctx context.Context) (chat.Entry, error) {
	if s.opener == nil {
		return s.nextQueued(ctx)
	}
	entries, err := s.nextClear(ctx, 1)
	if err != nil {
		return chat.Entry{}, err
	}
	return entries[0], nil
}

func (s *Subscription) nextQueued(ctx context.Context) (chat.Entry, error) {
	for {
		s.c.mu.Lock()
		if len(s.queue) > 0 {
			e := s.popLocked()
			s.c.mu.Unlock()
			return e, nil
		}
		err := s.err
		s.c.mu.Unlock()
		if err != nil {
			wake(s.changed) // for another waiting reader
			return chat.Entry{}, err
		}
		select {
		case <-s.changed:
		case <-ctx.Done():
			return chat.Entry{}, contextError(ctx, "subscription")
		}
	}
}

// All ranges over the entries until ctx or the subscription ends; the last step
// carries the error.
func (s *Subscription) All(ctx context.Context) iter.Seq2[chat.Entry, error] {
	return func(yield func(chat.Entry, error) bool) {
		for {
			e, err := s.Next(ctx)
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Position is the seq that comes next and the newest head that the node told.
func (s *Subscription) Position() (next, head chat.Seq) {
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	return s.next, s.head
}

// Ready waits until the node has taken the subscription (or ended it).
func (s *Subscription) Ready(ctx context.Context) error {
	for {
		s.c.mu.Lock()
		taken, err := s.state == subOpen || s.paused, s.err
		s.c.mu.Unlock()
		if taken || err != nil {
			wake(s.answered)
			return err
		}
		select {
		case <-s.answered:
		case <-ctx.Done():
			return contextError(ctx, "subscribe")
		}
	}
}

// Err says why the subscription ended, nil while it lives.
func (s *Subscription) Err() error {
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	return s.err
}

// Close ends the subscription; the node is told.
func (s *Subscription) Close() {
	s.end(fault("subscription", chat.Canceled, "the subscription is closed", nil))
}

func (s *Subscription) end(why error) {
	c := s.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.state == subEnded {
		return
	}
	if c.conn != nil && c.failed == nil {
		c.startCall(&call{op: "unsubscribe", once: true, req: &wire.UnsubscribeRequest{Header: in(s.conv)}})
	}
	s.endLocked(why)
}
