package ws

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

const (
	drainStep  = 10 * time.Millisecond  // clients whose disconnect times fall within this interval are disconnected together
	drainRetry = 500 * time.Millisecond // the maximum delay before a disconnected client reconnects
)

// Refuse sets whether the server rejects new connections.
func (s *Server) Refuse(refuse bool) {
	s.mu.Lock()
	s.draining = refuse
	s.mu.Unlock()
}

// SendAway tells the connected clients to move to another node. The disconnects are spread evenly across the duration
// `over`, and each client is served until its turn comes. If ctx is canceled, the remaining clients stay connected.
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

// Drain rejects new connections, calls [Server.SendAway], and returns when all connections have closed. If ctx is canceled, it
// aborts the remaining connections.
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
