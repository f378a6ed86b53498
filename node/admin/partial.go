package admin

import (
	"slices"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

const reconnectMS = 5000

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
			switch target := answers[to].status; {
			case target.Node != to, listed[BrokenLink{to, from}]:
			case target.UptimeMS < reconnectMS:
				r.worsen(Degraded, "%s %s has not connected to node %s yet, which has just started", kind, from, to)
			default:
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
			r.worsen(Degraded, "node %s cannot reach a quorum, and sends its clients to other servers: check its network, and ask another node", n.Node)
		}
		if h.SlowDisk {
			r.worsen(Degraded, "node %s has a slow disk, so it avoids leading Raft groups: check or replace the disk", n.Node)
		} else if h.IsSlow() {
			r.worsen(Degraded, "node %s is slow compared with its peers, so it avoids leading Raft groups: check its %s", n.Node, h.Slow)
		}
	}
	for _, f := range r.Frontends {
		addLinks("front-end", f.ID, f.Unreachable)
	}
}

// addStalled reports the voters that run, but do not keep up with their leader.
func (r *ClusterReport) addStalled(v *placement.View) {
	for _, g := range r.Groups {
		for i := range g.Replicas {
			p := &g.Replicas[i]
			if p.Stalled = p.Voter && slices.Contains(v.Nodes[p.Node].Stalled, g.Group); p.Stalled {
				r.worsen(Degraded, "the replica of Raft group %d on node %s is not keeping up with its leader: keep the other nodes running", g.Group, p.Node)
			}
		}
	}
}
