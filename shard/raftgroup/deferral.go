package raftgroup

import (
	"time"

	"github.com/chatnode/chatnode/fsm"
)

const (
	// Limits on deferred commands. The push worker waits for 256 commands at most, and would stall if all of them were deferred.
	deferredPerGroup = 14
	deferredPerNode  = 128

	busyCommands = 4 // in the last two ticks; about half of the deferred commands then find an entry within [fsm.BriefDeferral]
)

// deferral lets commands for which nobody waits share log entries. An entry costs a network round trip and a sync on every replica, which
// is far more than a small command costs, and most commands of a chat workload are read positions and records of notifications.
//
//   - In a busy Raft group, [fsm.BrieflyDeferrable] commands wait for the entry of another command, for at most [fsm.BriefDeferral].
//   - In any other, [fsm.Deferrable] commands start at most one entry per tick of [Host.upkeep], and otherwise wait for the next entry or
//     tick. They are therefore not delayed in a quiet group.
//
// The queue keeps its order. The fields are guarded by proposer.mu.
type deferral struct {
	mayDefer int  // how many commands may be deferred at a time
	urgent   bool // the queue has a command that is not deferred
	spent    bool // deferrable commands have started an entry since the last tick

	others  [2]int      // the commands that cannot be deferred, since the last tick and in the period before it
	busy    bool        // as of the last tick
	timeout *time.Timer // ends a brief deferral
}

// noteQueued is called for each command that is added to the queue. The caller must hold p.mu.
func (p *proposer) noteQueued(cmd []byte) {
	switch {
	case !fsm.BrieflyDeferrable(cmd):
		p.urgent = true
		p.others[0]++
	case p.urgent:
	case p.busy:
		if len(p.queue)-p.head == 1 {
			p.timeout.Reset(fsm.BriefDeferral)
		}
	case !fsm.Deferrable(cmd):
		p.urgent = true
	case !p.spent:
		p.urgent, p.spent = true, true
	}
}

// tick decides whether the group is busy, and releases the commands that wait for a tick. Its argument is the number of Raft groups on this
// node.
func (p *proposer) tick(groups int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spent = !p.busy && p.releaseDeferred()
	p.busy, p.others = p.others[0]+p.others[1] >= busyCommands, [2]int{0, p.others[0]}
	p.mayDefer = min(deferredPerGroup, deferredPerNode/max(groups, 1))
}

// endBriefDeferral is the function of the timer.
func (p *proposer) endBriefDeferral() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.releaseDeferred()
}

// releaseDeferred ends the wait of the deferred commands, and reports whether there were any. The caller must hold p.mu.
func (p *proposer) releaseDeferred() bool {
	if p.urgent || p.head == len(p.queue) {
		return false
	}
	p.urgent = true
	p.work.Signal()
	return true
}
