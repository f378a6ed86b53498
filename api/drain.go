package api

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/retryafter"
)

const (
	drainTurns  = 256             // the number of steps in which a drain ends the waiting requests
	drainStride = 159             // coprime to drainTurns, and near its golden section, so that any number of requests is spread evenly
	drainRetry  = 2 * time.Second // the longest delay before a client retries
)

// drain moves the clients of event streams, live views, long polls and file transfers to other nodes. Each of them belongs to one of the
// turns, which a drain ends one after another.
type drain struct {
	mu    sync.Mutex // guards the following fields
	on    bool
	turns [drainTurns]turn
	next  int
}

// turn is created on first use.
type turn struct {
	ctx   context.Context
	end   context.CancelFunc
	timer *time.Timer // nil unless a drain has planned its end
}

// Refuse rejects new event streams, live views and long polls with shutting_down. Other requests are still served.
func (s *Server) Refuse() {
	s.drain.mu.Lock()
	defer s.drain.mu.Unlock()
	s.drain.on = true
}

// Drain ends the current event streams, live views, long polls and file transfers with shutting_down, spread evenly over the given
// duration. It includes [Server.Refuse]. Another call replaces the schedule.
func (s *Server) Drain(over time.Duration) {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	d.on = true
	for i := range d.turns {
		t := &d.turns[i]
		t.cancelPlan()
		if t.ctx != nil {
			t.timer = time.AfterFunc(over/drainTurns*time.Duration(i), t.end)
		}
	}
}

// Resume ends draining. The clients whose turn has not come stay connected.
func (s *Server) Resume() {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	d.on = false
	for i := range d.turns {
		d.turns[i].cancelPlan()
	}
}

// cancelPlan keeps a turn from ending. If that is too late, it makes room for a new turn.
func (t *turn) cancelPlan() {
	if t.timer != nil && !t.timer.Stop() {
		*t = turn{}
	}
	t.timer = nil
}

// drainTurn returns a context that is canceled when the caller's client must move to another node. During a drain, it is already canceled.
func (s *Server) drainTurn() context.Context {
	d := &s.drain
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.on {
		ended, end := context.WithCancel(context.Background())
		end()
		return ended
	}
	t := &d.turns[d.next]
	d.next = (d.next + drainStride) % drainTurns
	if t.ctx == nil {
		t.ctx, t.end = context.WithCancel(context.Background())
	}
	return t.ctx
}

// draining is like [Server.drainTurn], for a select statement.
func (s *Server) draining() <-chan struct{} { return s.drainTurn().Done() }

// drained returns the error that tells a client to retry on another node.
func (s *Server) drained() error {
	return retryafter.Error(chat.ShuttingDn, "this node is draining; connect to another node", max(time.Millisecond, rand.N(drainRetry)))
}
