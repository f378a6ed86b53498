package sim

import (
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/test/sim/simnet"
)

// SlowNetwork applies the delay, loss and bandwidth of a rule to the machine's packets, until heal is called. Each direction has its own
// bandwidth. If the rule has a Match, it selects among those packets.
func (m *Machine) SlowNetwork(rule simnet.Rule) (heal func()) {
	own := simnet.Between(m.Host)
	impair := func(sent bool) func() {
		r := rule
		r.Match = func(from, to netip.Addr) bool {
			return own(from, to) && (from == m.Host) == sent && (rule.Match == nil || rule.Match(from, to))
		}
		return m.c.Net.Impair(r)
	}
	healSent, healReceived := impair(true), impair(false)
	return func() { healSent(); healReceived() }
}

// SlowSyncs adds a delay to the syncs of all files and directories, until heal is called. That includes the Raft term and vote, but not
// what Pebble syncs with a lock held, such as its manifest. The machine must use the default Raft log.
func (m *Machine) SlowSyncs(d time.Duration) (heal func()) { return extend(&m.syncTime, d) }

// SlowReads adds a delay to each read of a table file, until heal is called. Only a node whose tables exceed its cache reads them
// regularly: see [Config.Sizes].
func (m *Machine) SlowReads(d time.Duration) (heal func()) { return extend(&m.readTime, d) }

func extend(total *atomic.Int64, d time.Duration) (undo func()) {
	total.Add(int64(d))
	return func() { total.Add(-int64(d)) }
}

// awaitDisk lets a disk operation take time, if that is possible.
func (p *Process) awaitDisk(delay *atomic.Int64) {
	if d := time.Duration(delay.Load()); d > 0 && !callerHoldsMutex() {
		select {
		case <-time.After(d):
		case <-p.exited:
		}
	}
}

// lockHolders are the functions that use the disk while they hold a [sync.Mutex], or while the holder of one waits for them.
var lockHolders = []string{
	"pebble/v2.Open", "pebble/v2.(*DB).Close", "pebble/v2.(*DB).ingest", "pebble/v2.(*versionSet).UpdateVersionLocked",
	"store.(*GroupState).swap", "sim.(*Process).Inspect",
}

// callerHoldsMutex reports whether one of the lockHolders is on the stack. If the disk made it wait, virtual time would stop as soon as
// another goroutine needs the mutex.
func callerHoldsMutex() bool { return calledBy(lockHolders...) }

// calledBy reports whether a function whose name ends in one of the given ones is on the stack.
func calledBy(names ...string) bool {
	var callers [128]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(frame.Function, name) }) {
			return true
		}
	}
	return false
}
