package search

import (
	"context"
	"runtime"
	"time"

	"github.com/chatnode/chatnode/internal/cputime"
	"github.com/chatnode/chatnode/internal/mono"
)

// On an idle node, the indexer may use half of one CPU core, so that it catches up quickly after an import. The indexer's share shrinks as
// the load grows. Indexing each message on arrival costs more than storing it, whereas indexing many together is cheap.
const (
	idleParts    = 2
	busyParts    = 100 // applies when the node's other work uses a tenth of a core or more
	lookAtNode   = 200 * time.Millisecond
	pauseAtLeast = 10 * time.Millisecond
)

// Under steady load, that share is too small and the index would never catch up. A late index therefore takes more, as long as the node has
// capacity to spare. Idle CPU time is one sign of that. Small Raft log entries are another: Raft combines more commands in each entry as they
// queue up, so a node uses all the CPU time that it can get at almost any load, and keeps its throughput when it gets less. Larger entries
// mean that requests are already waiting. Writes then have priority, because searches return the same results with a late index.
const (
	lateAfter  = 3 * time.Second
	spareCores = 0.2 // idle CPU capacity that each worker leaves for bursts of requests
	largeEntry = 8   // commands per log entry; a limit of 40 doubles the latency of requests at half of peak load
)

// pace limits a worker's CPU use by pausing it.
type pace struct {
	proposed func() (commands, entries uint64) // see Deps.Proposed
	urgent   func() bool                       // the indexer must not pause, because it has to remove deleted text in time
	workers  int                               // how many workers share the idle CPU time

	parts     int           // the indexer may work for 1/parts of the time
	lateParts int           // replaces parts while the index is late, if it is smaller
	worked    time.Duration // work time that no pause has made up for yet

	// The fields below describe the last sample of the node's CPU use.
	looked int64         // time of the sample, from mono.Now
	used   time.Duration // the process's CPU time at the sample
	idle   time.Duration // the machine's idle time at the sample
	own    time.Duration // the indexer's work time since the sample

	commands, entries uint64 // the results of proposed at the sample
}

// pause is called after each unit of work, and sleeps long enough to keep the indexer within its permitted share of CPU time. It sleeps
// in short steps, because the share can grow during a pause of several seconds. The function lag returns the index's current lag.
func (p *pace) pause(ctx context.Context, worked time.Duration, lag func() time.Duration) error {
	p.worked += worked
	p.own += worked
	for {
		p.sample()
		parts := p.parts
		if lag() > lateAfter {
			parts = min(parts, p.lateParts)
		}
		if parts == 1 || p.urgent() {
			p.worked = 0
		}
		remaining := time.Duration(parts-1) * p.worked
		if remaining < pauseAtLeast {
			return nil
		}
		step := min(remaining, lookAtNode)
		if !mono.Sleep(ctx, step) {
			return context.Cause(ctx)
		}
		p.worked -= step / time.Duration(parts-1)
	}
}

// busy reports whether the node's other work has recently used a twentieth of a core, which is several times as much as an idle node uses.
func (p *pace) busy() bool {
	p.sample()
	return p.parts >= busyParts/2
}

// sample measures the node's CPU use and adjusts the indexer's share, unless it has done so recently.
func (p *pace) sample() {
	elapsed := mono.Since(p.looked)
	if elapsed < lookAtNode {
		return
	}
	used, idle := cputime.Used(), cputime.Idle()
	p.parts = busyParts
	if p.used > 0 {
		p.parts = partsOf(elapsed, used-p.used, p.own)
	}
	spare := float64(runtime.GOMAXPROCS(0)) - (used-p.used).Seconds()/elapsed.Seconds() // GOMAXPROCS reflects a container's CPU limit
	if idle > 0 {
		spare = min(spare, (idle-p.idle).Seconds()/elapsed.Seconds())
	}
	commands, entries := p.proposed()
	p.lateParts = adaptParts(p.lateParts, spare/float64(p.workers), commands-p.commands, entries-p.entries)
	p.commands, p.entries = commands, entries
	p.looked, p.used, p.idle, p.own = mono.Now(), used, idle, 0
}

// partsOf returns n such that the indexer may run for 1/n of the time. It computes n from the elapsed time, the CPU time that the whole
// process used, and the CPU time that the indexer itself used.
func partsOf(elapsed, used, own time.Duration) int {
	others := used - own*7/5 // compaction and garbage collection add to the indexer's cost
	return min(max(int(10*busyParts*others/elapsed), idleParts), busyParts)
}

// adaptParts doubles the share of a late indexer while the node has capacity to spare, and halves it otherwise. It takes the number of idle
// CPU cores, and the number of commands and log entries that the node has proposed since the last call.
func adaptParts(parts int, spare float64, commands, entries uint64) int {
	if spare > spareCores || commands < largeEntry*entries {
		return max(parts/2, 1)
	}
	return min(max(2*parts, 1), busyParts)
}
