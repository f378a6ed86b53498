package placement

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
)

// zones maps each node to its zone. A node without a zone has no entry, and shares a zone with no other node.
type zones map[shard.NodeID]string

func zonesOf(m *shard.Map) zones {
	z := zones{}
	for i := range m.Nodes {
		if n := &m.Nodes[i]; n.Zone != "" {
			z[n.ID] = n.Zone
		}
	}
	return z
}

// neighbors counts the other nodes of the set that are in the zone of id.
func (z zones) neighbors(set []shard.NodeID, id shard.NodeID) (n int) {
	zone, ok := z[id]
	if !ok {
		return 0
	}
	for _, other := range set {
		n += btoi(other != id && z[other] == zone)
	}
	if sabotage.ZoneBlind() {
		return min(n, 1)
	}
	return n
}

// shared reports whether any two nodes of the set are in the same zone.
func (z zones) shared(set []shard.NodeID) bool {
	seen := make(map[string]bool)
	for _, id := range set {
		if seen[z[id]] {
			return true
		}
		seen[z[id]] = z[id] != ""
	}
	return false
}

// zoneLimit is the largest number of a group's voters that one zone can hold if the others are to form a quorum.
func zoneLimit(voters int) int { return (voters - 1) / 2 }

// dominant returns a zone without which the voters have no quorum, or "" if there is none.
func (z zones) dominant(voters []shard.NodeID) string {
	for _, id := range voters {
		if z[id] != "" && z.neighbors(voters, id) >= zoneLimit(len(voters)) {
			return z[id]
		}
	}
	return ""
}

// allow reports whether the given number of voters can be chosen from the nodes so that no zone is dominant.
func (z zones) allow(nodes []shard.NodeID, voters int) bool {
	return z.allowAmong(nodes, voters, func(shard.NodeID) bool { return true })
}

// allowAmong is like allow, but considers only the usable nodes.
func (z zones) allowAmong(nodes []shard.NodeID, voters int, usable func(shard.NodeID) bool) bool {
	var chosen []shard.NodeID
	for _, id := range nodes {
		if len(chosen) == voters {
			break
		}
		if z.neighbors(chosen, id) < zoneLimit(voters) && usable(id) {
			chosen = append(chosen, id)
		}
	}
	return len(chosen) >= voters
}

// MetaCopies returns the number of replicas that the meta group has while all nodes of the map are running.
func MetaCopies(m *shard.Map) int {
	nodes := make([]shard.NodeID, len(m.Nodes))
	for i := range m.Nodes {
		nodes[i] = m.Nodes[i].ID
	}
	return metaCopiesOn(m, DefaultRules(), nodes)
}

func metaCopiesOn(m *shard.Map, r Rules, nodes []shard.NodeID) int {
	most := max(min(r.MetaVoters, len(nodes)), 1)
	if most > 2 {
		most = voters(most, 0) // an even number of voters tolerates no more failures
	}
	z := zonesOf(m)
	return reduced(most, func(n int) bool { return z.allow(nodes, n) })
}

// reduced returns the largest number of meta voters up to most that is safe, or most if none is. Three voters in three
// zones survive the loss of a zone, which five do not if three of them share one.
func reduced(most int, safe func(voters int) bool) int {
	for n := most; n >= 3; n -= 2 {
		if safe(n) {
			return n
		}
	}
	return most
}

// metaCopiesNow is [MetaCopies] for the nodes that are available. A node that is briefly down is no reason to give up
// voters, but the group does not count on it to gain or replace any.
func (p *planner) metaCopiesNow() int {
	most := metaCopiesOn(p.v.Map, p.r, p.active)
	if !p.zones.shared(p.active) {
		return most
	}
	current := p.v.Group[shard.Meta].Voters
	return reduced(most, func(n int) bool {
		patient := len(current) >= n && p.secure(current)
		return p.zones.allow(slices.DeleteFunc(slices.Clone(p.active), func(id shard.NodeID) bool {
			return p.dead(id) || !p.up(id) && !patient && !slices.Contains(current, id)
		}), n)
	})
}

