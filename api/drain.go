package api

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session"
)

// drain is whether long polls may wait.
type drain struct {
	mu     sync.Mutex // guards what follows
	on     bool
	begun  chan struct{} // closed while nobody may wait
	spread time.Duration // over which drained pollers come back
}

// Drain sends the long polls that wait, and all that would wait from now on, to
// another node, each to come there after a moment of its own within spread.
// Other requests are served as before.
func (s *Server) Drain(spread time.Duration) {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.on {
		d.on, d.spread = true, max(spread, time.Millisecond)
		close(d.begun)
	}
}

// Resume lets them wait again.
func (s *Server) Resume() {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.on {
		d.on, d.begun = false, make(chan struct{})
	}
}

// draining is closed when nobody may wait any more.
func (s *Server) draining() <-chan struct{} {
	s.drain.mu.Lock()
	defer s.drain.mu.Unlock()
	return s.drain.begun
}

// drained sends a poll that waits to another node.
func (s *Server) drained() error {
	s.drain.mu.Lock()
	defer s.drain.mu.Unlock()
	return session.RetryAfter(chat.ShuttingDn, "this node is draining; connect to another node", max(time.Millisecond, rand.N(s.drain.spread)))
}
