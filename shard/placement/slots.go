package placement

import (
	"cmp"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// Limits for one slot move. A move briefly pauses writes to its slots, and the pause grows with the number of
// conversations and users in those slots.
const (
	moveSlotsMax = 64
	moveBytesMax = 32 << 20 // on-disk size; a move of a single slot may exceed it
)

// nodeMovesMax limits the number of concurrent slot moves that involve replicas on one node. Each move briefly pauses
// writes to its slots, and that pause gets longer while the node copies data for another move.
const nodeMovesMax = 2

const (
	tolerance = 0.02 // an imbalance below this fraction of a group's share does not justify moving a single slot
	rounding  = 1e-9
	waitsMax  = 4
)

// SlotPlan lists the slot moves to start now, and reports the progress of the rebalancing.
type SlotPlan struct {
	Begin []meta.BeginMove
	Done  bool     // no move is in progress and none is needed
	Left  int      // approximate number of slots that still have to move
	Waits []string // reasons why needed moves cannot start yet
}

// PlanSlots returns the moves that bring reserved slots to their Raft groups. If the argument `balance` is true, it
// also returns moves that balance the other groups.
func PlanSlots(v *View, r Rules, w *Weights, balance bool) SlotPlan {
	p := newSlotPlanner(v, r, w)
	for _, kept := range v.Map.Balance.Reserved {
		p.isolate(kept)
	}
	if balance {
		p.plan.Left += p.missing()
		p.pairUp(p.bulk)
		if !p.due && len(v.Map.Moves) == 0 { // do this last, or it could take slots from a group that has only its share
			p.pairUp(p.single)
		}
	}
	p.plan.Done = !p.due && len(v.Map.Moves) == 0
	return p.plan
}

// holder describes a Raft group as it will be after the slot moves in progress.
type holder struct {
	id     shard.GroupID
	weight float64
	light  []shard.Slot // ordinary slots, in ascending order
	heavy  []shard.Slot // slots with an individual weight, heaviest first
	busy   bool         // it can take part in no further move in this round
}

type slotPlanner struct {
	planner
	w      *Weights
	owner  []shard.GroupID
	groups []holder  // indexed by group ID; excludes reserved slots
	open   []*holder // the groups that are not reserved, lightest first
	share  float64   // the target weight of each open group
	due    bool      // at least one move is needed, even if it cannot start yet
	plan   SlotPlan

	moves map[shard.NodeID]int // the running and planned moves that involve each node
}

func newSlotPlanner(v *View, r Rules, w *Weights) *slotPlanner {
	m := v.Map
	p := &slotPlanner{planner: planner{v: v, r: r}, w: w, owner: m.SlotTable(), groups: make([]holder, len(m.Groups))}
	p.measure()
	p.moves = make(map[shard.NodeID]int)
	for i := range m.Moves {
		move := &m.Moves[i]
		p.occupy(move.From, move.To)
		if move.State == shard.MoveCopying {
			p.plan.Left += move.Slots.Len()
			for s := range move.Slots.All() {
				p.owner[s] = move.To
			}
		}
	}
	heavy := slices.Sorted(maps.Keys(w.Heavy))
	slices.SortStableFunc(heavy, func(a, b shard.Slot) int { return cmp.Compare(w.Heavy[b], w.Heavy[a]) })
	var reserved shard.SlotSet
	for _, kept := range m.Balance.Reserved {
		reserved.Add(kept.Slot)
	}
	heavy = slices.DeleteFunc(heavy, reserved.Has)
	for _, s := range heavy {
		p.groups[p.owner[s]].heavy = append(p.groups[p.owner[s]].heavy, s)
	}
	total := 0.0
	for s := range shard.Slot(shard.Slots) {
		if reserved.Has(s) {
			continue
		}
		g := &p.groups[p.owner[s]]
		g.weight, total = g.weight+w.Of(s), total+w.Of(s)
		if _, ok := w.Heavy[s]; !ok {
			g.light = append(g.light, s)
		}
	}
	for _, id := range m.ConvGroups() {
		p.groups[id].id = id
		if _, ok := m.Balance.SlotFor(id); !ok {
			p.open = append(p.open, &p.groups[id])
		}
	}
	slices.SortStableFunc(p.open, func(a, b *holder) int { return cmp.Compare(a.weight, b.weight) })
	// A slot whose weight exceeds the target weight of a whole Raft group will get a group of its own. The remaining
	// weight is divided among the other groups.
	left := len(p.open)
	for _, s := range heavy {
		if left > 1 && w.Heavy[s] > total/float64(left) {
			total, left = total-w.Heavy[s], left-1
		}
	}
	p.share = total / float64(left)
	return p
}

// isolate plans the slot moves for a Raft group that is reserved for a single slot. The moves bring that slot to the
// group and remove all other slots from the group.
func (p *slotPlanner) isolate(kept shard.Reservation) {
	own := &p.groups[kept.Group]
	if from := p.owner[kept.Slot]; from != kept.Group {
		p.plan.Left++
		p.begin(&p.groups[from], own, []shard.Slot{kept.Slot})
	}
	p.plan.Left += len(own.light) + len(own.heavy)
	others := p.last(own, len(own.light))
	if len(own.heavy) > 0 {
		others = own.heavy[:1]
	}
	if len(others) > 0 {
		p.begin(own, p.open[0], others)
	}
}

// missing returns how many slots of ordinary weight the underloaded Raft groups must receive to reach their intended
// share of the cluster's load.
func (p *slotPlanner) missing() (slots int) {
	for _, g := range p.open {
		slots += int(max(p.share-g.weight, 0)/p.w.Light + rounding)
	}
	return min(slots, shard.Slots)
}

// pairUp plans moves from the heaviest groups to the lightest, with the slots that the function `pick` chooses. Slots
// move only from a group that is above its target weight to a group that is below its target weight.
func (p *slotPlanner) pairUp(pick func(from, to *holder) []shard.Slot) {
	for _, from := range slices.Backward(p.open) {
		for _, to := range p.open {
			if from.weight <= p.share || to.weight >= p.share {
				break
			}
			if p.due && from.busy { // no target would do
				break
			}
			if p.due && to.busy {
				continue
			}
			if slots := pick(from, to); len(slots) > 0 && p.begin(from, to, slots) {
				break
			}
		}
	}
}

// bulk chooses slots to move so that either the source or the destination group reaches its target weight (its intended
// share of the cluster's load). It chooses either one unusually heavy slot or many ordinary slots.
func (p *slotPlanner) bulk(from, to *holder) []shard.Slot {
	gap := min(from.weight-p.share, p.share-to.weight)
	for i, s := range from.heavy {
		if w := p.w.Of(s); w <= 1.5*gap && closer(from, to, w) {
			return from.heavy[i : i+1]
		}
	}
	return p.last(from, int(gap/p.w.Light+rounding))
}

// single chooses one slot to move when [slotPlanner.bulk] has found nothing and a group is still far from its target
// weight (its intended share of the cluster's load). Moving that slot may take both groups past their target weight.
func (p *slotPlanner) single(from, to *holder) []shard.Slot {
	if max(from.weight-p.share, p.share-to.weight) <= max(p.w.Light, tolerance*p.share) {
		return nil
	}
	slots := p.last(from, 1)
	if len(slots) == 0 && len(from.heavy) > 0 {
		slots = from.heavy[len(from.heavy)-1:]
	}
	if len(slots) == 0 || !closer(from, to, p.w.Of(slots[0])) {
		return nil
	}
	return slots
}

// closer reports whether moving slots of the given weight (share of the cluster's load) reduces the load difference
// between two Raft groups. A sequence of such moves cannot form a cycle.
func closer(from, to *holder, weight float64) bool { return weight < from.weight-to.weight-rounding }

// last returns up to n slots of a Raft group that are not unusually busy or large, choosing the highest slot numbers
// and staying within the limits of one move. Adjacent slots are cheap to move, because they form one key range.
func (p *slotPlanner) last(g *holder, n int) []shard.Slot {
	n = min(n, len(g.light), moveSlotsMax, int(max(moveBytesMax/max(p.w.LightBytes, 1), 1)))
	return g.light[len(g.light)-n:]
}

// crowded reports whether a node with a replica of the group is already involved in the maximum number of slot moves.
func (p *slotPlanner) crowded(g shard.GroupID) bool {
	return slices.ContainsFunc(p.v.Map.Groups[g].Replicas, func(id shard.NodeID) bool { return p.moves[id] >= nodeMovesMax })
}

// occupy counts a slot move against its Raft groups and their nodes.
func (p *slotPlanner) occupy(from, to shard.GroupID) {
	p.groups[from].busy, p.groups[to].busy = true, true
	source := &p.v.Map.Groups[from]
	for _, id := range source.Replicas {
		p.moves[id]++
	}
	for _, id := range p.v.Map.Groups[to].Replicas {
		p.moves[id] += btoi(!source.Has(id))
	}
}

// begin records that a slot move is needed, and adds it to the plan if it can start now. It reports whether the move
// was added.
func (p *slotPlanner) begin(from, to *holder, slots []shard.Slot) bool {
	p.due = true
	from.busy = from.busy || p.v.Map.MovesPaused || len(p.v.Map.Moves)+len(p.plan.Begin) >= p.v.Map.MovesMax() || p.crowded(from.id)
	to.busy = to.busy || p.crowded(to.id)
	if from.busy || to.busy {
		return false
	}
	var bytes int64
	for _, s := range slots {
		bytes += p.w.Bytes(s)
	}
	if why := p.obstacle(from.id, to.id, bytes); why != "" {
		if len(p.plan.Waits) < waitsMax && !slices.Contains(p.plan.Waits, why) {
			p.plan.Waits = append(p.plan.Waits, why)
		}
		from.busy = p.unready(from.id) != ""
		to.busy = !from.busy && p.unready(to.id) != ""
		return false
	}
	p.occupy(from.id, to.id)
	p.plan.Begin = append(p.plan.Begin, meta.BeginMove{From: from.id, To: to.id, Slots: shard.SlotSetOf(slots...)})
	return true
}
