// Package simnet is an in-memory TCP network for use in a [testing/synctest] bubble. It models what a program can observe of TCP: ordered
// byte streams with latency, refused and unanswered connection attempts, and streams that stall during a partition and resume after it.
//
// Writes never block, because a blocked writer may hold a mutex, and virtual time stops while another goroutine waits for that mutex.
package simnet

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	latency         = 200 * time.Microsecond // the least time in one direction; jitter adds up to the same again
	retransmitLeast = 200 * time.Millisecond // the minimum retransmission timeout of Linux
	retransmitMax   = 3 * time.Second        // after a partition
	lossesMax       = 6                      // of one segment, which then arrives 12.6 s late
)

// Network connects hosts, which are identified by their IP addresses.
type Network struct {
	// Tick, if not 0, delays every arrival until the next multiple of it. That saves CPU time in large clusters, because the Go runtime may
	// scan all timers whenever virtual time advances. Set it while no process uses the network.
	Tick time.Duration

	seed    uint64
	created time.Time

	mu        sync.Mutex // guards the network and all of its processes, listeners and connections
	rules     []*Rule
	listeners map[netip.AddrPort]*listener
	conns     map[*conn]bool   // ends that are open, or that have stalled data
	written   map[uint16]int64 // bytes, by the port of the listener
	nextPort  uint16
}

// New returns a network without faults.
func New(seed uint64) *Network {
	return &Network{seed: seed, created: time.Now(), listeners: map[netip.AddrPort]*listener{}, conns: map[*conn]bool{}, written: map[uint16]int64{}}
}

// Bytes returns how much has been written, in both directions, to the connections that were accepted on a port of any host.
func (n *Network) Bytes(port uint16) int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.written[port]
}

// Rule impairs the packets that it matches. The effects of several rules add up.
type Rule struct {
	Match func(from, to netip.Addr) bool

	Drop     bool
	Delay    time.Duration // jitter adds up to half of it
	Distance time.Duration // a delay without jitter

	// Loss is the fraction of writes that wait 200 ms for a retransmission, which may be lost too, and then doubles the timeout. Later writes
	// to the connection wait behind them.
	Loss float64

	// BytesPerSecond, if not 0, is the bandwidth that all matching connections share. Of several limits, only the lowest applies.
	BytesPerSecond int

	link *link // nil without a limit
}

// Between matches the packets between a host and any of the others, in both directions. Without others, it matches all of the host's.
func Between(host netip.Addr, others ...netip.Addr) func(from, to netip.Addr) bool {
	other := func(a netip.Addr) bool { return a != host && (len(others) == 0 || slices.Contains(others, a)) }
	return func(from, to netip.Addr) bool { return from == host && other(to) || to == host && other(from) }
}

// Impair applies a rule until heal is called.
func (n *Network) Impair(r Rule) (heal func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.BytesPerSecond > 0 {
		r.link = &link{net: n, bytesPerSecond: r.BytesPerSecond}
	}
	n.rules = append(n.rules, &r)
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.rules = slices.DeleteFunc(n.rules, func(other *Rule) bool { return other == &r })
		if r.link != nil {
			r.link.remove()
		}
		for c := range n.conns {
			c.retransmit()
		}
	}
}

// Disconnect breaks the connections that match, as seen from their local end. The remote end still receives what was written before.
func (n *Network) Disconnect(match func(local, remote netip.Addr) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.conns {
		if match(c.local.Addr(), c.remote.Addr()) {
			c.close(errReset)
		}
	}
}

// bottleneck returns the slowest link on a path, or nil.
func (n *Network) bottleneck(from, to netip.Addr) (slowest *link) {
	for _, r := range n.rules {
		if r.link != nil && r.Match(from, to) && (slowest == nil || r.BytesPerSecond < slowest.bytesPerSecond) {
			slowest = r.link
		}
	}
	return slowest
}

// transit returns how long a packet takes if it is sent now, and how long its losses delay it first. ok is false if it is dropped.
func (n *Network) transit(from, to netip.Addr) (delay, recovery time.Duration, ok bool) {
	chance := n.chance(from, to)
	delay = latency + scale(latency, chance)
	for _, r := range n.rules {
		if !r.Match(from, to) {
			continue
		}
		if r.Drop {
			return 0, 0, false
		}
		delay += r.Distance + r.Delay + scale(r.Delay/2, chance)
		for losses, odds := 0, r.Loss; chance < odds && losses < lossesMax; losses, odds = losses+1, odds*r.Loss {
			recovery += retransmitLeast << losses
		}
	}
	if n.Tick > 0 {
		delay += n.Tick - (time.Since(n.created)+delay)%n.Tick
	}
	return delay, recovery, true
}

// chance returns a number in [0, 1). It depends on the time instead of on earlier draws, so that the order in which goroutines run within
// one instant does not affect a replay.
func (n *Network) chance(from, to netip.Addr) float64 {
	a, b := from.As4(), to.As4()
	path := uint64(a[2])<<24 | uint64(a[3])<<16 | uint64(b[2])<<8 | uint64(b[3])
	var source rand.PCG
	source.Seed(n.seed^path<<32, uint64(time.Since(n.created)))
	return float64(source.Uint64()>>11) / (1 << 53)
}

func scale(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }

// alarm wakes the goroutine that waits for data or for a connection. Its methods need the network's mutex.
type alarm struct {
	timer    *time.Timer
	broken   chan struct{} // closed with the connection; a timer would ring only once all goroutines wait
	deadline time.Time
	waiters  int // the timer wakes only one, which must set the alarm for the next before it returns
}

func newAlarm() alarm {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return alarm{timer: t, broken: make(chan struct{})}
}

func (a *alarm) expired() bool { return !a.deadline.IsZero() && !time.Now().Before(a.deadline) }

// set rings at the given time or at the deadline, whichever is first. The zero time means never.
func (a *alarm) set(at time.Time) {
	if at.IsZero() || !a.deadline.IsZero() && a.deadline.Before(at) {
		at = a.deadline
	}
	if at.IsZero() {
		a.timer.Stop()
		return
	}
	a.timer.Reset(time.Until(at))
}

// wait releases mu until the alarm rings.
func (a *alarm) wait(mu *sync.Mutex) {
	a.waiters++
	mu.Unlock()
	select {
	case <-a.timer.C:
	case <-a.broken:
	}
	mu.Lock()
	a.waiters--
}
