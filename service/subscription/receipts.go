package subscription

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// receipts is the state for delivering read receipts to a subscription that requested them.
type receipts struct {
	wanted bool
	place  uint64 // the position in the Tail's read receipts up to which the client is up to date
}

// beginReceipts queues the read receipts of a subscription's first read. The caller holds the client's lock.
func (s *Set) beginReceipts(b *subscription, first *firstRead) {
	b.receipts = receipts{wanted: first.HasMarks, place: first.place}
	if first.HasMarks {
		s.client.Emit(Event{Type: wire.MarksType, Conv: b.conv, Marks: s.ofOthers(first.Marks)})
	}
}

// appendMarks queues new read receipts. A receipt is delayed until the client has received the entry that the receipt refers to. The caller
// holds the client's lock.
func (s *Set) appendMarks(b *subscription) {
	if !b.receipts.wanted {
		return
	}
	marks, next, ok := b.tail.Marks(b.receipts.place)
	if !ok {
		b.receipts.place = next
		s.schedule(func(ctx context.Context) { s.readMarks(ctx, b) }, false)
		return
	}
	for _, m := range marks {
		if m.Read > b.cursor || m.Delivered > b.cursor {
			return // the whole batch is retried after that entry has been delivered
		}
	}
	b.receipts.place = next
	if others := s.ofOthers(marks); len(others) > 0 {
		s.client.Emit(Event{Type: wire.MarksType, Conv: b.conv, Marks: others})
	}
}

func (s *Set) ofOthers(marks []reads.Mark) []wire.MemberMark {
	list := make([]wire.MemberMark, 0, len(marks))
	for _, m := range marks {
		if m.User != s.who.User && (m.Read > 0 || m.Delivered > 0) {
			list = append(list, wire.MemberMark(m))
		}
	}
	return list
}

// readMarks reads the read positions of all other members from the log, and sends them. It sends nothing for a conversation
// that has no read receipts.
func (s *Set) readMarks(ctx context.Context, b *subscription) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.ReadWait)
	defer cancel()
	marks, err := router.Ask(ctx, s.deps.Backend, reads.MarksQuery{Conv: b.conv, User: queries.ReaderOf(s.who)})
	s.client.Lock()
	defer s.client.Unlock()
	switch code := chat.CodeOf(err); {
	case b.closed || s.stopped:
	case err == nil:
		s.client.Emit(Event{Type: wire.MarksType, Conv: b.conv, Marks: s.ofOthers(marks)})
	case wire.FaultOf(code).Retry:
		s.retryLater(b, func() { b.receipts.place = 0 })
	default:
		b.receipts.wanted = false
	}
}
