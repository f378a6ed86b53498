package attachments

import (
	"slices"

	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

// Locator finds the attachment directories of the nodes in the placement map.
type Locator struct {
	Self   shard.NodeID
	Local  *files.Dir // nil on a front-end
	Map    func() *shard.Map
	Up     func(shard.NodeID) bool           // reports whether a node is reachable
	Rank   func([]shard.NodeID)              // sorts nodes by health and distance
	Remote func(shard.NodeID) quorum.Replica // returns a handle for another node's directory
}

// Replicas returns the attachment directories of a Raft group's replicas: the local one first, then reachable
// nodes by their rank, then the rest.
func (l Locator) Replicas(g shard.GroupID) []quorum.Replica {
	var own, up, down []quorum.Replica
	if row, ok := l.Map().Group(g); ok {
		ranked := slices.Clone(row.Replicas)
		l.Rank(ranked)
		for _, id := range ranked {
			switch {
			case id == l.Self && l.Local != nil:
				own = append(own, l.Local)
			case l.Up(id):
				up = append(up, l.Remote(id))
			default:
				down = append(down, l.Remote(id))
			}
		}
	}
	return slices.Concat(own, up, down)
}

// Others returns the attachment directories of the nodes that have no replica of Raft group g. Nodes that are the
// source of a slot move come first. They are included even if they are unreachable, so that their files are not
// considered lost. Other nodes are included only if they are reachable.
func (l Locator) Others(g shard.GroupID) []quorum.Replica {
	m := l.Map()
	row, ok := m.Group(g)
	if !ok {
		return nil
	}
	move, moving := m.MoveOf(g)
	var from, rest []quorum.Replica
	for i := range m.Nodes {
		switch id := m.Nodes[i].ID; {
		case row.Has(id):
		case id == l.Self && l.Local != nil:
			from = slices.Insert(from, 0, quorum.Replica(l.Local))
		case moving && m.Groups[move.From].Has(id):
			from = append(from, l.Remote(id))
		case l.Up(id):
			rest = append(rest, l.Remote(id))
		}
	}
	return append(from, rest...)
}
