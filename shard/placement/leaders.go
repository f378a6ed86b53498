package placement

import (
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// Spread gives the one transfer that makes the leaders most even, if any. It
// counts conversation groups only; the meta group may be led anywhere.
func Spread(v *View, r Rules) (Step, bool) {
	p := &planner{v: v, r: r}
	p.measure()
	var best Step
	gain := 1 // a difference of one is even
	for i := 1; i < len(v.Map.Groups); i++ {
		g := shard.GroupID(i)
		c, ok := v.Group[g]
		if _, moving := v.Map.MoveOf(g); !ok || moving { // another leader would begin the copy of its slots again
			continue
		}
		if slices.ContainsFunc(v.Map.Groups[i].Replicas, func(id shard.NodeID) bool { return p.copying(id, g) }) {
			continue // another leader has other table files, so the copy would start over
		}
		for _, to := range c.Voters {
			d := p.leads[c.Leader] - p.leads[to]
			if d > gain && !v.Nodes[to].Full && !v.Nodes[to].Health.Probation && slices.Contains(p.active, to) && p.mayLead(to, g, &c) {
				best, gain = Step{Kind: Transfer, Group: g, Node: to}, d
			}
		}
	}
	return best, gain > 1
}

// replacementLeader chooses the voter that takes over a Raft group from a leader whose disk is full, because such a leader rejects
// all writes. It prefers the voter that leads the fewest groups. If no quorum of voters has free space, the leader stays: its
// rejections keep the full replicas from running out of space completely, which would stall the group.
func (p *planner) replacementLeader(g shard.GroupID, c *GroupView) (shard.NodeID, bool) {
	if !p.v.Nodes[c.Leader].Full {
		return "", false
	}
	candidates := slices.DeleteFunc(slices.Clone(c.Voters), func(id shard.NodeID) bool { return !p.up(id) || p.v.Nodes[id].Full })
	if len(candidates) <= len(c.Voters)/2 {
		return "", false
	}
	candidates = slices.DeleteFunc(candidates, func(id shard.NodeID) bool { return !p.mayLead(id, g, c) })
	if len(candidates) == 0 {
		return "", false
	}
	to := slices.MinFunc(candidates, func(a, b shard.NodeID) int { return p.leads[a] - p.leads[b] })
	p.leads[to] += btoi(g != shard.Meta)
	return to, true
}
