package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/shard"
)

// LostForGood is the advice for a cluster whose majority cannot be restarted.
const LostForGood = "only if the disks of those nodes are permanently lost: restart the remaining nodes with cluster.abandon, " +
	"and run chatnode init --recover to build a new cluster from their data (docs/operations/disaster-recovery.md)"

// advice returns the operator's next steps for unavailable replicas, most urgent first. The console's health.js
// implements the same rules.
func (r *ClusterReport) advice() []string {
	if out := r.quorumAdvice(); len(out) > 0 {
		return out // nodes cannot be added or removed without a quorum
	}
	out, hasDiverged, irreplaceable := []string{}, r.divergedNodes(), r.irreplaceableNodes()
	for _, n := range r.Nodes {
		switch {
		case n.State != "active":
		case hasDiverged[n.Node]:
			out = append(out, fmt.Sprintf("replace node %s, which has diverged: add another node and then run chatnode nodes remove %[1]s; "+
				"keep its data directory, which may hold messages that the others lack (docs/operations/disaster-recovery.md)", n.Node))
		case n.Reachable:
		case n.Outdated:
			out = append(out, fmt.Sprintf("start node %s from its latest data directory; if that is lost, add a node with an empty data directory "+
				"and run chatnode nodes remove %[1]s", n.Node))
		case !irreplaceable[n.Node]:
			out = append(out, fmt.Sprintf("start node %s; if it is permanently lost, run chatnode nodes remove %[1]s", n.Node))
		default:
			out = append(out, fmt.Sprintf("start node %s; if it is permanently lost, add another node and then run chatnode nodes remove %[1]s", n.Node))
		}
	}
	if len(r.Nodes) == 2 {
		out = append(out, "a two-node cluster cannot tolerate a node failure: add a third node")
	}
	return out
}

// quorumAdvice returns the next steps for the Raft groups that have lost their quorum.
func (r *ClusterReport) quorumAdvice() (out []string) {
	outdated := make(map[shard.NodeID]bool)
	for _, n := range r.Nodes {
		outdated[n.Node] = n.Outdated
	}
	for _, g := range r.Groups {
		var silent, unusable []string
		for _, p := range g.Replicas {
			switch {
			case p.Role == diverged, outdated[p.Node]:
				unusable = append(unusable, string(p.Node))
			case p.Role == unreachable:
				silent = append(silent, string(p.Node))
			}
		}
		needed := len(silent) + len(unusable) - (len(g.Replicas)-1)/2
		text := fmt.Sprintf("quorum is lost: start at least %d of the nodes %s", needed, strings.Join(silent, ", "))
		if len(unusable) == 0 {
			text += "; the cluster then resumes without data loss"
		}
		switch {
		case g.Leader != "" || needed <= 0:
		case needed > len(silent):
			return []string{fmt.Sprintf("quorum is lost, and the data of %s is outdated or has diverged, so restarting does not help: "+
				"unless you have later data directories of those nodes, keep every data directory, restart all nodes with cluster.abandon, "+
				"and run chatnode init --recover (docs/operations/disaster-recovery.md)", strings.Join(unusable, ", "))}
		case !slices.Contains(out, text):
			out = append(out, text)
		}
	}
	if len(out) > 0 {
		out = append(out, LostForGood)
	}
	return out
}

func (r *ClusterReport) divergedNodes() map[shard.NodeID]bool {
	nodes := make(map[shard.NodeID]bool)
	for _, g := range r.Groups {
		for _, p := range g.Replicas {
			if p.Role == diverged {
				nodes[p.Node] = true
			}
		}
	}
	return nodes
}

// copiesHint warns that the cluster has too few nodes for the configured number of replicas. Such a cluster still counts as healthy, because
// every cluster starts that way.
func (r *ClusterReport) copiesHint(wanted int) []string {
	switch nodes := len(r.Nodes); {
	case nodes >= wanted:
		return nil
	case nodes == 1:
		return []string{fmt.Sprintf("the data has only one copy, although cluster.replicas is %d: it is lost with this node's disk until more nodes join", wanted)}
	default:
		return []string{fmt.Sprintf("the data has at most %d copies, although cluster.replicas is %d: add more nodes", nodes, wanted)}
	}
}

// irreplaceableNodes returns the nodes with a replica of a conversation group (a Raft group that stores conversations) that no other node
// can take over.
func (r *ClusterReport) irreplaceableNodes() map[shard.NodeID]bool {
	able, nodes := make(map[shard.NodeID]bool), make(map[shard.NodeID]bool)
	for _, n := range r.Nodes {
		if n.Reachable && n.State == "active" && !n.DiskFull {
			able[n.Node] = true
		}
	}
	for _, g := range r.Groups {
		spare := len(able)
		for _, p := range g.Replicas {
			if able[p.Node] {
				spare--
			}
		}
		if g.Group != shard.Meta && spare == 0 {
			for _, p := range g.Replicas {
				nodes[p.Node] = true
			}
		}
	}
	return nodes
}
