package ws

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

const (
	drainStep  = 10 * time.Millisecond  // those whose moments are nearer than this go together
	drainRetry = 500 * time.Millisecond // each comes back within it
)

// Refuse takes no new connections from now on, or takes them again.
func (s *Server) Refuse(refuse bool) {
	s.mu.Lock()
	s.draining = refuse
	s.mu.Unlock()
}

// SendAway asks the clients that are connected to go to another node, each at a moment of its own
// within over, and serves it until then. When ctx ends, those that are left stay.
func (s *Server) SendAway(ctx context.Context, over time.Duration) {
	links := s.list(nil)
	rand.Shuffle(len(links), func(i, j int) { links[i], links[j] = links[j], links[i] })
	begin := mono.Now()
	for i, l := range links {
		due := over * time.Duration(i) / time.Duration(len(links))
		if ahead := due - mono.Since(begin); ahead > drainStep && !mono.Sleep(ctx, ahead) {
			return
		}
		l.s.End(chat.ShuttingDn, "this node is draining; connect to another node", max(time.Millisecond, rand.N(drainRetry)), time.Now())
	}
}

// Drain does both, and returns when all are gone. When ctx ends it breaks off those that are left.
func (s *Server) Drain(ctx context.Context, over time.Duration) {
	s.Refuse(true)
	s.SendAway(ctx, over)
	gone := make(chan struct{})
	go func() {
		s.wg.Wait()
		close(gone)
	}()
	select {
	case <-gone:
	case <-ctx.Done():
		for _, l := range s.list(nil) {
			l.conn.abort()
		}
		<-gone
	}
}
