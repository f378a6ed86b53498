package node

import (
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

// leaderJobs returns what a background job needs to work on the Raft groups that this node leads.
func (n *Node) leaderJobs() leaderjob.Host {
	return leaderjob.Host{
		Clock: n.clock,
		Level: n.agent.Level, Led: n.ledAndRaised, Propose: n.host.Propose, Failed: n.metrics.JobFailures(), Logger: n.log,
		View: func(g shard.GroupID) (fsm.View, error) { return n.host.View(g) },
	}
}

// ledAndRaised returns the Raft groups that this node leads, without those that have yet to be raised to the served level.
func (n *Node) ledAndRaised() []shard.GroupID {
	return slices.DeleteFunc(n.host.Led(), n.awaitsRaise)
}
