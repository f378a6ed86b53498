package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
)

const (
	drainRest  = 2 * time.Second // time within a graceful shutdown that is reserved for stopping the other components
	callsShare = 4               // a server that hosts calls hands them over in the last quarter of a drain
)

// drained is the state of a drain that an operator requested.
type drained struct {
	mu     sync.Mutex // guards the field cancel
	cancel func()     // nil if no drain is running
}

// Drain redirects the clients to other servers. The redirects are spread over the duration `over`, and each client is
// served until it is redirected. If `over` is 0, the duration is derived from [Drain.PerSecond]. New clients are
// rejected until [Resume] is called.
func (n *base) Drain(over time.Duration) {
	n.draining.Store(true)
	n.clients.drain(over)
	n.log.Info("draining: redirecting clients to other servers", "connections", n.clients.count(), "over_ms", n.clients.time(over).Milliseconds())
}

// Drain redirects the clients, and also transfers the leadership of all Raft groups to other nodes. The placement loop,
// which balances replicas and leaders across the nodes, assigns no leadership to a draining node.
func (n *Node) Drain(over time.Duration) {
	n.base.Drain(over)
	n.drains.Notify()
}

// giveLeadershipsAway repeatedly transfers the leadership of this node's Raft groups to other nodes while the node is
// draining or unfit to lead. One transfer is not enough, because an election can make the node a leader again.
func (n *Node) giveLeadershipsAway(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.drains:
		}
		for n.shedsLeadership() || n.health.Own().Unfit() {
			switch slow := n.health.Own().Slow; {
			case slow == "":
				n.host.HandOver(ctx)
			case n.health.Abandons(), n.shedsLeadership():
				n.host.Abandon(slow == shard.Network)
			}
			if !mono.Sleep(ctx, time.Second) {
				return
			}
		}
	}
}

// shedsLeadership reports whether the node steps aside, or its system clock is far off. Leaders call webhooks, push services and S3, and
// libraries check and sign those requests with the system clock.
func (n *Node) shedsLeadership() bool {
	return n.stepsAside() || n.clock.Status().Outvoted && !sabotage.OwnClock()
}

// Resume cancels a drain and accepts clients again.
func (n *base) Resume() {
	n.clients.resume()
	n.draining.Store(false)
	n.log.Info("drain canceled: accepting clients again")
}

// time returns the duration of a drain. This is the argument `over` if it is set, and otherwise the time needed to
// redirect the clients at the configured rate.
func (f *clientServer) time(over time.Duration) time.Duration {
	if over > 0 {
		return over
	}
	return time.Duration(f.count()) * time.Second / time.Duration(f.perSecond)
}

// count returns the number of WebSockets, live views, event streams and long polls.
func (f *clientServer) count() int { return f.ws.Len() + f.api.LiveViews() + f.api.Waiters() }

func (f *clientServer) drain(over time.Duration) {
	f.refuse()
	f.drained.mu.Lock()
	defer f.drained.mu.Unlock()
	f.drained.end()
	over = f.time(over)
	var forCalls time.Duration
	if f.calls.Stats().Calls > 0 {
		forCalls = over / callsShare
	}
	moved := time.Now().Add(over - forCalls)
	f.api.Drain(over - forCalls)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		f.ws.SendAway(ctx, over-forCalls)
		if mono.Sleep(ctx, time.Until(moved)) { // only then, because a client makes its next offer through the server that it is connected to
			f.calls.Drain(ctx, forCalls)
		}
	}()
	f.drained.cancel = func() { cancel(); <-done }
}

func (f *clientServer) resume() {
	f.drained.mu.Lock()
	defer f.drained.mu.Unlock()
	f.drained.end()
	f.ws.Refuse(false)
	f.api.Resume()
	f.calls.Resume()
	f.http.SetKeepAlivesEnabled(true)
}

// end cancels the running drain, if any. The caller must hold mu.
func (d *drained) end() {
	if d.cancel != nil {
		d.cancel()
		d.cancel = nil
	}
}

// refuse makes clients use other servers. It rejects new WebSockets, streams and long polls, and closes keep-alive
// connections after their next response.
func (f *clientServer) refuse() {
	f.ws.Refuse(true)
	f.http.SetKeepAlivesEnabled(false)
	f.api.Refuse()
}

// stop waits for running requests and redirects the clients.
func (f *clientServer) stop(ctx context.Context) error {
	f.refuse()
	f.drained.mu.Lock()
	f.drained.end()
	f.drained.mu.Unlock()
	over := f.time(0)
	if end, ok := ctx.Deadline(); ok {
		over = min(over, max(0, time.Until(end)-drainRest))
	}
	moved := time.Now().Add(over)
	f.api.Drain(over)
	err := make(chan error, 1)
	go func() { err <- f.http.Shutdown(ctx) }()
	f.ws.Drain(ctx, over)
	f.ws.Close()
	shut := <-err
	if shut != nil {
		shut = errors.Join(shut, f.http.Close())
	}
	if f.api.LiveViews() > 0 { // net/http does not wait for them
		mono.Sleep(ctx, time.Until(moved))
	}
	f.api.CloseLiveViews()
	<-f.done
	return shut
}
