package raftgroup

import "github.com/chatnode/chatnode/fsm"

// Limits on deferred commands. The push worker waits for 256 commands at most, and would stall if all of them were deferred.
const (
	deferredPerGroup = 7
	deferredPerNode  = 128
)

// deferral lets commands that are [fsm.Deferrable] share log entries. An entry costs a network round trip and a sync on every replica, which
// is far more than a small command costs, and most commands of a chat workload are read positions and records of notifications.
//
// Such commands start at most one entry per tick of [Host.upkeep]. Otherwise they wait for the next entry or tick, so they are not delayed in
// a quiet Raft group, and hardly in a busy one. The queue keeps its order. The fields are guarded by proposer.mu.
type deferral struct {
	mayDefer int  // how many commands may be deferred at a time
	urgent   bool // the queue has a command that is not deferred
	spent    bool // deferrable commands have started an entry since the last tick
}

// noteQueued is called for each command that is added to the queue.
func (d *deferral) noteQueued(cmd []byte) {
	switch {
	case d.urgent:
	case !fsm.Deferrable(cmd):
		d.urgent = true
	case !d.spent:
		d.urgent, d.spent = true, true
	}
}

// tick releases the deferred commands. Its argument is the number of Raft groups on this node.
func (p *proposer) tick(groups int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spent = p.releaseDeferred()
	p.mayDefer = min(deferredPerGroup, deferredPerNode/max(groups, 1))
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
