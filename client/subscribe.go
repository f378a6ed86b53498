package client

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// Subscription delivers the entries of one conversation in order, and resumes automatically after a reconnect.
//
// The sequence numbers have no gaps, except for entries that the user may not read and entries that a live
// subscription skips. If the client sees a gap, it resubscribes from the missing entry, and accepts the gap only if
// the server skips the same entry again.
type Subscription struct {
	c        *Client
	conv     chat.ConvID
	live     bool
	handler  func([]chat.Entry)
	skipped  func(from, to chat.Seq)
	receipts func([]wire.MemberMark) // nil if they are not requested
	opener   *opener                 // nil unless the conversation is private

	// Guarded by Client.mu.
	next     chat.Seq // the next entry to deliver; 0 until the server reports where "now" starts
	seen     position // time of the entry before next, for comparison after a restore
	doubts   int      // number of restores for which the history comparison is pending
	started  bool     // an entry has arrived since the last subscribe response
	state    subState
	ref      uint64 // ref of the current subscribe request
	head     chat.Seq
	queue    []chat.Entry // entries waiting for Next
	bytes    int          // total text size of queue
	paused   bool         // the queue filled up; unsubscribed until it is half empty
	err      error        // why the subscription ended
	tries    int          // consecutive temporary errors
	behind   int          // how many of those errors had the code behind
	changed  wake.Signal  // tells Next that queue or err changed
	answered wake.Signal  // tells Ready that the subscription was confirmed or ended
}

type subState uint8

const (
	subClosed  subState = iota // not subscribed on the node
	subOpening                 // subscribe request sent; arriving entries belong to an earlier request
	subOpen
	subEnded
)

// behindMax limits the consecutive subscribe attempts that fail with the code behind, because the entries that
// this client has seen may be lost permanently. Other temporary errors end with the outage, so they are retried
// without limit.
const behindMax = 20

// Subscribe subscribes to a conversation, starting at the sequence number `from`. Pass 1 for the whole history, or 0
// for new entries only. Read the entries with [Subscription.Next] or [Subscription.All].
//
// Subscribe does not wait for the server; use [Subscription.Ready] for that. A client can have only one
// subscription per conversation.
func (c *Client) Subscribe(conv chat.ConvID, from chat.Seq) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from})
}

// SubscribeFunc is like [Client.Subscribe], but calls handler with each batch of entries. The handler may keep
// copies of the entries, but not the slice. It must follow the rules for callbacks in the package documentation.
func (c *Client) SubscribeFunc(conv chat.ConvID, from chat.Seq, handler func([]chat.Entry)) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from, handler: handler})
}

// subscribe registers s, and opens it if the client is connected.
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
	s.c, s.changed, s.answered = c, wake.New(), wake.New()
	c.subs[s.conv] = s
	if c.opens(s.conv) {
		s.openPrivate()
	}
	if c.conn != nil {
		s.openLocked()
	}
	return s, nil
}

// openLocked sends a subscribe request that starts at s.next.
func (s *Subscription) openLocked() {
	if s.state == subEnded || s.paused || s.doubts > 0 {
		return
	}
	k := &call{op: "subscribe", once: true, req: &wire.SubscribeRequest{Header: in(s.conv), From: s.next, Live: s.live, Receipts: s.receipts != nil}}
	k.done = func(r *wire.Reply, err error) { s.opened(k.ref, r, err) }
	s.state, s.started = subOpening, false
	s.c.startCall(k)
	s.ref = k.ref
}

// closeLocked marks s as closed after the connection was lost.
func (s *Subscription) closeLocked() {
	if s.state != subEnded {
		s.state = subClosed
		s.c.stats.Resubs++
	}
}

// opened handles the response to a subscribe request.
func (s *Subscription) opened(ref uint64, r *wire.Reply, err error) {
	c := s.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.ref != ref || s.state != subOpening {
		return // the response to a superseded request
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
	s.answered.Notify()
}

// refusedLocked schedules a retry after a temporary error, and otherwise ends s.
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

// readRestLocked fetches the entry that removed the user. The node would have delivered it if s had been open at the
// time of the removal. The subscription then ends with the error why.
func (s *Subscription) readRestLocked(why error) {
	k := &call{op: "subscribe", once: true, req: &wire.HistoryRequest{
		Header: in(s.conv), After: new(s.next - 1),
	}}
	k.done = func(r *wire.Reply, err error) { s.onRest(k.ref, why, r, err) }
	s.c.startCall(k)
	s.ref = k.ref
}

// onRest handles a page requested by readRestLocked. If the queue fills up, s resubscribes once there is space,
// is rejected again, and continues from there.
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

// onEntries delivers pushed entries to their subscription.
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

// freshLocked returns the new consecutive entries, dropping duplicates and stopping at the first gap. The first
// entry after a subscribe may be later than requested, because the user may not read earlier ones.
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

// reopenLater resubscribes after a backoff.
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

// onUnsubscribed handles a subscription that the node ended, for example because the user was removed.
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

// endLocked ends s with err. Queued entries can still be read.
func (s *Subscription) endLocked(err error) {
	if s.state == subEnded {
		return
	}
	s.state, s.err = subEnded, err
	if s.c.subs[s.conv] == s {
		delete(s.c.subs, s.conv)
	}
	s.changed.Notify()
	s.answered.Notify()
}

// Next returns the next entry. It blocks until one is available, ctx is done or the subscription ends. After the
// subscription has ended, the error's code gives the reason:
//
//   - [chat.NotFound]: the user is not a member, or was removed.
//   - [chat.Behind]: the conversation has fewer entries than the requested position.
//   - [chat.Conflict]: the server was restored from a backup. The error wraps a [RewoundError].
//   - [chat.Canceled]: the subscription or the client was closed.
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
			s.changed.Notify() // pass the signal on to other waiting callers
			return chat.Entry{}, err
		}
		select {
		case <-s.changed:
		case <-ctx.Done():
			return chat.Entry{}, contextError(ctx, "subscription")
		}
	}
}

// All returns an iterator over the entries. When ctx is done or the subscription ends, it yields the error from
// [Subscription.Next] and stops.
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

// Position returns the next sequence number that the subscription expects from the server, and the latest
// sequence number that the server has reported.
func (s *Subscription) Position() (next, head chat.Seq) {
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	return s.next, s.head
}

// Ready waits until the server has confirmed the subscription. It returns an error if the subscription has ended
// or ctx is done.
func (s *Subscription) Ready(ctx context.Context) error {
	for {
		s.c.mu.Lock()
		taken, err := s.state == subOpen || s.paused, s.err
		s.c.mu.Unlock()
		if taken || err != nil {
			s.answered.Notify()
			return err
		}
		select {
		case <-s.answered:
		case <-ctx.Done():
			return contextError(ctx, "subscribe")
		}
	}
}

// Err returns the reason why the subscription ended, or nil if it is active.
func (s *Subscription) Err() error {
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	return s.err
}

// Close ends the subscription. Entries that are already buffered can still be read.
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
