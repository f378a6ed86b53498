package api

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/retryafter"
)

// drain tracks whether the server is draining, that is, moving its clients to other nodes. Long polls are rejected
// during that time.
type drain struct {
	mu     sync.Mutex // guards the following fields
	on     bool
	begun  chan struct{} // closed when draining starts
	spread time.Duration // the period over which the clients of long polls retry
}

// Drain rejects current and future long polls with shutting_down, so that their clients move to another node. Each client is
// told to retry after a random delay of at most the duration `spread`. Other requests are still served.
func (s *Server) Drain(spread time.Duration) {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.on {
		d.on, d.spread = true, max(spread, time.Millisecond)
		close(d.begun)
		s.streams.wakeAll()
	}
}

// Resume ends draining, during which the server moves its clients to other nodes. Long polls are then accepted again.
func (s *Server) Resume() {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.on {
		d.on, d.begun = false, make(chan struct{})
	}
}

// draining returns a channel that is closed when the server starts to move its clients to other nodes.
func (s *Server) draining() <-chan struct{} {
	s.drain.mu.Lock()
	defer s.drain.mu.Unlock()
	return s.drain.begun
}

// drained returns the error that tells the client of a long poll to retry on another node.
func (s *Server) drained() error {
	s.drain.mu.Lock()
	defer s.drain.mu.Unlock()
	return retryafter.Error(chat.ShuttingDn, "this node is draining; connect to another node", max(time.Millisecond, rand.N(s.drain.spread)))
}

func (s *Server) isDraining() bool {
	s.drain.mu.Lock()
	defer s.drain.mu.Unlock()
	return s.drain.on
}
