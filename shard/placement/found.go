package placement

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Founders chooses the initial voters for count new Raft groups. Among the reachable nodes with free disk space, it
// prefers those with the fewest replicas, in different zones if possible. A new group starts with all its voters, so it
// never depends on a single node.
func Founders(v *View, r Rules, count int) ([][]shard.NodeID, error) {
	p := &planner{v: v, r: r}
	p.measure()
	want := voters(p.copies(1), 0)
	var all [][]shard.NodeID
	for i := range count {
		g := &shard.Group{ID: shard.GroupID(len(v.Map.Groups) + i)}
		var set []shard.NodeID
		for len(set) < want {
			id, ok := p.best(set, g, "")
			if !ok {
				return nil, chat.E("add groups", chat.Conflict, fmt.Sprintf(
					"a new Raft group needs %d reachable nodes with free disk space, but has only %d: start, remove or add nodes first", want, len(set)), nil).
					WithReason(chat.ReasonNotEnoughNodes).WithArgs(chat.Args{Limit: int64(want)})
			}
			set = append(set, id)
			p.addLoad(id, 1)
		}
		all = append(all, set)
	}
	return all, nil
}

// Restored chooses the voters of the Raft groups of a cluster that is being restored. sizes and the result are indexed by group, starting
// with group 1. Groups that have replicas in the map keep them. The others are placed as in [Founders], the largest first, but may use all
// space above the reserve. If that is not enough, some nodes get more than fits, which the caller must check.
func Restored(v *View, r Rules, sizes []int64) [][]shard.NodeID {
	p := &planner{v: v, r: r}
	p.measure()
	all, order := make([][]shard.NodeID, len(sizes)), make([]int, len(sizes))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(sizes[b], sizes[a]) })
	for _, i := range order {
		g := &v.Map.Groups[i+1]
		all[i] = slices.Clone(g.Replicas)
		for len(g.Replicas) == 0 && len(all[i]) < voters(p.copies(g.ID), 0) {
			p.r.ReserveBytes = r.ReserveBytes + sizes[i]
			id, ok := p.best(all[i], g, "")
			if !ok {
				p.r.ReserveBytes = math.MinInt64
				id, _ = p.best(all[i], g, "")
			}
			all[i] = append(all[i], id)
			p.addLoad(id, 1)
			p.coming[id] += sizes[i]
		}
	}
	return all
}

// Refills predicts the nodes to which the planner will copy the replicas that Raft groups lack, if every node has room. The result is
// indexed like that of [Restored].
func Refills(v *View, r Rules) [][]shard.NodeID {
	p := &planner{v: v, r: r}
	p.measure()
	all := make([][]shard.NodeID, len(v.Map.Groups)-1)
	for i := range all {
		g := &v.Map.Groups[i+1]
		for len(g.Replicas)+len(all[i]) < p.copies(g.ID) {
			id, ok := p.best(slices.Concat(g.Replicas, all[i]), g, "")
			if !ok {
				break
			}
			all[i] = append(all[i], id)
			p.addLoad(id, 1)
		}
	}
	return all
}

// beginning reports whether a newly added group is still at epoch 1, the first version of its placement. At that epoch,
// each of the group's nodes bootstraps the group by writing the first Raft log entry. The group must move to a later
// epoch before it receives slots. From then on, a replica whose disk is wiped starts empty and without a vote, instead
// of bootstrapping again.
func (p *planner) beginning(g *shard.Group) bool {
	return g.ID != shard.Meta && g.Epoch == 1 && len(g.Replicas) > 1 && p.v.Map.SlotsOf(g.ID).Len() == 0
}

// Obstacle returns the reason why a slot move of the given size between two groups should not start now, or "" if it
// can start. Restoring missing replicas takes priority over moving slots.
func Obstacle(v *View, r Rules, from, to shard.GroupID, bytes int64) string {
	p := &planner{v: v, r: r}
	p.measure()
	return p.obstacle(from, to, bytes)
}

func (p *planner) obstacle(from, to shard.GroupID, bytes int64) string {
	for _, id := range []shard.GroupID{from, to} {
		if why := p.unready(id); why != "" {
			return why
		}
	}
	for _, id := range p.v.Map.Groups[to].Replicas {
		if n := p.v.Nodes[id]; n.Full || n.FreeBytes > 0 && n.FreeBytes < p.r.ReserveBytes+2*bytes {
			return fmt.Sprintf("node %s has too little free disk space", id)
		}
	}
	return ""
}

// unready returns the reason why a group can take part in no slot move now, or "".
func (p *planner) unready(id shard.GroupID) string {
	g := &p.v.Map.Groups[id]
	if i := slices.IndexFunc(g.Replicas, func(n shard.NodeID) bool { return !p.up(n) }); i >= 0 {
		return fmt.Sprintf("node %s is unreachable", g.Replicas[i])
	}
	switch c, led := p.v.Group[id]; {
	case !led:
		return fmt.Sprintf("group %d has no leader", id)
	case c.Level < p.v.Map.Level || p.beginning(g):
		return fmt.Sprintf("group %d is being set up", id)
	case len(g.Replicas) > p.copies(id) || len(c.Voters) < voters(len(g.Replicas), 0):
		return fmt.Sprintf("a replica of group %d is still catching up", id)
	}
	return ""
}
