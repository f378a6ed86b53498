package fanout

import (
	"runtime"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Notifying a subscribed session only queues its connection for a writer goroutine, and all other writes wait behind the queued
// connections. A conversation with many subscribers therefore notifies them in batches (called slices), each when the writers have
// nearly finished the previous one.
const (
	slicePerProc = 32 // watchers in one slice, for each CPU core; other messages wait for a slice at each step of their way
	slicesAtOnce = 32 // an audience of up to this many slices is notified without pauses, which takes a few milliseconds
	stallFactor  = 8  // watchers that take this many times as long as expected are not waited for

	// A conversation uses at most 1/roundFactor of the writers' time. The pause between its rounds saves CPU time, because a round delivers
	// several entries together.
	roundFactor = 3

	// Bounds on the estimated time to serve one subscriber. The upper bound keeps conversations with few subscribers from being delayed
	// when the node is slow for unrelated reasons.
	costLeast = 250 * time.Nanosecond
	costMost  = 12 * time.Microsecond
)

// pace measures how fast new entries are sent to a set of subscribed sessions. The speed depends on the number of CPU cores, on TLS and on
// other load. A pace is guarded by the lock of the conversation's [topic].
type pace struct {
	slice int           // watchers per slice
	cost  time.Duration // moving average of the elapsed time per watcher

	calledAt int64 // when the last slice was notified, from mono.Now
	called   int   // number of watchers in that slice
	served   int   // number of watchers that have fetched entries since calledAt
	queued   int   // number of notified watchers that are still expected to fetch entries
}

func newPace(now int64) pace {
	procs := runtime.GOMAXPROCS(0)
	const write = 10 * time.Microsecond // initial estimate, used for the first slices
	return pace{slice: max(slicePerProc*procs, roundsFrom), cost: max(write/time.Duration(procs), costLeast), calledAt: now}
}

// atOnce returns the maximum number of subscribed sessions that are notified without a pause.
func (p *pace) atOnce() int { return slicesAtOnce * p.slice }

// call records that n watchers (subscribed sessions) are being notified now.
func (p *pace) call(n int, now int64) {
	if p.measures() && p.served < p.called/2 {
		p.learn(costMost) // the writers have not kept up
	}
	if p.queued > p.slice/2 {
		p.queued = 0
	}
	p.calledAt, p.called, p.served, p.queued = now, n, 0, p.queued+n
}

// serve records that a notified subscriber has fetched its entries. Only the first half of each batch of subscribers is timed, because
// stalled clients fetch late or never. It reports whether the next slice has become due.
func (p *pace) serve() (due bool) {
	if p.served++; p.measures() && p.served == p.called/2 {
		p.learn(mono.Since(p.calledAt) / time.Duration(p.served))
	}
	p.queued = max(p.queued-1, 0)
	return p.queued == p.slice/2
}

// measures reports whether the last batch of notified subscribers was large enough to estimate the time needed per subscriber.
func (p *pace) measures() bool { return p.called >= roundsFrom }

func (p *pace) learn(cost time.Duration) {
	p.cost += (min(max(cost, costLeast), costMost) - p.cost) / 8
}

// sliceAt returns when the next slice of a round may be notified, given the total number of watchers.
func (p *pace) sliceAt(watchers int) int64 {
	if p.queued <= p.slice/2 {
		return p.calledAt
	}
	return p.calledAt + int64(time.Duration(p.called)*min(stallFactor*p.cost, roundMax/time.Duration(watchers)))
}

// period returns the minimum time between the starts of two rounds.
func (p *pace) period(watchers int) time.Duration {
	if watchers < roundsFrom {
		return 0
	}
	return min(time.Duration(watchers)*roundFactor*p.cost, roundMax)
}
