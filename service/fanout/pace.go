package fanout

import (
	"runtime"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Calling a watcher only queues its connection for one of the goroutines that write. Whatever else
// they have to write waits behind it, so a large audience is called in slices, with pauses between them.
const (
	slicePerProc = 16 // watchers in a slice, for each processor
	slicesAtOnce = 16 // an audience of up to so many slices is called without a pause
	paceFactor   = 8  // an audience keeps the writers busy for one part in so many

	// Bounds of the time that one watcher is taken to cost. The upper one keeps a node that is slow for
	// other reasons from delaying small audiences.
	costLeast = 250 * time.Nanosecond
	costMost  = 12 * time.Microsecond
)

// pace measures how fast the watchers of an audience are served, which depends on the number of
// processors, on TLS and on the other load. It is guarded by the topic's lock.
type pace struct {
	slice int           // watchers in a slice
	cost  time.Duration // elapsed time for each watcher, smoothed

	calledAt int64 // when the last slice was called, as mono.Now
	called   int   // its watchers
	served   int   // how many have taken entries since
}

func newPace(now int64) pace {
	procs := runtime.GOMAXPROCS(0)
	const write = 10 * time.Microsecond // a guess for the first slices
	return pace{slice: slicePerProc * procs, cost: max(write/time.Duration(procs), costLeast), calledAt: now}
}

// atOnce is the most watchers that are called without a pause.
func (p *pace) atOnce() int { return slicesAtOnce * p.slice }

// call notes that n watchers are called now.
func (p *pace) call(n int, now int64) {
	if p.measures() && p.served < p.called/2 {
		p.learn(costMost) // the writers have not kept up
	}
	p.calledAt, p.called, p.served = now, n, 0
}

// serve notes that a watcher takes entries. It times the first half of a slice: clients that have
// stalled take theirs at any time, or never.
func (p *pace) serve() {
	if p.served++; p.measures() && p.served == p.called/2 {
		p.learn(mono.Since(p.calledAt) / time.Duration(p.served))
	}
}

// measures reports whether the last slice is large enough to say something about the cost.
func (p *pace) measures() bool { return p.called >= slicePerProc }

func (p *pace) learn(cost time.Duration) {
	p.cost += (min(max(cost, costLeast), costMost) - p.cost) / 8
}

// nextAt is when more of so many watchers may be called.
func (p *pace) nextAt(watchers int) int64 {
	if watchers < roundsFrom {
		return p.calledAt
	}
	each := min(paceFactor*p.cost, roundMax/time.Duration(watchers))
	return p.calledAt + int64(min(time.Duration(p.called)*each, roundMax))
}
