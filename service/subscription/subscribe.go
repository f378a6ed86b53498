package subscription

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/guest"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// subscription is a client's subscription to one conversation. Its fields are guarded by the client's lock.
type subscription struct {
	s           *Set
	conv        chat.ConvID
	tail        Tail
	cursor      chat.Seq // the latest entry that was delivered or is known to be hidden from the user
	visibleFrom chat.Seq // the user may read all entries from this one on, until the user is removed
	memberAt    chat.Seq // the user was a member at this entry, so only a later removal ends the subscription
	open        bool     // the first read has completed
	listed      bool     // the subscription is in the ready list
	reading     bool     // a read of the log is in progress
	tries       int      // the number of timeouts of the current read; accessed only by that read
	closed      bool
	receipts    receipts
	live        bool // the subscription may skip entries
	tailStopped bool // the tail could not supply the next entry, so a batched access check is not enough to continue
}

// moved is called by the conversation's in-memory buffer of recent entries ([Tail]) when the buffer has new data.
func (b *subscription) moved() {
	s := b.s
	defer contain.Recover(s.deps.Logger, contain.Subscription, s.client.Fail) // the calling goroutine serves all subscribers
	s.client.Lock()
	defer s.client.Unlock()
	s.markReady(b)
}

// markReady adds a subscription to the list of subscriptions that may have new entries for [Set.Deliver]. The caller holds the client's lock.
func (s *Set) markReady(b *subscription) {
	active := b.open && !b.closed && !s.stopped
	if !active || b.listed || b.reading {
		return
	}
	b.listed = true
	s.ready = append(s.ready, b)
}

// Subscribe opens a subscription, replacing any existing subscription to the same conversation. An event responds to the request. The
// function timeLeft returns the remainder of the request's timeout.
func (s *Set) Subscribe(req *wire.SubscribeRequest, timeLeft func() time.Duration) {
	defer contain.Recover(s.deps.Logger, contain.Subscription, s.client.Fail)
	s.Unsubscribe(req.Conv)
	b := &subscription{s: s, conv: req.Conv, live: req.Live, receipts: receipts{wanted: req.Receipts}}
	// Open the in-memory buffer of recent entries (the tail) before reading the log, so that no entry is missed.
	b.tail = s.deps.Tails(b.conv, b.live, b.moved)
	s.client.Lock()
	defer s.client.Unlock()
	if s.all == nil {
		s.all = make(map[chat.ConvID]*subscription)
	}
	s.all[b.conv] = b
	if s.typed {
		b.tail.KeepEntries()
	}
	if s.hearsTyping {
		b.hearTyping()
	}
	r := opening{ref: req.Ref, from: req.From, at: time.Now(), timeLeft: timeLeft}
	s.schedule(func(ctx context.Context) { s.open(ctx, b, r) }, false)
}

// opening is a subscribe request that has no response yet.
type opening struct {
	ref      uint64
	from     chat.Seq
	at       time.Time
	timeLeft func() time.Duration
}

// schedule queues a read, unless the client is ending. The caller holds the client's lock.
func (s *Set) schedule(read func(context.Context), retry bool) {
	if !s.stopped {
		s.client.Schedule(read, retry)
	}
}

// removeSubscription marks a subscription as closed and removes it from the set. The caller holds the client's lock.
func (s *Set) removeSubscription(b *subscription) {
	if b == nil || b.closed {
		return
	}
	b.closed = true
	if s.all[b.conv] == b {
		delete(s.all, b.conv)
	}
}

// closeSubscription removes a subscription and closes its in-memory buffer of recent entries ([Tail]).
func (s *Set) closeSubscription(b *subscription) {
	var was bool
	s.locked(func() {
		was = b.closed
		s.removeSubscription(b)
	})
	if !was {
		b.tail.Close()
	}
}

// Unsubscribe ends the subscription to a conversation, if there is one.
func (s *Set) Unsubscribe(id chat.ConvID) {
	var b *subscription
	s.locked(func() { b = s.all[id] })
	if b != nil {
		s.closeSubscription(b)
	}
}

