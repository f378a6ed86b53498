package session

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// NextFrame gives the next frame to write; the caller releases it when it is written.
// Without a frame the transport sleeps until the next Wake, or, when end is given, closes
// the connection.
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

// sharedFrame gives a frame that other sessions write, too, if this one has nothing else to
// write. The lock is held.
func (s *Session) sharedFrame() *Frame {
	if s.state != live || len(s.subs.ready) != 1 || !s.out.empty() {
		return nil
	}
	b := s.subs.ready[0]
	if b.closed || b.receipts.wanted || b.cursor+1 < b.visibleFrom {
		return nil
	}
	text, last, more := b.tail.Frame(b.cursor, b.memberAt, s.cfg.FrameBytes)
	if text == nil {
		return nil
	}
	b.cursor = last
	if !more {
		s.subs.ready, b.listed = s.subs.ready[:0], false // the next entry has its place
	}
	return s.out.share(text)
}

// fillFrame adds entries of the subscriptions that have some to the frame that is
// being filled, in turn. The lock is held.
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

// appendNew writes the entries after the cursor of a subscription into the frame that is
// being filled. What the tail does not have any more is read from the log. The lock is held.
func (s *Session) appendNew(b *subscription) {
	if b.cursor+1 >= b.visibleFrom && s.skip(b) {
		start := s.out.begin()
		head := b.tail.HeadFor(b.cursor, b.memberAt, s.who.User)
		buf := wire.OpenEntries(start, b.conv, max(head, b.cursor))
		bare := len(buf)
		out, last, removed, ok := b.tail.Append(buf, b.cursor, b.memberAt, s.who.User, bare+s.cfg.FrameBytes)
		if ok {
			if last > max(head, b.cursor) { // more has come since the head was asked for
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
	}
	b.reading = true
	s.enqueueRead(&s.reading().subscribe, func() { s.catchUp(b) })
}

// skip moves the cursor of a live subscription over what it leaves out, and reports whether
// the tail has the rest. The lock is held.
func (s *Session) skip(b *subscription) bool {
	if !b.live {
		return true
	}
	to, ok := b.tail.Skip(b.cursor, b.memberAt)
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

// bye queues the last frame. The lock is held.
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

// Waiting reports how many bytes wait to be taken.
func (s *Session) Waiting() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.out.size()
}
