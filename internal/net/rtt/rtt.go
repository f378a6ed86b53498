// Package rtt adapts limits that were chosen for a LAN to the measured round-trip time between a process and the nodes.
//
// Only short timeouts adapt: those after which a caller retries or continues without a response. The deadlines of requests, the Raft
// timeouts and the bound on revocation are the same at any distance.
package rtt

import (
	"sync/atomic"
	"time"
)

const (
	lanMax   = 20 * time.Millisecond // a shorter round-trip time changes nothing, because the limits for a LAN allow for it
	extraMax = time.Second

	// OverlapMax is the highest result of [Estimate.Overlap].
	OverlapMax = 16
)

// Estimate is a round-trip time that may change. It is safe for concurrent use. A nil Estimate stands for a LAN.
type Estimate struct{ ns atomic.Int64 }

// Of returns an estimate with an initial value.
func Of(d time.Duration) *Estimate {
	e := new(Estimate)
	e.Set(d)
	return e
}

// Set replaces the round-trip time.
func (e *Estimate) Set(d time.Duration) { e.ns.Store(int64(d)) }

// Get returns the round-trip time.
func (e *Estimate) Get() time.Duration {
	if e == nil {
		return 0
	}
	return time.Duration(e.ns.Load())
}

// Far reports whether the round-trip time exceeds that of a LAN.
func (e *Estimate) Far() bool { return e.Get() >= lanMax }

// Timeout extends a timeout for a LAN by two round trips, which allows for a redirect or a retransmission. It adds at most one second.
func (e *Estimate) Timeout(lan time.Duration) time.Duration {
	if !e.Far() {
		return lan
	}
	return lan + min(2*e.Get(), extraMax)
}

// Overlap returns the factor by which to raise a limit on concurrent requests. A distant request spends most of its time on the network,
// so the limit for a LAN would cap the throughput.
func (e *Estimate) Overlap() int { return min(1+int(e.Timeout(0)/lanMax), OverlapMax) }
