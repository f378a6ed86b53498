package placement

import (
	"cmp"
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// Rules are what the planner aims at. Start from [DefaultRules].
type Rules struct {
	Replicas   int           // of each conversation group, when there are nodes enough
	MetaVoters int           // at most
	DeadAfter  time.Duration // a node that is silent for as long is replaced, when there is another
	LagMax     uint64        // log entries behind which a replica still counts as caught up
	MovesMax   int           // groups that are changed in one round

	ReserveBytes int64 // of each disk, that no new replica may take
}

// DefaultRules are three replicas and up to five voters of the meta group.
func DefaultRules() Rules {
	return Rules{Replicas: 3, MetaVoters: 5, DeadAfter: 10 * time.Minute, LagMax: 256, MovesMax: 16}
}

// Step is one thing to do.
type Step struct {
	Kind     StepKind
	Group    shard.GroupID
	Node     shard.NodeID
	Epoch    uint64         // Assign: of the group, as the plan saw it
	Replicas []shard.NodeID // Assign: the new set in the map
}

// StepKind is the kind of a step.
type StepKind uint8

// The kinds of steps.
const (
	Assign   StepKind = 1 // change the group's replicas in the map
	Add      StepKind = 2 // as a non-voter
	Promote  StepKind = 3
	Drop     StepKind = 4 // out of the configuration
	Transfer StepKind = 5 // the leadership to Node
	Forget   StepKind = 6 // the node leaves the cluster
	Raise    StepKind = 7 // the group to the cluster's level
)

// Plan gives the next steps, at most one for each group and MovesMax in all.
func Plan(v *View, r Rules) []Step {
	p := &planner{v: v, r: r}
	p.measure()
	var steps []Step
	for _, g := range p.inTurn() {
		if len(steps) == r.MovesMax {
			return steps
		}
		if s, ok := p.group(g); ok {
			steps = append(steps, s)
		}
	}
	for i := range v.Map.Nodes {
		n := &v.Map.Nodes[i]
		if n.State == shard.Leaving && p.held[n.ID] == 0 && len(steps) < r.MovesMax {
			steps = append(steps, Step{Kind: Forget, Node: n.ID})
		}
	}
	return steps
}

type planner struct {
	v      *View
	r      Rules
	active []shard.NodeID       // that may hold replicas, by id
	load   map[shard.NodeID]int // conversation replicas assigned, as the moves under way and those planned in this round will leave them
	held   map[shard.NodeID]int // replicas assigned, of all groups
	fills  map[shard.NodeID]int // replicas that are catching up
	leads  map[shard.NodeID]int // conversation groups led, including the transfers planned in this round

	coming   map[shard.NodeID]int64 // bytes that these moves have yet to bring
	relieved map[shard.NodeID]bool  // one of them takes a replica away

	zones      zones
	ranked     candidates
	metaCopies int
}

func (p *planner) measure() {
	p.coming, p.relieved = make(map[shard.NodeID]int64), make(map[shard.NodeID]bool)
	p.load, p.held, p.fills = make(map[shard.NodeID]int), make(map[shard.NodeID]int), make(map[shard.NodeID]int)
	p.leads = make(map[shard.NodeID]int)
	for g, c := range p.v.Group {
		p.leads[c.Leader] += btoi(g != shard.Meta)
		for _, id := range c.Nonvoters {
			p.fills[id] += btoi(!p.caughtUp(id, g, &c))
		}
	}
	for i := range p.v.Map.Nodes {
		if n := &p.v.Map.Nodes[i]; n.State == shard.Active {
			p.active = append(p.active, n.ID)
		}
	}
	for i := range p.v.Map.Groups {
		for _, id := range p.v.Map.Groups[i].Replicas {
			p.held[id]++
			if i != int(shard.Meta) {
				p.load[id]++
			}
		}
	}
	p.zones = zonesOf(p.v.Map)
	p.metaCopies = p.metaCopiesNow()
}

// inTurn gives the groups as they are planned: the meta group, and then those whose
// moves have come furthest. Where these lead is less open than what may begin, which
// has to reckon with it.
func (p *planner) inTurn() []*shard.Group {
	var all []*shard.Group
	for i := range p.v.Map.Groups {
		all = append(all, &p.v.Map.Groups[i])
	}
	stage := func(g *shard.Group) int {
		switch {
		case g.ID == shard.Meta:
			return 0
		case len(g.Replicas) <= p.copies(g.ID):
			return 3
		case slices.ContainsFunc(g.Replicas, func(id shard.NodeID) bool { return p.dropped(id, g) }):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(all, func(a, b *shard.Group) int { return stage(a) - stage(b) })
	return all
}

func (p *planner) up(id shard.NodeID) bool { return p.v.Nodes[id].Up }

func (p *planner) allUp(nodes []shard.NodeID) bool {
	return !slices.ContainsFunc(nodes, func(id shard.NodeID) bool { return !p.up(id) })
}

func (p *planner) dead(id shard.NodeID) bool {
	n := p.v.Nodes[id]
	return !n.Up && n.DownFor >= p.r.DeadAfter
}

// copies is how many replicas a group shall have.
func (p *planner) copies(g shard.GroupID) int {
	if g == shard.Meta {
		return p.metaCopies
	}
	return max(min(p.r.Replicas, len(p.active)), 1)
}

// voters is how many of a group's copies shall vote, given how many do.
func voters(copies, have int) int {
	if copies%2 == 0 && have < copies {
		return copies - 1
	}
	return copies
}

// group gives the next step for one group.
func (p *planner) group(g *shard.Group) (Step, bool) {
	c, ok := p.v.Group[g.ID]
	if !ok {
		return Step{}, false
	}
	if to, ok := p.replacementLeader(g.ID, &c); ok {
		return Step{Kind: Transfer, Group: g.ID, Node: to}, true
	}
	if g.ID != shard.Meta && c.Level < p.v.Map.Level {
		return Step{Kind: Raise, Group: g.ID}, true
	}
	if p.beginning(g) {
		return p.assign(g, append(slices.Clone(g.Replicas[1:]), g.Replicas[0])) // any change raises the epoch
	}
	members := append(slices.Clone(c.Voters), c.Nonvoters...)
	for _, id := range members {
		if _, known := p.v.Map.Node(id); known && !g.Has(id) {
			return p.assign(g, append(slices.Clone(g.Replicas), id)) // left by a step that was cut short
		}
	}
	keep := p.choose(g)
	p.expect(g, keep)
	want := slices.Clone(g.Replicas)
	for _, id := range keep {
		if !slices.Contains(want, id) {
			want = append(want, id)
		}
	}
	want = slices.DeleteFunc(want, func(id shard.NodeID) bool {
		return !slices.Contains(keep, id) && !slices.Contains(members, id)
	})
	if !slices.Equal(want, g.Replicas) {
		return p.assign(g, want)
	}
	for _, id := range keep {
		_, runs := p.v.Nodes[id].Runs[g.ID]
		if !slices.Contains(members, id) && p.up(id) && runs {
			return Step{Kind: Add, Group: g.ID, Node: id}, p.beginFill(id, g.ID, &c)
		}
	}
	if s, ok := p.promote(g, &c, keep); ok {
		return s, true
	}
	return p.drop(g, &c, keep)
}

// beginFill reports whether a node may begin to catch up with a group now, and counts on it. It takes as many as it can receive
// at once, unless they lack a voter: more would take its processors and its disk from the groups that it serves already.
func (p *planner) beginFill(id shard.NodeID, g shard.GroupID, c *GroupView) bool {
	whole := len(c.Voters) >= p.copies(g) && p.allUp(c.Voters)
	if g != shard.Meta && whole && p.fills[id] >= max(p.v.Nodes[id].CopiesMax, 1) {
		return false
	}
	p.fills[id]++
	return true
}

func (p *planner) assign(g *shard.Group, replicas []shard.NodeID) (Step, bool) {
	if len(replicas) < 1 || len(replicas) > shard.ReplicasMax {
		return Step{}, false
	}
	return Step{Kind: Assign, Group: g.ID, Epoch: g.Epoch, Replicas: replicas}, true
}

// promote makes a non-voter a voter, once as many have caught up as are needed
// for the number of voters to become right.
func (p *planner) promote(g *shard.Group, c *GroupView, keep []shard.NodeID) (Step, bool) {
	have := 0
	var ready []shard.NodeID
	for _, id := range keep {
		switch {
		case slices.Contains(c.Voters, id):
			have++
		case slices.Contains(c.Nonvoters, id) && p.caughtUp(id, g.ID, c):
			ready = append(ready, id)
		}
	}
	want := voters(len(keep), have)
	if have >= want || len(ready) == 0 || have+len(ready) < want {
		return Step{}, false
	}
	next := slices.MinFunc(ready, func(a, b shard.NodeID) int { return p.zones.neighbors(c.Voters, a) - p.zones.neighbors(c.Voters, b) })
	after := append(slices.Clone(c.Voters), next)
	if !p.quorate(after) || p.detour(c.Voters, after, keep) {
		return Step{}, false
	}
	// A replacement within a zone can give that zone half of the votes until the old voter is dropped, which waits for
	// the attachments to be copied. Wait before the promotion instead.
	if len(c.Voters) >= want && p.secure(c.Voters) && !p.secure(after) && p.fetching(g, keep) {
		return Step{}, false
	}
	return Step{Kind: Promote, Group: g.ID, Node: next}, true
}

// fetching reports whether one of the nodes may be missing attachments of the group.
func (p *planner) fetching(g *shard.Group, nodes []shard.NodeID) bool {
	return slices.ContainsFunc(nodes, func(id shard.NodeID) bool { return slices.Contains(p.v.Nodes[id].Fetches, g.ID) })
}

func (p *planner) caughtUp(id shard.NodeID, g shard.GroupID, c *GroupView) bool {
	applied, runs := p.v.Nodes[id].Runs[g]
	return p.up(id) && runs && applied+p.r.LagMax >= c.Commit && !slices.Contains(p.v.Nodes[id].Receives, g)
}

// copying reports whether a node is receiving the data of a group, or will resume that when it has restarted.
func (p *planner) copying(id shard.NodeID, g shard.GroupID) bool {
	c := p.v.Group[g]
	return slices.Contains(p.v.Nodes[id].Receives, g) || slices.Contains(c.Nonvoters, id) && !p.caughtUp(id, g, &c) && !p.dead(id)
}

// mayLead reports whether the node could take the group's leadership now. One
// that stops would hand it on.
func (p *planner) mayLead(id shard.NodeID, g shard.GroupID, c *GroupView) bool {
	return !p.v.Nodes[id].Ending && p.caughtUp(id, g, c)
}

// quorate reports whether a quorum of these voters is up.
func (p *planner) quorate(voters []shard.NodeID) bool {
	up := 0
	for _, id := range voters {
		if p.up(id) {
			up++
		}
	}
	return up > len(voters)/2
}

// weakens reports whether a change of voters would make a Raft group rely on a replica that only partly works.
func (p *planner) weakens(g shard.GroupID, before, after []shard.NodeID) bool {
	return len(p.v.Dependable(g, before)) > len(before)/2 && len(p.v.Dependable(g, after)) <= len(after)/2
}

// drop takes out of the configuration what is not kept, as soon as the group
// does without it.
func (p *planner) drop(g *shard.Group, c *GroupView, keep []shard.NodeID) (Step, bool) {
	// Who leaves may have one of the few copies of a file, and stays until all others have theirs.
	fetching := p.fetching(g, keep)
	for _, id := range c.Nonvoters {
		if !slices.Contains(keep, id) && (!fetching || !p.up(id)) {
			return Step{Kind: Drop, Group: g.ID, Node: id}, true
		}
	}
	have := 0
	for _, id := range keep {
		if slices.Contains(c.Voters, id) {
			have++
		}
	}
	// When several voters are replaced, a zone that has gained half of the votes loses one before the next promotion.
	surplus := len(c.Voters) > p.copies(g.ID) && p.allUp(c.Voters) && p.zones.dominant(c.Voters) != "" && p.zones.dominant(keep) == ""
	if have == 0 || have < voters(len(keep), have) && !surplus {
		return Step{}, false
	}
	early := have < voters(p.expected(g, keep), have) && !surplus
	victims := slices.DeleteFunc(slices.Clone(c.Voters), func(id shard.NodeID) bool { return slices.Contains(keep, id) })
	// Those that are down go first: they help nobody. Then those of the zone with the most votes.
	slices.SortStableFunc(victims, func(a, b shard.NodeID) int {
		return cmp.Or(btoi(p.up(a))-btoi(p.up(b)), p.zones.neighbors(c.Voters, b)-p.zones.neighbors(c.Voters, a))
	})
	for _, id := range victims {
		rest := except(c.Voters, id)
		if !p.quorate(rest) || (early || fetching || p.weakens(g.ID, c.Voters, rest) || p.detour(c.Voters, rest, keep)) && p.up(id) {
			continue
		}
		if id != c.Leader {
			return Step{Kind: Drop, Group: g.ID, Node: id}, true
		}
		// Prefer a node with free disk space, and then the latest replica, because any other may be removed next.
		successors := slices.Clone(keep)
		slices.SortStableFunc(successors, func(a, b shard.NodeID) int { return btoi(p.v.Nodes[b].Full) - btoi(p.v.Nodes[a].Full) })
		for _, to := range slices.Backward(successors) {
			if slices.Contains(c.Voters, to) && p.mayLead(to, g.ID, c) {
				return Step{Kind: Transfer, Group: g.ID, Node: to}, true
			}
		}
	}
	return Step{}, false
}

// expected is how many copies there will be when the nodes that may hold one and are away
// for the moment are back, or have room: who leaves stays until then.
func (p *planner) expected(g *shard.Group, keep []shard.NodeID) int {
	n := len(keep)
	for _, id := range p.active {
		if n >= p.copies(g.ID) {
			break
		}
		if !slices.Contains(keep, id) && (!p.up(id) || !p.fits(id, g)) && !p.dead(id) {
			n++
		}
	}
	return n
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}
