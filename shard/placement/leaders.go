package placement

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// Spread returns the next leadership transfer, if there is one. It first brings leaders into the preferred zone, and then evens them out
// without taking any from that zone. The meta group may be led anywhere: its leader runs the [Loop], which remembers a zone's failures only if
// it survives them.
func Spread(v *View, r Rules) (Step, bool) {
	p := &planner{v: v, r: r}
	p.measure()
	var best Step
	most := gain{evenness: 1} // a difference of one is even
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
			own := gain{preference: btoi(p.preferred(to)) - btoi(p.preferred(c.Leader)), evenness: p.leads[c.Leader] - p.leads[to]}
			if own.exceeds(most) && p.welcomesLeaders(to) && p.mayLead(to, g, &c) {
				best, most = Step{Kind: Transfer, Group: g, Node: to}, own
			}
		}
	}
	return best, best.Kind == Transfer
}

// gain is what a leadership transfer would improve.
type gain struct {
	preference int // 1 if it leads into the preferred zone, and -1 if it leads out of it
	evenness   int // how many more groups the present leader leads than the next
}

func (a gain) exceeds(b gain) bool {
	return cmp.Or(a.preference-b.preference, a.evenness-b.evenness) > 0
}

func (p *planner) preferred(id shard.NodeID) bool {
	return p.v.Map.PreferredZone != "" && p.zones[id] == p.v.Map.PreferredZone
}

// welcomesLeaders reports whether a node may become a leader through rebalancing.
func (p *planner) welcomesLeaders(id shard.NodeID) bool {
	n := p.v.Nodes[id]
	unproven := n.Health.Probation || n.Unsteady && p.preferred(id)
	return !n.Full && !unproven && slices.Contains(p.active, id)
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
