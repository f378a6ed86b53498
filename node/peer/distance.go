package peer

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/shard"
)

// This file measures the round-trip time to each node, and widens the streams of a distant front-end.

const (
	// pingWide is the ID of a ping on a wide stream, and asks the node to widen its direction too.
	pingWide = 1
	// framesWide replaces Config.FramesMax on a wide stream, which could otherwise send only that many frames per round trip. The flow
	// control of gRPC still bounds the bytes in flight.
	framesWide = 4096
)

// RoundTrip returns the round-trip time to the farthest node that responds. The pool keeps it up to date.
func (p *Pool) RoundTrip() *rtt.Estimate { return &p.farthest }

// ZoneRoundTrips returns [shard.NodeStatus.RoundTripsMS].
func (p *Pool) ZoneRoundTrips() map[string]float64 {
	m := p.topology.Load().m
	if m == nil {
		return nil
	}
	self, isNode := m.Node(p.deps.Identity.Self)
	trips := make(map[string]float64)
	for id, l := range *p.links.Load() {
		n, known := m.Node(id)
		if !isNode || !known || !l.calls.up() {
			continue
		}
		ms := float64(l.trip.Get().Microseconds()) / 1000
		if nearest, measured := trips[n.Zone]; ms > 0 && (!measured || ms < nearest) {
			trips[n.Zone] = ms
		}
	}
	if isNode {
		delete(trips, self.Zone)
	}
	delete(trips, "")
	if len(trips) >= shard.MeasuredZonesMax {
		return nil
	}
	return trips
}

func (p *Pool) updateRoundTrip() {
	var farthest time.Duration
	for _, l := range *p.links.Load() {
		if l.calls.up() {
			farthest = max(farthest, l.trip.Get())
		}
	}
	if farthest > 0 { // an outage of all nodes does not change the distance
		p.farthest.Set(farthest)
	}
}

// measured is called after each sample of a link's round-trip time.
func (p *Pool) measured(l *link) {
	if len(*p.links.Load()) <= p.cfg.MeshMax {
		p.updateRoundTrip()
	} else if trip := l.trip.Get(); trip > p.farthest.Get() { // the next tick may lower it: a scan for every pong would be quadratic
		p.farthest.Set(trip)
	}
	wide := p.deps.Identity.Frontend && l.trip.Far() // between nodes, slow pings usually mean overload, which needs the backpressure
	for _, c := range [...]*channel{l.calls, l.reads} {
		if s := c.cur.Load(); s != nil {
			s.widen(wide)
			if s.toldWide.Load() != wide {
				s.probe()
			}
		}
	}
	l.feed.widen(wide)
}

// probe sends a ping to measure the round-trip time, unless one is in flight: a pong does not identify its ping.
func (s *session) probe() {
	if s.timed.CompareAndSwap(0, mono.Now()) {
		s.sendPing()
	}
}

func (s *session) sendPing() {
	id := s.pingID()
	s.toldWide.Store(id == pingWide)
	s.insist(kindPing, id, nil, nil)
}

// sample handles the arrival of a pong.
func (s *session) sample() {
	sent := s.timed.Swap(0)
	s.pinged.Store(0) // a tick may just have relied on this ping instead of sending another
	if sent == 0 {
		return
	}
	again := s.trip.Observe(mono.Since(sent))
	if s.delay != nil {
		s.delay.record(s.pingDelay(sent))
	}
	s.measured()
	if again {
		s.probe()
	}
}

func (f *feedLink) widen(wide bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.out != nil && f.out.widen(wide) {
		f.out.insist(kindPing, f.out.pingID(), nil, nil)
	}
}

// widen selects the limit on unacknowledged frames, and reports whether it has changed.
func (o *outbox) widen(wide bool) (changed bool) {
	o.mu.Lock()
	defer o.unlock()
	changed, o.wide = o.wide != wide, wide
	return changed
}

func (o *outbox) pingID() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.wide {
		return pingWide
	}
	return 0
}

// widen also admits more reads, because a distant front-end sends them in larger bursts.
func (c *serverStream) widen(wide bool) {
	c.outbox.widen(wide)
	reads := int64(c.s.cfg.ReadsMax)
	if wide {
		reads *= rtt.OverlapMax
	}
	c.reads.Resize(reads)
}