// secure reports whether all the voters are running and no zone is dominant among them.
func (p *planner) secure(voters []shard.NodeID) bool {
	return p.zones.dominant(voters) == "" && p.allUp(voters)
}

// detour reports whether a step from one set of voters to the next would give a zone more than half of the votes, on the
// way to a set in which no zone is dominant. Another order of the steps avoids that. While a voter is down, restoring
// the redundancy comes first.
func (p *planner) detour(from, to, goal []shard.NodeID) bool {
	majority := func(voters []shard.NodeID) bool {
		return slices.ContainsFunc(voters, func(id shard.NodeID) bool { return p.zones.neighbors(voters, id) >= len(voters)/2 })
	}
	return len(from) > 2 && p.allUp(from) && p.secure(goal) && !majority(from) && majority(to) && p.zones.shared(to)
}

// awaits reports whether a secure group should wait for a node that is briefly down instead of adding id to keep, which
// would make the zone of id dominant.
func (p *planner) awaits(keep []shard.NodeID, id shard.NodeID, g *shard.Group) bool {
	limit, current := zoneLimit(p.copies(g.ID)), p.v.Group[g.ID].Voters
	if p.zones.neighbors(keep, id) < limit || len(current) < p.copies(g.ID) || !p.secure(current) {
		return false
	}
	return slices.ContainsFunc(p.active, func(away shard.NodeID) bool {
		return !p.up(away) && !p.dead(away) && !slices.Contains(keep, away) && p.zones.neighbors(keep, away) < limit
	})
}

// withoutStandby handles a group that has an even number of replicas because the cluster has fewer nodes than
// Rules.Replicas. One of them does not vote, and the zones determine which. That replica is left out until the others
// vote, and then joins as a non-voter.
func (p *planner) withoutStandby(keep []shard.NodeID, g *shard.Group) []shard.NodeID {
	if len(keep) != p.copies(g.ID) || len(keep)%2 == 1 || !p.zones.shared(keep) {
		return keep
	}
	current := p.v.Group[g.ID].Voters
	voting := slices.DeleteFunc(slices.Clone(keep), func(id shard.NodeID) bool { return !slices.Contains(current, id) })
	if len(voting) >= len(keep)-1 && p.zones.dominant(voting) == "" {
		return keep
	}
	standby := keep[0]
	for _, id := range keep[1:] { // the last of equals, so that the choice is the same in the next round
		if cmp.Or(p.zones.neighbors(keep, id)-p.zones.neighbors(keep, standby), btoi(slices.Contains(current, standby))-btoi(slices.Contains(current, id))) >= 0 {
			standby = id
		}
	}
	if rest := except(keep, standby); p.secure(rest) {
		return rest
	}
	return keep
}

func except(set []shard.NodeID, id shard.NodeID) []shard.NodeID {
	return slices.DeleteFunc(slices.Clone(set), func(other shard.NodeID) bool { return other == id })
}

// Exposure says that the loss of one zone would stop a Raft group, because the zone holds at least half of its voters.
type Exposure struct {
	Zone      string
	Avoidable bool // the running nodes allow a placement without such a zone, so [Plan] corrects it
}

// Exposures returns an entry for each of the given groups whose voters depend on one zone.
func Exposures(v *View, r Rules, votersOf map[shard.GroupID][]shard.NodeID) map[shard.GroupID]Exposure {
	p := &planner{v: v, r: r}
	p.measure()
	all := map[shard.GroupID]Exposure{}
	for id, current := range votersOf {
		if zone := p.zones.dominant(current); zone != "" {
			usable := func(n shard.NodeID) bool { return p.up(n) && p.fits(n, &v.Map.Groups[id]) }
			all[id] = Exposure{Zone: zone, Avoidable: p.zones.allowAmong(p.active, voters(p.copies(id), 0), usable)}
		}
	}
	return all
}
