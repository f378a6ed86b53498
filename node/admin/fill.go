package admin

import (
	"github.com/chatnode/chatnode/shard"
)

// CopyReport is the progress of a node that is copying Raft groups from other nodes. It covers all conversation groups that the placement
// map assigns to the node, including the complete ones and those whose turn has not come. Sizes are uncompressed, like [GroupReport.Bytes].
type CopyReport struct {
	Groups         int   `json:"groups"`
	GroupsDone     int   `json:"groups_done"`
	Bytes          int64 `json:"bytes"`
	BytesDone      int64 `json:"bytes_done"`
	BytesPerSecond int64 `json:"bytes_per_second"`       // 0 while no data arrives, or if the node is too old to report it
	RemainingMS    int64 `json:"remaining_ms,omitempty"` // at that rate
}

// addCopies sets [NodeReport.Copy] for the reachable nodes that lack the data of a Raft group.
func (r *ClusterReport) addCopies() {
	byNode := make(map[shard.NodeID]CopyReport)
	for i := range r.Groups {
		g := &r.Groups[i]
		if g.Group == shard.Meta {
			continue
		}
		for _, p := range g.Replicas {
			c := byNode[p.Node]
			c.add(g, p)
			byNode[p.Node] = c
		}
	}
	for i := range r.Nodes {
		c := byNode[r.Nodes[i].Node]
		if !r.Nodes[i].Reachable || c.GroupsDone == c.Groups {
			continue
		}
		if c.BytesPerSecond > 0 {
			c.RemainingMS = int64(1000 * float64(c.Bytes-c.BytesDone) / float64(c.BytesPerSecond))
		}
		r.Nodes[i].Copy = &c
	}
}

// add counts one replica of the node.
func (c *CopyReport) add(g *GroupReport, p ReplicaReport) {
	c.Groups++
	c.Bytes += g.Bytes
	switch {
	case p.incoming.Bytes > 0: // table files are compressed
		scale := float64(g.Bytes) / float64(p.incoming.Bytes)
		c.BytesDone += int64(scale * float64(min(p.incoming.Done, p.incoming.Bytes)))
		c.BytesPerSecond += int64(scale * p.incoming.BytesPerSec)
	case p.Applied > 0 || p.Lag == 0:
		c.GroupsDone++
		c.BytesDone += g.Bytes
	}
}
