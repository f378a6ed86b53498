package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// How clients leave.
const (
	drainSpread = 2 * time.Second // long polls come back over this time
	drainRest   = 2 * time.Second // of a graceful stop, for what follows the clients
)

// drained is a drain that an operator has asked for.
type drained struct {
	mu     sync.Mutex // guards cancel
	cancel func()     // nil for none
}

// Drain sends the clients to others, each at a moment of its own within over, and serves it until
// then; 0 stands for as long as [Drain.PerSecond] gives them. No new ones are taken until [Resume].
func (n *base) Drain(over time.Duration) {
	n.draining.Store(true)
	n.front.drain(over)
	n.log.Info("draining: redirecting clients to other servers", "connections", n.front.ws.Len(), "over_ms", n.front.time(over).Milliseconds())
}

// Drain also gives the leaderships away, and wins no other from the placement loop.
func (n *Node) Drain(over time.Duration) {
	n.base.Drain(over)
	select {
	case n.drains <- struct{}{}:
	default: // it is about to look
	}
}

// giveLeadershipsAway does that while the node drains: an election may bring one back.
func (n *Node) giveLeadershipsAway(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.drains:
		}
		for n.draining.Load() {
			n.host.HandOver(ctx)
			if !mono.Sleep(ctx, time.Second) {
				return
			}
		}
	}
}

// Resume takes clients again.
func (n *base) Resume() {
	n.front.resume()
	n.draining.Store(false)
	n.log.Info("drain canceled: accepting clients again")
}

// time is how long the clients have when nothing else is asked for.
func (f *clientServer) time(over time.Duration) time.Duration {
	if over > 0 {
		return over
	}
	return time.Duration(f.ws.Len()) * time.Second / time.Duration(f.perSecond)
}

func (f *clientServer) drain(over time.Duration) {
	f.refuse()
	f.drained.mu.Lock()
	defer f.drained.mu.Unlock()
	f.drained.end()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		f.ws.SendAway(ctx, f.time(over))
	}()
	f.drained.cancel = func() { cancel(); <-done }
}

func (f *clientServer) resume() {
	f.drained.mu.Lock()
	defer f.drained.mu.Unlock()
	f.drained.end()
	f.ws.Refuse(false)
	f.api.Resume()
	f.http.SetKeepAlivesEnabled(true)
}

// end gives up what is under way; mu is held.
func (d *drained) end() {
	if d.cancel != nil {
		d.cancel()
		d.cancel = nil
	}
}

// refuse makes clients go elsewhere from now on: no socket is opened, keep-alive connections end
// with their next answer, and long polls are answered, since their end is what a stop would wait
// for.
func (f *clientServer) refuse() {
	f.ws.Refuse(true)
	f.http.SetKeepAlivesEnabled(false)
	f.api.Drain(drainSpread)
}

// stop lets requests end, and sends the sockets away.
func (f *clientServer) stop(ctx context.Context) error {
	f.refuse()
	f.drained.mu.Lock()
	f.drained.end()
	f.drained.mu.Unlock()
	over := f.time(0)
	if end, ok := ctx.Deadline(); ok {
		over = min(over, max(0, time.Until(end)-drainRest))
	}
	err := make(chan error, 1)
	go func() { err <- f.http.Shutdown(ctx) }()
	f.ws.Drain(ctx, over)
	f.ws.Close()
	shut := <-err
	if shut != nil {
		shut = errors.Join(shut, f.http.Close())
	}
	<-f.done
	return shut
}
