package session

import (
	"github.com/chatnode/chatnode/internal/contain"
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
	if shared := s.fillFrame(); shared != nil {
		return shared, nil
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

// fillFrame returns a pre-encoded frame that is shared with other sessions, if this session has nothing else to write. Otherwise it adds
// pending entries to the current frame. The caller holds s.mu.
func (s *Session) fillFrame() *Frame {
	defer contain.Recover(s.deps.Logger, contain.Subscription, s.failLocked) // the calling goroutine writes for many sessions
	if s.out.empty() {
		if text := s.subs.SharedFrame(); text != nil {
			return s.out.share(text)
		}
	}
	for n := s.subs.Pending(); n > 0 && s.out.filled() < s.cfg.FrameBytes && len(s.out.full) == 0; n-- {
		s.subs.Deliver()
	}
	return nil
}

// bye queues the final frame of the session. The caller holds s.mu.
func (s *Session) bye() {
	r := &wire.Reply{
		Type: wire.Bye, Code: s.end.Code, Message: s.end.Message, RetryAfterMS: uint64(s.end.RetryAfter.Milliseconds()), Resume: s.subs.Cursors(),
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

// Held returns the size of the pages that wait for space in the output queue.
func (s *Session) Held() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.out.held
}