// open performs the first read of a subscription, checks the user's access, and responds to the request.
func (s *Set) open(ctx context.Context, b *subscription, r opening) {
	ref, from := r.ref, r.from
	if s.isClosed(b) {
		s.locked(func() { s.client.Emit(Event{Type: wire.Unsubscribed, Ref: ref, Conv: b.conv}) })
		return
	}
	s.awaitStream(ctx, b, r.at)
	var first firstRead
	read := func(ctx context.Context) (_ reads.Page, err error) {
		first, err = s.readFirst(ctx, b, from)
		return first.Page, err
	}
	page, timedOut, err := s.page(ctx, b, read, r.timeLeft())
	if timedOut {
		s.retryRead(func(ctx context.Context) { s.open(ctx, b, r) })
		return
	}
	since, member := openInterval(page.Visible)
	switch {
	case err != nil:
	case !member:
		err = ErrRemoved
	case from > page.Head+1:
		err = chat.E("subscribe", chat.Behind, "cannot subscribe: the from field is greater than the next sequence number of the conversation", nil)
	}
	if err != nil {
		s.closeSubscription(b)
		s.locked(func() { s.client.Emit(Event{Type: wire.Error, Ref: ref, Err: err}) })
		return
	}
	b.tail.SetHead(page.Head)
	if from == 0 {
		from = page.Head + 1
	}
	if from == page.Head+1 || b.live {
		page.Entries, page.After = nil, false
	}
	if !s.deps.Backlogs.Admits(queries.PageBytes(page.Entries)) {
		page.Entries, page.After = nil, true // catchUp reads them again
	}
	s.client.Lock()
	defer s.client.Unlock()
	s.client.AwaitRoom(queries.PageBytes(page.Entries)) // other reads may have filled the queue in the meantime
	if s.stopped {
		return
	}
	if b.closed {
		s.client.Emit(Event{Type: wire.Unsubscribed, Ref: ref, Conv: b.conv})
		return
	}
	b.open, b.visibleFrom, b.memberAt, b.cursor = true, since, page.Head, from-1
	s.client.Emit(Event{Type: wire.Subscribed, Ref: ref, Conv: b.conv, Head: page.Head, From: from})
	if b.live {
		b.tail.SetVisible(page.Visible, page.CurrentOnly)
		s.skipTo(b, max(from, since)-1)
		s.markReady(b)
	} else {
		s.sendPage(b, &page)
	}
	if first.withReceipts && !b.closed {
		s.beginReceipts(b, &first)
	}
}

