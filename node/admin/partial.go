package admin

import (
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// BrokenLink is a pair of running processes of which the first cannot connect directly to the second. The reverse may also be true.
type BrokenLink struct {
	From shard.NodeID `json:"from"` // a node or a front-end
	To   shard.NodeID `json:"to"`
}

// addPartialFailures reports the machines that run, but only partly work.
func (r *ClusterReport) addPartialFailures(answers map[shard.NodeID]answer) {
	listed := make(map[BrokenLink]bool)
	addLinks := func(kind string, from shard.NodeID, unreachable []shard.NodeID) {
		for _, to := range unreachable {
			if answers[to].status.Node == to && !listed[BrokenLink{to, from}] {
				listed[BrokenLink{from, to}] = true
				r.BrokenLinks = append(r.BrokenLinks, BrokenLink{from, to})
				r.worsen(Degraded, "the link between %s %s and node %s is broken: check the network and the firewalls between them", kind, from, to)
			}
		}
	}
	for _, n := range r.Nodes {
		h := answers[n.Node].status.Health
		addLinks("node", n.Node, h.Unreachable)
		if h.CutOff {
			r.worsen(Degraded, "node %s cannot reach a quorum, and sends its clients to other servers: check its network", n.Node)
		}
		if h.SlowDisk {
			r.worsen(Degraded, "node %s has a slow disk, so it avoids leading Raft groups: check or replace the disk", n.Node)
		}
	}
	for _, f := range r.Frontends {
		addLinks("front-end", f.ID, f.Unreachable)
	}
}

// stalled reports whether a running replica has lost its leader, or lacks an entry that was committed several seconds ago.
func (p *ReplicaReport) stalled(due uint64) bool {
	return p.Role == "candidate" || p.Role == "stopped" || p.Role == "follower" && max(p.Last, p.Applied) < due
}

// dependable returns, for each Raft group, voters of which any majority could commit an entry promptly and without a relay.
func (r *ClusterReport) dependable() map[shard.GroupID][]shard.NodeID {
	slow, broken := make(map[shard.NodeID]bool), make(map[BrokenLink]bool)
	for _, n := range r.Nodes {
		slow[n.Node] = n.SlowDisk
	}
	for _, l := range r.BrokenLinks {
		broken[l], broken[BrokenLink{l.To, l.From}] = true, true
	}
	voters := make(map[shard.GroupID][]shard.NodeID)
	for _, g := range r.Groups {
		for _, p := range g.Replicas {
			apart := func(other shard.NodeID) bool { return broken[BrokenLink{p.Node, other}] }
			if p.Voter && !p.Stalled && !slow[p.Node] && !slices.ContainsFunc(voters[g.Group], apart) {
				voters[g.Group] = append(voters[g.Group], p.Node)
			}
		}
	}
	return voters
}
