package placement

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// candidates lists the running, active nodes of each zone, those with the fewest replicas first. With it, finding a node for a
// replica does not visit every node, which a round would do several times for each Raft group.
type candidates struct {
	byZone [][]candidate
	index  map[string]int // into byZone; the nodes without a zone share the list of ""
}

type candidate struct {
	load int
	id   shard.NodeID
}

func (a candidate) compare(b candidate) int {
	if a.load != b.load {
		return a.load - b.load
	}
	return cmp.Compare(a.id, b.id)
}

// candidates builds the lists when they are first needed. From then on, [planner.addLoad] keeps them in order.
func (p *planner) candidates() [][]candidate {
	c := &p.ranked
	if c.index != nil {
		return c.byZone
	}
	c.index = make(map[string]int)
	for _, id := range p.active {
		if !p.up(id) {
			continue
		}
		at, ok := c.index[p.zones[id]]
		if !ok {
			at, c.byZone = len(c.byZone), append(c.byZone, nil)
			c.index[p.zones[id]] = at
		}
		c.byZone[at] = append(c.byZone[at], candidate{p.load[id], id})
	}
	for _, list := range c.byZone {
		slices.SortFunc(list, candidate.compare)
	}
	return c.byZone
}

// addLoad changes the number of replicas that a node is expected to have.
func (p *planner) addLoad(id shard.NodeID, n int) {
	was := candidate{p.load[id], id}
	p.load[id] += n
	zone, ok := p.ranked.index[p.zones[id]]
	if !ok {
		return
	}
	list := p.ranked.byZone[zone]
	if at, listed := slices.BinarySearchFunc(list, was, candidate.compare); listed {
		list = slices.Delete(list, at, at+1)
		now := candidate{was.load + n, id}
		at, _ = slices.BinarySearchFunc(list, now, candidate.compare)
		p.ranked.byZone[zone] = slices.Insert(list, at, now)
	}
}
