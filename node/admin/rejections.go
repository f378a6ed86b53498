package admin

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// addRejections reports the copies of data directories that nodes have rejected. A copy that has stopped while its node runs endangers
// nothing, so it is only a hint.
func (r *ClusterReport) addRejections(answers map[shard.NodeID]answer) {
	var told []shard.Rejection
	for _, by := range r.Nodes {
		for _, c := range answers[by.Node].status.Rejections {
			i := slices.IndexFunc(r.Nodes, func(n NodeReport) bool { return n.Node == c.Node })
			if i < 0 || slices.Contains(told, c) {
				continue
			}
			told = append(told, c)
			switch {
			case c.Outdated && !r.Nodes[i].Reachable:
				r.Nodes[i].Outdated = true
				r.worsen(Degraded, "node %s was started at %s from an outdated copy of its data directory, and was rejected", c.Node, c.Peer)
			default:
				r.Hints = append(r.Hints, fmt.Sprintf("a copy of the data directory of node %s was started at %s, and was rejected: "+
					"do not start it again; a new node needs an empty data directory", c.Node, c.Peer))
			}
		}
	}
}

// addDiverged reports the replicas of a node that have stopped because they differ from the others.
func (r *ClusterReport) addDiverged(node shard.NodeID, all []shard.Divergence) {
	for _, d := range all {
		r.worsen(Degraded, "the replica of Raft group %d on node %s has diverged and is stopped, with its data kept: %s", d.Group, node, d.Reason)
	}
}
