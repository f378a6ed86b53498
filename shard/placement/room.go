package placement

import (
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// fits reports whether a node already holds a replica of g or has enough disk space for one. The node's free space must
// exceed its disk reserve by twice the group's size, so that the replica does not have to be moved away again soon.
// Replicas that are still being copied to the node count as used space.
func (p *planner) fits(id shard.NodeID, g *shard.Group) bool {
	n := p.v.Nodes[id]
	if g.ID == shard.Meta || g.Has(id) {
		return true
	}
	return !n.Full && (n.FreeBytes == 0 || n.FreeBytes-p.coming[id] >= p.r.ReserveBytes+2*p.v.Group[g.ID].Bytes)
}

// expectBytes records how many bytes each node will receive when the replicas of g move to the nodes listed in `keep`.
// It also records which nodes will lose a replica.
func (p *planner) expectBytes(g *shard.Group, keep []shard.NodeID) {
	c := p.v.Group[g.ID]
	for _, id := range keep {
		if !slices.Contains(c.Voters, id) && !p.caughtUp(id, g.ID, &c) {
			p.coming[id] += c.Bytes
		}
	}
	for _, id := range g.Replicas {
		p.relieved[id] = p.relieved[id] || !slices.Contains(keep, id)
	}
}

// relief returns a node that can take over the replica of g from a node with a full disk, without spreading the group
// less evenly over the zones. A full node gives up one replica at a time, because removing a single replica may
// already free enough space.
func (p *planner) relief(keep []shard.NodeID, g *shard.Group) (shard.NodeID, bool) {
	for _, full := range keep {
		if g.ID == shard.Meta || !p.v.Nodes[full].Full || p.relieved[full] {
			continue
		}
		rest := except(keep, full)
		if id, ok := p.best(rest, g, full); ok && p.zones.neighbors(rest, id) <= p.zones.neighbors(rest, full) {
			return id, true
		}
	}
	return "", false
}
