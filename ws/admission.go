package ws

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/net/retryafter"
)

const (
	silentMax  = time.Second // after this time, a connection that has not sent a hello frame can be evicted to make room for a new connection
	retryLeast = time.Second // a rejected client retries after retryLeast plus a random part of retrySpan
	retrySpan  = 7 * time.Second
)

// greeting tracks the connections that have not completed the hello handshake. Each handshake costs a token verification
// and several reads, so their number is limited to protect the node when many clients reconnect.
type greeting struct {
	count int
	queue []*link // oldest first; may include connections that are no longer counted
}

// greet counts a new connection as pending until it completes the hello handshake or closes.
func (s *Server) greet(l *link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l.greeting, l.since = true, mono.Now()
	s.greeting.count++
	s.greeting.queue = append(s.greeting.queue, l)
}

// greeted stops counting a connection as waiting for its hello handshake.
func (s *Server) greeted(l *link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.greetedLocked(l)
}

func (s *Server) greetedLocked(l *link) {
	if l.greeting {
		l.greeting = false
		s.greeting.count--
	}
}

// roomLocked reports whether another connection can be accepted. At the limit, it evicts the oldest connection that has waited
// for longer than silentMax without a hello.
func (s *Server) roomLocked() bool {
	g := &s.greeting
	for len(g.queue) > 0 && !g.queue[0].greeting {
		g.queue[0] = nil
		g.queue = g.queue[1:]
	}
	if g.count < s.cfg.GreetingsMax {
		return true
	}
	old := g.queue[0]
	if mono.Since(old.since) < silentMax {
		return false
	}
	s.greetedLocked(old)
	// End runs in its own goroutine because it takes locks that the caller may hold.
	go old.s.End(chat.Timeout, "the client did not send a hello frame, and other connections are waiting", 0, time.Now())
	return true
}

// tooSoon returns an error if the client's IP address exceeds the rate limit for connections or for invalid tokens.
func (s *Server) tooSoon(r *http.Request) error {
	from := ratelimit.Network(ratelimit.Host(r))
	guessed, connected := s.deps.BadTokens.Wait(from), s.deps.Upgrades.Take(from)
	what, rate := "connections", s.deps.Upgrades
	if guessed > connected {
		what, rate = "invalid tokens", s.deps.BadTokens
	} else if connected == 0 {
		return nil
	}
	return retryafter.Error(chat.RateLimited, fmt.Sprintf("too many %s from this IP address; the rate limit is %v", what, rate), max(guessed, connected))
}

func (s *Server) errRoom() error {
	const format = "this node is draining or has reached its limit of %d connections (or %d that have not yet sent a hello frame); try another node"
	return retryafter.Error(chat.Busy, fmt.Sprintf(format, s.cfg.ConnectionsMax, s.cfg.GreetingsMax), retryLeast+rand.N(retrySpan))
}
