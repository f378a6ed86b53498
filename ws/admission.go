package ws

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/service/session"
)

const (
	silentMax  = time.Second // a connection without a hello gives way to others after it
	retryLeast = time.Second // who is refused comes back after this time,
	retrySpan  = 7 * time.Second
)

// greeting holds the connections that have not been welcomed. Each costs a token to verify, and
// the reads that follow it, so that after a crash their number is bounded.
type greeting struct {
	count int
	queue []*link // the oldest first, and some that have left
}

// greet counts a new connection until it is welcomed or ends.
func (s *Server) greet(l *link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l.greeting, l.since = true, mono.Now()
	s.greeting.count++
	s.greeting.queue = append(s.greeting.queue, l)
}

// greeted ends that.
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

// roomLocked reports whether another connection may come. One that has said nothing for a second
// gives way.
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

// tooSoon refuses an upgrade from an address from which too many come.
func (s *Server) tooSoon(r *http.Request) error {
	from := ratelimit.Network(ratelimit.Host(r))
	guessed, connected := s.deps.BadTokens.Wait(from), s.deps.Upgrades.Take(from)
	what, rate := "connections", s.deps.Upgrades
	if guessed > connected {
		what, rate = "invalid tokens", s.deps.BadTokens
	} else if connected == 0 {
		return nil
	}
	return session.RetryAfter(chat.RateLimited, fmt.Sprintf("too many %s from this IP address; the rate limit is %v", what, rate), max(guessed, connected))
}

func (s *Server) errRoom() error {
	const format = "this node is draining or has reached its limit of %d connections (%d before the hello frame); try another node"
	return session.RetryAfter(chat.Busy, fmt.Sprintf(format, s.cfg.ConnectionsMax, s.cfg.GreetingsMax), retryLeast+rand.N(retrySpan))
}