// awaitStream waits for the leader's stream, so that the subscription's first read can replace the hub's. Far from the nodes, that would cost
// the client a round trip, so both read at the same time.
func (s *Set) awaitStream(ctx context.Context, b *subscription, at time.Time) {
	deadline := at // the stream was requested together with the subscription, so one that has been queued does not wait any longer
	if !s.deps.Backend.RoundTrip().Far() {
		deadline = deadline.Add(s.cfg.TryWait)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	b.tail.AwaitStream(ctx)
}

// firstRead is the result of a subscription's first read.
type firstRead struct {
	reads.Opening
	withReceipts bool   // the read receipts were read together with the page
	place        uint64 // the position in the Tail's read receipts before the read
}

// readFirst reads the first page of a subscription. If it can, it reads the receipts with the same query.
func (s *Set) readFirst(ctx context.Context, b *subscription, from chat.Seq) (first firstRead, err error) {
	q := reads.Query{Conv: b.conv, User: queries.ReaderOf(s.who), Mode: reads.Latest, Limit: 1}
	if from > 0 && !b.live {
		q.Mode, q.Seq, q.Limit, q.Bytes = reads.After, from-1, chat.PageEntriesMax, s.cfg.CatchUpBytes
	}
	// A crowd has no receipts, and must share its reads when it reconnects. The field `wanted` does not change until the subscription is open.
	switch {
	case b.receipts.wanted && b.tail.Watchers() <= rows.MarkMembersMax:
		first.withReceipts = true
		_, first.place, _ = b.tail.Marks(math.MaxUint64)
		first.Opening, err = router.Ask(ctx, s.deps.Backend, reads.OpeningQuery(q))
	case s.followsOn(b, from):
		first.Page, err = s.deps.Accesses.page(ctx, b.conv, q.User, from)
	default:
		first.Page, err = router.Ask(ctx, s.deps.Backend, q)
	}
	return first, err
}

// isClosed reports whether a subscription has been closed.
func (s *Set) isClosed(b *subscription) bool {
	s.client.Lock()
	defer s.client.Unlock()
	return b.closed
}

type pageReader func(context.Context) (reads.Page, error)

// page performs one read attempt for a subscription, within the remaining time. The first attempt has a short timeout, and the caller moves
// a read that times out to the retry queue. Hundreds of subscriptions to a Raft group without a leader thus delay the other subscriptions
// only briefly.
func (s *Set) page(ctx context.Context, b *subscription, read pageReader, left time.Duration) (page reads.Page, timedOut bool, err error) {
	if left <= 0 {
		return page, false, chat.E("subscribe", chat.Timeout, "the request timed out; try again", nil)
	}
	try := backoff.Policy{Min: s.deps.Backend.RoundTrip().Timeout(s.cfg.TryWait), Max: left}.Delay(b.tries + 1)
	ctx, cancel := context.WithTimeout(ctx, try)
	defer cancel()
	page, err = read(ctx)
	if err == nil { // afterward, because reading a public channel succeeds even for a guest who has been removed
		err = guest.CheckSubscription(ctx, s.deps.Backend, s.who, b.conv)
	}
	if err != nil && try < left && deadlinePassed(ctx, err) {
		b.tries++
		return page, true, err
	}
	b.tries = 0
	return page, false, err
}

// deadlinePassed reports whether a failed read ran out of time. The leader has the same deadline, and its error may arrive before the local
// timer fires.
func deadlinePassed(ctx context.Context, err error) bool {
	return chat.CodeOf(err) == chat.Timeout || errors.Is(ctx.Err(), context.DeadlineExceeded)
}

// retryRead queues a subscription's read again after a timeout.
func (s *Set) retryRead(job func(context.Context)) {
	s.locked(func() { s.schedule(job, true) })
}

// openInterval returns the first sequence number of the user's current membership, and whether the user is a member.
func openInterval(visible []rows.Interval) (since chat.Seq, member bool) {
	if n := len(visible); n > 0 && visible[n-1].To == 0 {
		return visible[n-1].From, true
	}
	return 0, false
}

// sendPage queues the entries of a page that follows the cursor. It stops at an entry that removes the user. The caller holds
// the client's lock.
func (s *Set) sendPage(b *subscription, page *reads.Page) {
	b.tail.SetVisible(page.Visible, page.CurrentOnly)
	until := b.removal(page)
	entries := slices.DeleteFunc(page.Entries, func(e chat.Entry) bool { return until != 0 && e.Seq > until })
	if len(entries) > 0 {
		for i := range entries {
			entries[i].Conv = b.conv
		}
		head := max(page.Head, entries[len(entries)-1].Seq)
		if until != 0 {
			head = min(head, until) // do not reveal that later entries exist
		}
		s.client.Emit(Event{Type: wire.Entries, Conv: b.conv, Head: head, From: entries[0].Seq, To: entries[len(entries)-1].Seq, page: entries})
		b.cursor = max(b.cursor, entries[len(entries)-1].Seq)
	}
	switch {
	case until != 0 && (b.cursor >= until || !page.After):
		s.endRemoved(b)
		return
	case !page.After:
		b.cursor = max(b.cursor, page.Head)
	}
	s.markReady(b)
}

// removal returns the sequence number of the entry that removes the user, or 0 if none is known. A removal within the given page of entries
// ends the subscription even if the user has since rejoined and may read the entries in between.
func (b *subscription) removal(page *reads.Page) chat.Seq {
	for i := range page.Entries {
		e := &page.Entries[i]
		if e.Type != chat.MemberRemoved || e.Seq <= b.memberAt {
			continue
		}
		for _, c := range e.Body.Changes {
			if c.User == queries.ReaderOf(b.s.who) {
				return e.Seq
			}
		}
	}
	// Find the membership that was current at memberAt by its end. Its start changes when history is shared or trimmed.
	var end chat.Seq
	for _, i := range page.Visible {
		if end = i.To; end == 0 || end > b.memberAt {
			break
		}
	}
	return end
}

// endRemoved ends the subscription of a user who was removed from the conversation. The caller holds the client's lock.
func (s *Set) endRemoved(b *subscription) {
	s.removeSubscription(b)
	if s.closingTails = append(s.closingTails, b.tail); len(s.closingTails) == 1 {
		s.schedule(func(context.Context) { s.closeTails() }, false)
	}
	s.client.Emit(Event{Type: wire.Unsubscribed, Conv: b.conv, Err: ErrRemoved})
}

// closeTails closes the in-memory entry buffers ([Tail]) of the subscriptions that ended because the user was removed from the
// conversation.
func (s *Set) closeTails() {
	var idle []Tail
	s.locked(func() { idle, s.closingTails = s.closingTails, nil })
	for _, t := range idle {
		t.Close()
	}
}

// catchUp reads the entries after the subscription's current position from the log, because they are no longer buffered in memory.
func (s *Set) catchUp(ctx context.Context, b *subscription) {
	s.client.Lock()
	after, gone, separately := b.cursor, b.closed, b.tailStopped
	s.client.Unlock()
	if gone {
		return
	}
	q := reads.Query{
		Conv: b.conv, User: queries.ReaderOf(s.who), Mode: reads.After, Seq: after,
		Limit: chat.PageEntriesMax, Bytes: s.cfg.CatchUpBytes,
	}
	read := func(ctx context.Context) (reads.Page, error) { return router.Ask(ctx, s.deps.Backend, q) }
	if b.live {
		read = func(ctx context.Context) (reads.Page, error) { return s.readAccess(ctx, b, separately) }
	}
	page, timedOut, err := s.page(ctx, b, read, s.cfg.ReadWait)
	if timedOut {
		s.retryRead(func(ctx context.Context) { s.catchUp(ctx, b) })
		return
	}
	if bytes := queries.PageBytes(page.Entries); !b.live && !s.deps.Backlogs.Admits(bytes) {
		s.retryRead(func(ctx context.Context) {
			if s.deps.Backlogs.AwaitRoom(ctx, bytes) {
				s.catchUp(ctx, b)
			}
		})
		return
	}
	s.client.Lock()
	defer s.client.Unlock()
	s.client.AwaitRoom(queries.PageBytes(page.Entries)) // other reads may have filled the queue in the meantime
	b.reading = false
	switch {
	case b.closed || s.stopped:
	case err == nil && len(page.Visible) > 0 && b.live:
		s.goOnLive(b, &page)
	case err == nil && len(page.Visible) > 0:
		s.sendPage(b, &page)
	case err == nil || chat.CodeOf(err) == chat.NotFound:
		s.endRemoved(b)
	default:
		// The log is unavailable and the entries are not buffered in memory, so retry later.
		b.reading = true
		s.retryLater(b, func() { b.reading = false })
	}
}

// goOnLive resumes a subscription in live mode (which may skip entries) if its user may still read, and otherwise ends it. The caller holds
// the client's lock.
func (s *Set) goOnLive(b *subscription, page *reads.Page) {
	if until := b.removal(page); until != 0 {
		s.skipTo(b, until)
		s.endRemoved(b)
		return
	}
	b.tail.SetVisible(page.Visible, page.CurrentOnly)
	b.visibleFrom, _ = openInterval(page.Visible)
	b.memberAt, b.tailStopped = page.Head, false
	s.markReady(b)
}

// retryLater schedules another attempt to deliver a subscription's entries after RetryWait. It first calls `reset` with the client's lock.
func (s *Set) retryLater(b *subscription, reset func()) {
	time.AfterFunc(s.cfg.RetryWait, func() {
		defer contain.Recover(s.deps.Logger, contain.Subscription, s.client.Fail)
		s.locked(func() {
			reset()
			s.markReady(b)
		})
	})
}
