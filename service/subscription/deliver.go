package subscription

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// Pending returns the number of subscriptions that may have something to deliver. The caller holds the client's lock.
func (s *Set) Pending() int { return len(s.ready) }

// SharedFrame is an alternative to [Set.Deliver] for a WebSocket whose queue is empty. It returns the next entries in a pre-encoded frame
// that is shared with other clients, or nil if there is no such frame. The caller holds the client's lock.
func (s *Set) SharedFrame() []byte {
	if len(s.ready) != 1 {
		return nil
	}
	b := s.ready[0]
	if b.closed || b.receipts.wanted || b.cursor+1 < b.visibleFrom {
		return nil
	}
	text, last, more := b.tail.Frame(b.cursor, b.memberAt, queries.ReaderOf(s.who), s.cfg.FrameBytes)
	if text == nil {
		return nil
	}
	b.cursor = last
	if !more {
		s.takeReady()
	}
	return text
}

// Deliver emits up to about one frame of events for the next pending subscription, so that the subscriptions take turns. [Set.Pending] must
// not be zero. The caller holds the client's lock.
func (s *Set) Deliver() {
	if b := s.takeReady(); !b.closed {
		s.appendNew(b)
	}
}

func (s *Set) takeReady() *subscription {
	b := s.ready[0]
	s.ready[0], b.listed = nil, false
	if len(s.ready) == 1 {
		s.ready = s.ready[:0] // keep the capacity for the next entry
	} else {
		s.ready = s.ready[1:]
	}
	return b
}

// appendNew emits the entries after a subscription's cursor. If those entries are no longer buffered in memory, it schedules a read of the
// log. The caller holds the client's lock.
func (s *Set) appendNew(b *subscription) {
	if b.cursor+1 >= b.visibleFrom && s.skip(b) {
		head := b.tail.HeadFor(b.cursor, b.memberAt, queries.ReaderOf(s.who))
		run, removed, ok := b.tail.Next(b.cursor, b.memberAt, queries.ReaderOf(s.who), s.cfg.FrameBytes)
		if ok {
			if last := b.cursor + chat.Seq(run.Len()); last > b.cursor {
				// More entries may have arrived after head was read.
				s.client.Emit(Event{Type: wire.Entries, Conv: b.conv, Head: max(head, last), From: b.cursor + 1, To: last, run: run})
				b.cursor = last
				if removed {
					s.endRemoved(b)
					return
				}
				if last < head {
					s.markReady(b)
				}
			}
			s.appendMarks(b)
			return
		}
		b.tailStopped = true
	}
	b.reading = true
	s.schedule(func(ctx context.Context) { s.catchUp(ctx, b) }, false)
}

// skip advances the cursor of a subscription in live mode past the entries that this mode omits. It reports whether the in-memory buffer
// (the tail) can supply the remaining entries. The caller holds the client's lock.
func (s *Set) skip(b *subscription) bool {
	if !b.live {
		return true
	}
	to, ok := b.tail.Skip(b.cursor, b.memberAt, queries.ReaderOf(s.who))
	if ok {
		s.skipTo(b, to)
	}
	return ok
}

func (s *Set) skipTo(b *subscription, to chat.Seq) {
	if to > b.cursor && !sabotage.SilentSkip() {
		s.client.Emit(Event{Type: wire.Skip, Conv: b.conv, From: b.cursor + 1, To: to})
	}
	b.cursor = max(b.cursor, to)
}

// HearTyping enables the delivery of typing indicators.
func (s *Set) HearTyping() {
	s.client.Lock()
	defer s.client.Unlock()
	if !s.hearsTyping {
		s.hearsTyping = true
		for _, b := range s.all {
			b.hearTyping()
		}
	}
}

func (b *subscription) hearTyping() {
	s, knows := b.s, queries.Knows(b.s.deps.Backend)
	b.tail.HearTyping(func(u chat.UserID) {
		defer contain.Recover(s.deps.Logger, contain.Subscription, s.client.Fail) // the calling goroutine serves all subscribers
		if u != s.who.User && b.admitted() {
			s.deps.Presence.IfShown(u, s.who.User, knows, func() { b.emitTyping(u) })
		}
	})
}

func (b *subscription) emitTyping(u chat.UserID) {
	s := b.s
	defer contain.Recover(s.deps.Logger, contain.Subscription, s.client.Fail) // may run on a goroutine of the presence tracker
	s.client.Lock()
	defer s.client.Unlock()
	if !b.closed && !s.stopped {
		s.client.Emit(Event{Type: wire.Typing, Conv: b.conv, User: u})
	}
}

// admitted reports whether the user's access to the conversation has been confirmed. The subscription's buffer of recent entries ([Tail])
// is opened before that check.
func (b *subscription) admitted() bool {
	b.s.client.Lock()
	defer b.s.client.Unlock()
	return b.open && !b.closed
}
