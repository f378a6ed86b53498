package peer

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// This file measures how much longer a node takes to respond than its distance explains.

const (
	transferBytes   = 64 << 10    // in each direction; about a page of history
	transferTrips   = 6           // that an idle TCP connection needs for it
	transferTimeout = time.Minute // long, because an abandoned transfer would keep occupying a narrow link
)

// delayMeter holds the longest delay of a link in each ping interval.
type delayMeter struct {
	current, last atomic.Int64
	transferDue   atomic.Int64 // when the running [Pool.ProbeTransfer] should end, as mono.Now; 0 for none
}

func (m *delayMeter) record(d time.Duration) {
	if int64(d) > m.current.Load() { // a race can only record another delay instead
		m.current.Store(int64(d))
	}
}

// pingDelay returns how late the pong is for a ping that was sent at a time of mono.Now. Jitter grows with the distance.
func (s *session) pingDelay(sent int64) time.Duration { return mono.Since(sent) - s.trip.Get()*3/2 }

// observeDelay ends a ping interval. A response that is overdue counts in every interval until it arrives.
func (l *link) observeDelay() {
	if s := l.calls.cur.Load(); s != nil {
		if sent := s.timed.Load(); sent != 0 {
			l.delay.record(s.pingDelay(sent))
		}
	}
	if due := l.delay.transferDue.Load(); due != 0 {
		l.delay.record(mono.Since(due))
	}
	l.delay.last.Store(l.delay.current.Swap(0))
}

// ProbeTransfer exchanges a large amount of data with the nodes, in equal shares and at the same time. Its duration shows in
// [LinkState.Delay], because pings are too small to notice a lack of bandwidth. It ends when most nodes have responded, so that one
// bad link does not hold up the test. Only one goroutine may call it.
func (p *Pool) ProbeTransfer(ctx context.Context, nodes []shard.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	var transfers sync.WaitGroup
	var ended atomic.Int64
	for _, node := range nodes {
		if l := p.link(node); l != nil {
			transfers.Go(func() {
				p.transfer(ctx, l, transferBytes/len(nodes))
				if ended.Add(1) > int64(len(nodes)/2) {
					cancel()
				}
			})
		}
	}
	transfers.Wait()
}

// transfer does not count as a use of the link, which may therefore still be closed as idle.
func (p *Pool) transfer(ctx context.Context, l *link, bytes int) {
	call := &controlCall{Op: opClock, Cluster: p.deps.Identity.Cluster(), To: l.node, Padding: strings.Repeat(" ", bytes)}
	l.delay.transferDue.Store(mono.Now() + int64(transferTrips*l.trip.Get()))
	_, _ = invoke(p.outgoing(ctx, l.node), l.reader().cc, call) // the pings notice a broken link
	l.delay.record(mono.Since(l.delay.transferDue.Swap(0)))
}
