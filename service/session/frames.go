package session

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// NextFrame returns the next frame to write. The caller must pass it to [Session.Release] after writing it. If `frame` is nil, the
// transport waits for the next Wake, or closes the connection if `end` is not nil.
func (s *Session) NextFrame() (frame *Frame, end *Ending) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state == closed {
		return nil, s.end
	}
	s.out.progress++
	if f := s.sharedFrame(); f != nil {
		return f, nil
	}
	if len(s.out.full) == 0 && s.state == live {
		s.fillFrame()
	}
	if s.state == ending && s.out.empty() && !s.out.byeSent {
		s.bye()
	}
	waited := s.out.size() >= s.cfg.QueueBytesMax
	frame = s.out.take()
	if waited && s.out.size() < s.cfg.QueueBytesMax {
		s.wakeWaiting()
	}
	if frame == nil {
		s.out.awake = false
		if s.state == ending {
			return nil, s.end
		}
	}
	return frame, nil
}

// sharedFrame returns a pre-encoded frame that is shared with other sessions, if this session has nothing else to write. The
// caller holds s.mu.
func (s *Session) sharedFrame() *Frame {
	if s.state != live || len(s.subs.ready) != 1 || !s.out.empty() {
		return nil
	}
	b := s.subs.ready[0]
	if b.closed || b.receipts.wanted || b.cursor+1 < b.visibleFrom {
		return nil
	}
	text, last, more := b.tail.Frame(b.cursor, b.memberAt, queries.ReaderOf(&s.who), s.cfg.FrameBytes)
	if text == nil {
		return nil
	}
	b.cursor = last
	if !more {
		s.subs.ready, b.listed = s.subs.ready[:0], false // keep the capacity for the next entry
	}
	return s.out.share(text)
}

// fillFrame adds pending entries to the current frame, taking the subscriptions that have new entries in turn. The caller holds s.mu.
func (s *Session) fillFrame() {
	for n := len(s.subs.ready); n > 0 && s.out.filled() < s.cfg.FrameBytes && len(s.out.full) == 0; n-- {
		b := s.subs.ready[0]
		s.subs.ready[0] = nil
		s.subs.ready = s.subs.ready[1:]
		b.listed = false
		if !b.closed {
			s.appendNew(b)
		}
	}
	if len(s.subs.ready) == 0 {
		s.subs.ready = nil
	}
}

// appendNew adds the entries after a subscription's cursor to the current frame. If those entries are no longer buffered in memory, it
// schedules a read of the log. The caller holds s.mu.
func (s *Session) appendNew(b *subscription) {
	if b.cursor+1 >= b.visibleFrom && s.skip(b) {
		start := s.out.begin()
		head := b.tail.HeadFor(b.cursor, b.memberAt, queries.ReaderOf(&s.who))
		buf := wire.OpenEntries(start, b.conv, max(head, b.cursor))
		bare := len(buf)
		out, last, removed, ok := b.tail.Append(buf, b.cursor, b.memberAt, queries.ReaderOf(&s.who), bare+s.cfg.FrameBytes)
		if ok {
			if last > max(head, b.cursor) { // more entries arrived after head was read
				entries := slices.Clone(out[bare:])
				out = append(wire.OpenEntries(start, b.conv, last), entries...)
			}
			if last > b.cursor {
				s.out.commit(wire.CloseEntries(out))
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
	s.enqueueRead(&s.reading().subscribe, func() { s.catchUp(b) })
}

// skip advances the cursor of a subscription in live mode past the entries that this mode omits. It reports whether the in-memory buffer
// (the tail) can supply the remaining entries. The caller holds s.mu.
func (s *Session) skip(b *subscription) bool {
	if !b.live {
		return true
	}
	to, ok := b.tail.Skip(b.cursor, b.memberAt, queries.ReaderOf(&s.who))
	if ok {
		s.skipTo(b, to)
	}
	return ok
}

func (s *Session) skipTo(b *subscription, to chat.Seq) {
	if to > b.cursor && !sabotage.SilentSkip() {
		s.out.add(&wire.Reply{Type: wire.Skip, Conv: b.conv, From: b.cursor + 1, To: to})
	}
	b.cursor = max(b.cursor, to)
}

// bye queues the final frame of the session. The caller holds s.mu.
func (s *Session) bye() {
	r := &wire.Reply{
		Type: wire.Bye, Code: s.end.Code, Message: s.end.Message, RetryAfterMS: uint64(s.end.RetryAfter.Milliseconds()),
	}
	for _, b := range s.subs.all {
		if b.open && len(r.Resume) < wire.ResumeMax {
			r.Resume = append(r.Resume, wire.Cursor{Conv: b.conv, Seq: b.cursor})
		}
	}
	s.out.add(r)
	s.out.byeSent = true
}

// Waiting returns the number of bytes in the output queue.
func (s *Session) Waiting() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.out.size()
}
