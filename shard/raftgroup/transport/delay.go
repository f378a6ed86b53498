package transport

import (
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	delayMax      = 8 * time.Second
	delayHalfLife = 4 * time.Second
)

// peakDelay is the longest recent round trip to a peer's read loop. It includes the queues of the network, but no disk. It rises at once
// and decays by itself, so the timeouts that follow it return to their configured values when the network is fast again.
type peakDelay struct {
	mu   sync.Mutex
	peak time.Duration
	at   time.Time
}

func (d *peakDelay) observe(roundTrip time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if roundTrip = min(roundTrip, delayMax); roundTrip >= d.getLocked() {
		d.peak = roundTrip
		d.at = time.Now()
	}
}

func (d *peakDelay) get() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.getLocked()
}

func (d *peakDelay) getLocked() time.Duration { return d.peak >> (time.Since(d.at) / delayHalfLife) }

// slack is the time to add to a timeout for the peer. It allows for a round trip and a retransmission.
func (p *peer) slack() time.Duration { return 2 * p.delay.get() }

// Slack returns the time to add to a timeout so that the slowest peer can respond. It is negligible on a healthy LAN.
func (h *Hub) Slack() (slack time.Duration) {
	for _, p := range h.allPeers() {
		slack = max(slack, p.slack())
	}
	return slack
}

// probeCall waits for the response to an empty memo, which the read loop of every release sends at once. It shows that the peer is alive
// and has read all earlier frames.
type probeCall struct {
	p     *peer
	l     *link
	sent  int64 // as mono.Now
	bytes int   // of the window, which the response frees
}

func (p *peer) probe(l *link, bytes int) {
	c := &probeCall{p: p, l: l, sent: mono.Now(), bytes: bytes}
	_ = p.startOn(l, kindMemo, memoGroup, c, true, encodeMemo(memoGroup, nil)) // the window ends with its link
}

func (c *probeCall) answer(kind, []byte) {
	c.p.delay.observe(mono.Since(c.sent))
	c.l.window.release(c.bytes, c.sent)
}

func (*probeCall) fail(error) {}
