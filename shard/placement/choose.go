package placement

import (
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// choose gives the nodes that shall hold the group's replicas: of those that
// have one, the fit; then others; then those that are silent for the moment. A
// move for the sake of zones or of balance shows as one node too many in the
// map, which a later round takes for the better one.
func (p *planner) choose(g *shard.Group) []shard.NodeID {
	copies := p.copies(g.ID)
	var keep, silent, leaving []shard.NodeID
	for _, id := range g.Replicas {
		switch n, ok := p.v.Map.Node(id); {
		case !ok:
		case n.State != shard.Active:
			leaving = append(leaving, id)
		case p.dead(id):
			silent = append(silent, id)
		default:
			keep = append(keep, id)
		}
	}
	// The nodes that stay must not become the whole group if another node offers the zone of one that leaves.
	for len(keep) > copies || len(leaving) > 0 && p.allUp(keep) && p.spreader(keep, g) != "" {
		keep = p.without(keep, g)
	}
	room := shard.ReplicasMax - len(g.Replicas)
	for len(keep) < copies {
		id, ok := p.best(keep, g, "")
		if !ok || p.awaits(keep, id, g) {
			break
		}
		if !g.Has(id) {
			if room == 0 {
				keep = p.fill(keep, leaving, copies)
				break
			}
			room--
		}
		keep = append(keep, id)
	}
	for _, id := range silent {
		if len(keep) < copies {
			keep = append(keep, id)
		}
	}
	if moving := len(g.Replicas) > copies; !moving && len(keep) == copies && len(silent)+len(leaving) == 0 {
		if id, ok := p.better(keep, g); ok {
			keep = append(keep, id)
		}
	}
	return p.withoutStandby(keep, g)
}

// fill keeps nodes that leave for the moment: the map has no room to replace all
// at once, and the places of the others come free first. Those that are up are of
// more use meanwhile.
func (p *planner) fill(keep, leaving []shard.NodeID, copies int) []shard.NodeID {
	slices.SortStableFunc(leaving, func(a, b shard.NodeID) int { return btoi(p.up(b)) - btoi(p.up(a)) })
	for _, id := range leaving {
		if len(keep) < copies {
			keep = append(keep, id)
		}
	}
	return keep
}

// without leaves out the node that is missed least: of the zone that has the
// most, then the one with most replicas; but a node that is down rather than
// one that is up, unless it would lose a partial copy. The earliest goes first, so that a move ends.
func (p *planner) without(keep []shard.NodeID, g *shard.Group) []shard.NodeID {
	worst := 0
	for i := 1; i < len(keep); i++ {
		if p.worse(keep, i, worst, g) {
			worst = i
		}
	}
	return slices.Delete(slices.Clone(keep), worst, worst+1)
}

func (p *planner) worse(keep []shard.NodeID, i, than int, g *shard.Group) bool {
	a, b := keep[i], keep[than]
	if ua, ub := p.up(a) || p.copying(a, g.ID), p.up(b) || p.copying(b, g.ID); ua != ub {
		return !ua
	}
	if da, db := p.dropped(a, g), p.dropped(b, g); da != db {
		return da
	}
	if za, zb := p.zones.neighbors(keep, a), p.zones.neighbors(keep, b); za != zb {
		return za > zb
	}
	if fa, fb := p.v.Nodes[a].Full, p.v.Nodes[b].Full; fa != fb && g.ID != shard.Meta {
		return fa
	}
	return g.ID != shard.Meta && p.load[a] > p.load[b]
}

// dropped reports whether a move has taken the node out of the group's configuration
// already: it stands in the map before one that votes, and newcomers behind all. Other
// groups go on meanwhile, and the loads would now say another node; to take this one
// in again for that would go on in a circle.
func (p *planner) dropped(id shard.NodeID, g *shard.Group) bool {
	c := p.v.Group[g.ID]
	at := slices.Index(g.Replicas, id)
	return at >= 0 && !slices.Contains(c.Voters, id) && !slices.Contains(c.Nonvoters, id) &&
		slices.ContainsFunc(g.Replicas[at:], func(later shard.NodeID) bool { return slices.Contains(c.Voters, later) })
}

// expect counts the group's replicas as the move that keeps these will leave them, so
// that the groups planned behind it take neither the same node's nor the same place.
func (p *planner) expect(g *shard.Group, keep []shard.NodeID) {
	if g.ID == shard.Meta {
		return
	}
	for len(keep) > p.copies(g.ID) {
		keep = p.without(keep, g)
	}
	p.expectBytes(g, keep)
	for _, id := range g.Replicas {
		if !slices.Contains(keep, id) {
			p.addLoad(id, -1)
		}
	}
	for _, id := range keep {
		if !g.Has(id) {
			p.addLoad(id, 1)
		}
	}
}

// best returns the running node to add to the set: one in the zone that the set uses least, and among those the one with
// the fewest replicas. It has room for the group, and is not the node but. It is slow or draining only if the zones leave no other choice.
func (p *planner) best(set []shard.NodeID, g *shard.Group, but shard.NodeID) (shard.NodeID, bool) {
	eligible := func(id shard.NodeID) bool { return id != but && !slices.Contains(set, id) && p.fits(id, g) }
	id, ok := p.lightest(set, eligible)
	if !ok || !p.v.Nodes[id].Ending {
		return id, ok
	}
	willing, ok := p.lightest(set, func(id shard.NodeID) bool { return eligible(id) && !p.v.Nodes[id].Ending })
	if ok && p.zones.neighbors(set, willing) == p.zones.neighbors(set, id) {
		return willing, true
	}
	return id, true
}

// lightest is [planner.best] among the eligible nodes.
func (p *planner) lightest(set []shard.NodeID, eligible func(shard.NodeID) bool) (_ shard.NodeID, ok bool) {
	var least candidate
	var fewest int
	for _, zone := range p.candidates() {
		if ok && fewest == 0 && least.compare(zone[0]) < 0 {
			continue
		}
		at := slices.IndexFunc(zone, func(c candidate) bool { return eligible(c.id) })
		if at < 0 {
			continue
		}
		if n := p.zones.neighbors(set, zone[at].id); !ok || n < fewest || n == fewest && zone[at].compare(least) < 0 {
			least, fewest, ok = zone[at], n, true
		}
	}
	return least.id, ok
}

// better returns a node that should replace one of keep. The exchange either spreads the group more evenly over the
// zones, or leaves that spread as it is and evens out the load. Neither kind can undo the other, so the moves end.
func (p *planner) better(keep []shard.NodeID, g *shard.Group) (shard.NodeID, bool) {
	if !p.steady(g) {
		return "", false
	}
	if id, ok := p.relief(keep, g); ok {
		return id, true
	}
	if id := p.spreader(keep, g); id != "" || g.ID == shard.Meta {
		return id, id != ""
	}
	var lighter shard.NodeID
	for _, old := range keep {
		rest := except(keep, old)
		id, ok := p.best(rest, g, old)
		if !ok || p.v.Nodes[id].Ending {
			continue
		}
		sameSpread := p.zones.neighbors(rest, id) == p.zones.neighbors(rest, old)
		lightest := lighter == "" || p.load[id] < p.load[lighter]
		if sameSpread && lightest && p.load[old]-p.load[id] >= 2 {
			lighter = id
		}
	}
	return lighter, lighter != ""
}

// spreader returns a node that would spread the group more evenly over the zones by replacing one of keep, or "".
func (p *planner) spreader(keep []shard.NodeID, g *shard.Group) shard.NodeID {
	id, ok := p.best(keep, g, "")
	if ok && slices.ContainsFunc(keep, func(old shard.NodeID) bool { return p.zones.neighbors(keep, old) > p.zones.neighbors(keep, id) }) {
		return id
	}
	return ""
}

// steady reports whether the group is as the map says: every replica votes and
// is up.
func (p *planner) steady(g *shard.Group) bool {
	c := p.v.Group[g.ID]
	for _, id := range g.Replicas {
		if !p.up(id) || !slices.Contains(c.Voters, id) {
			return false
		}
	}
	return len(c.Voters) == len(g.Replicas)
}
