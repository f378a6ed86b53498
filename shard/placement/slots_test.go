package placement

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// growing is a sound cluster whose slots lie in its first groups.
type growing struct {
	*View
	t     *testing.T
	moved map[shard.Slot]int
}

func newGrowing(t *testing.T, nodes, filled, groups int) *growing {
	t.Helper()
	m := shard.Map{Cluster: "c", Level: 3}
	g := &growing{View: &View{Nodes: map[shard.NodeID]NodeView{}, Group: map[shard.GroupID]GroupView{}}, t: t, moved: map[shard.Slot]int{}}
	for i := range nodes {
		id := shard.NodeID(fmt.Sprintf("n%d", i+1))
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: "h:1", Peer: "h:2", State: shard.Active})
		g.Nodes[id] = NodeView{Up: true}
	}
	three := []shard.NodeID{"n1", "n2", "n3"}
	for id := range shard.GroupID(groups + 1) {
		m.Groups = append(m.Groups, shard.Group{ID: id, Epoch: 2, Replicas: three})
		g.Group[id] = GroupView{Leader: "n1", Level: 3, Voters: three}
	}
	g.set(m, shard.Spread(filled))
	return g
}

func (g *growing) set(m shard.Map, slots []shard.GroupID) {
	g.t.Helper()
	var err error
	if g.Map, err = shard.New(m, slots); err != nil {
		g.t.Fatal(err)
	}
}

// finish carries out plans, whose moves end in a drawn order, until none is left.
func (g *growing) finish(rnd *rand.Rand, w *Weights, balance bool) {
	g.t.Helper()
	for round := range uint64(3000) {
		plan := PlanSlots(g.View, DefaultRules(), w, balance)
		if plan.Done {
			return
		}
		m, slots := *g.Map, g.Map.SlotTable()
		m.Moves = slices.Clone(m.Moves)
		for i, b := range plan.Begin {
			_, fromBusy := m.MoveOf(b.From)
			_, toBusy := m.MoveOf(b.To)
			if fromBusy || toBusy || len(m.Moves) == m.MovesMax() || b.Slots.Len() == 0 || b.Slots.Len() > moveSlotsMax {
				g.t.Fatalf("%d slots from %d to %d beside %d moves", b.Slots.Len(), b.From, b.To, len(m.Moves))
			}
			m.Moves = append(m.Moves, shard.Move{ID: 1 + round*shard.GroupsMax + uint64(i), From: b.From, To: b.To, Slots: b.Slots, State: shard.MoveCopying})
		}
		if len(m.Moves) == 0 {
			g.t.Fatalf("nothing moves, and it is not done: %+v", plan)
		}
		at := rnd.IntN(len(m.Moves))
		for s := range m.Moves[at].Slots.All() {
			if slots[s] != m.Moves[at].From {
				g.t.Fatalf("slot %d moves from group %d, and is in %d", s, m.Moves[at].From, slots[s])
			}
			slots[s] = m.Moves[at].To
			g.moved[s]++
		}
		m.Moves = slices.Delete(m.Moves, at, at+1)
		g.set(m, slots)
	}
	g.t.Fatal("the balancing does not end")
}

func (g *growing) measured(load shard.Load) *Weights {
	g.Nodes["n1"] = NodeView{Up: true, Load: load}
	return Weigh(g.View)
}

// Remainders must not pile up in one group, nor leave a new one empty.
func TestAddedGroupsGetTheirShare(t *testing.T) {
	for _, tt := range []struct{ from, to int }{{1, 2}, {8, 24}, {8, 9}, {3, 61}, {199, 200}} {
		g := newGrowing(t, 3, tt.from, tt.to)
		w := Weigh(g.View)
		if plan := PlanSlots(g.View, DefaultRules(), w, false); !plan.Done {
			t.Fatalf("nobody has asked, and the plan is %+v", plan)
		}
		need := shard.Slots * (tt.to - tt.from) / tt.to
		if left := PlanSlots(g.View, DefaultRules(), w, true).Left; left > need || left < need-tt.to {
			t.Errorf("%+v: %d slots are said to be left, want about %d", tt, left, need)
		}
		g.finish(rand.New(rand.NewPCG(1, 0)), w, true)
		counts, share := g.Map.SlotCounts()[1:], shard.Slots/tt.to
		if slack := 1 + share/50; slices.Min(counts) < share-slack || slices.Max(counts) > share+slack+1 {
			t.Errorf("%+v: the groups have %d to %d slots", tt, slices.Min(counts), slices.Max(counts))
		}
		for s, times := range g.moved {
			if times > 1 || len(g.moved) > need+tt.to {
				t.Fatalf("%+v: slot %d moved %d times, and %d moved where %d must", tt, s, times, len(g.moved), need)
			}
		}
	}
}

func TestBalancingEndsWithAnyLoad(t *testing.T) {
	seeds := uint64(40)
	if testing.Short() {
		seeds = 3
	}
	for seed := range seeds {
		rnd := rand.New(rand.NewPCG(seed, 0))
		filled := 1 + rnd.IntN(8)
		g := newGrowing(t, 3, filled, filled+rnd.IntN(8))
		load := shard.Load{Groups: []shard.GroupLoad{{Group: 1, Rate: float64(rnd.IntN(5000)), Bytes: rnd.Int64N(4 << 30)}}}
		for range rnd.IntN(10) {
			hot := shard.SlotRate{Slot: shard.Slot(rnd.IntN(900)), Rate: float64(rnd.IntN(4000))}
			large := shard.SlotBytes{Slot: shard.Slot(rnd.IntN(900)), Bytes: rnd.Int64N(1 << 30)}
			load.Hot, load.Large = append(load.Hot, hot), append(load.Large, large)
			load.Groups[0].Rate += hot.Rate
			load.Groups[0].Bytes += large.Bytes
		}
		w := g.measured(load)
		g.finish(rnd, w, true)
		weights, heaviest := make([]float64, len(g.Map.Groups)), 0.0
		for s := range shard.Slot(shard.Slots) {
			weights[g.Map.GroupOf(s)] += w.Of(s)
			heaviest = max(heaviest, w.Of(s))
		}
		if most, least := slices.Max(weights), slices.Min(weights[1:]); most-least > heaviest+2*tolerance*most {
			t.Errorf("seed %d: the groups weigh %.3f, and the heaviest slot %.3f", seed, weights[1:], heaviest)
		}
	}
}

func TestBusySlotsAreParted(t *testing.T) {
	g := newGrowing(t, 3, 2, 2)
	w := g.measured(shard.Load{Groups: []shard.GroupLoad{{Group: 1, Rate: 4000}}, Hot: []shard.SlotRate{{Slot: 1, Rate: 2000}, {Slot: 2, Rate: 2000}}})
	g.finish(rand.New(rand.NewPCG(1, 0)), w, true)
	if g.Map.GroupOf(1) == g.Map.GroupOf(2) || len(g.moved) > 3 {
		t.Errorf("the two are in groups %d and %d, and %d slots moved", g.Map.GroupOf(1), g.Map.GroupOf(2), len(g.moved))
	}
}

func TestReservedGroupsHaveOneSlot(t *testing.T) {
	g := newGrowing(t, 3, 3, 5)
	g.Map.Balance.Reserved = []shard.Reservation{{Slot: 7, Group: 4}, {Slot: 8, Group: 3}} // one is empty, one is not
	for _, balance := range []bool{false, true} {
		g.finish(rand.New(rand.NewPCG(1, 0)), Weigh(g.View), balance)
		if counts := g.Map.SlotCounts(); g.Map.GroupOf(7) != 4 || g.Map.GroupOf(8) != 3 || counts[3] != 1 || counts[4] != 1 {
			t.Errorf("slots 7 and 8 are in groups %d and %d, which have %v", g.Map.GroupOf(7), g.Map.GroupOf(8), counts)
		}
	}
}

func TestWhyMovesWait(t *testing.T) {
	for want, spoil := range map[string]func(*growing){
		"node n2 is unreachable":       func(g *growing) { delete(g.Nodes, "n2") },
		"group 1 has no leader":        func(g *growing) { delete(g.Group, 1) },
		"group 2 is being set up":      func(g *growing) { g.Map.Groups[2].Epoch = 1 },
		"group 2 is still catching up": func(g *growing) { g.Group[2] = GroupView{Leader: "n1", Level: 3, Voters: []shard.NodeID{"n1"}} },
		"node n3 has too little free ": func(g *growing) { g.Nodes["n3"] = NodeView{Up: true, FreeBytes: 1 << 20} },
		"":                             func(g *growing) { g.Map.MovesPaused = true },
	} {
		g := newGrowing(t, 3, 1, 2)
		w := g.measured(shard.Load{Groups: []shard.GroupLoad{{Group: 1, Bytes: 8 << 30}}})
		if plan := PlanSlots(g.View, DefaultRules(), w, true); len(plan.Begin) != 1 || plan.Begin[0].Slots.Len() != 16 {
			t.Fatalf("%d moves, want one with the 16 slots that have 32 MiB", len(plan.Begin))
		}
		spoil(g)
		if plan := PlanSlots(g.View, DefaultRules(), w, true); len(plan.Begin) > 0 || plan.Done || !strings.Contains(strings.Join(plan.Waits, ""), want) {
			t.Errorf("%d moves begin, done is %v, it waits for %q; want %q", len(plan.Begin), plan.Done, plan.Waits, want)
		}
	}
}

func TestFounders(t *testing.T) {
	g := newGrowing(t, 7, 2, 2)
	g.Nodes["n6"], g.Nodes["n7"] = NodeView{Up: true, Full: true}, NodeView{}
	all, err := Founders(g.View, DefaultRules(), 3)
	held := map[shard.NodeID]int{}
	for _, id := range slices.Concat(all...) {
		held[id]++
	}
	if got := fmt.Sprint(held); err != nil || got != "map[n1:1 n2:1 n3:1 n4:3 n5:3]" {
		t.Errorf("the founders are %v, %v", all, err)
	}
	g = newGrowing(t, 3, 2, 3)
	g.Map.Groups[3].Epoch = 1
	if steps := Plan(g.View, DefaultRules()); len(steps) != 1 || steps[0].Kind != Assign || slices.Equal(steps[0].Replicas, g.Map.Groups[3].Replicas) {
		t.Errorf("a new group with a leader stays at its first epoch: %+v", steps)
	}
	delete(g.Nodes, "n3")
	if _, err := Founders(g.View, DefaultRules(), 1); chat.CodeOf(err) != chat.Conflict {
		t.Errorf("with two nodes of three: %v", err)
	}
}

func TestMeter(t *testing.T) {
	m, now := newGrowing(t, 3, 2, 2).Map, time.Unix(1, 0)
	var meter Meter
	meter.Load(m, now)
	cmd, slot := fsm.Encode(nil, conv.Append{Conv: "busy"}), shard.SlotOf("busy")
	for range 60_000 {
		meter.Count(cmd)
	}
	// 3,750 samples are expected, and their deviation is 60.
	load := meter.Load(m, now.Add(100*time.Second))
	if len(load.Hot) != 1 || load.Hot[0].Slot != slot {
		t.Fatalf("slot %d is not the hot one: %+v", slot, load)
	}
	if rate := load.Hot[0].Rate; rate < 500 || rate > 700 || !slices.Equal(load.Groups, []shard.GroupLoad{{Group: m.GroupOf(slot), Rate: rate}}) {
		t.Errorf("600 commands a second to slot %d: %+v", slot, load)
	}
	asked := 0
	meter.MeasureSizes(m, []shard.GroupID{0, 1}, func(_ shard.GroupID, first, last shard.Slot) int64 {
		asked++
		if first <= 77 && 77 <= last {
			return 1<<30 + int64(last-first)<<20
		}
		return int64(last-first+1) << 20
	})
	load = meter.Load(m, now.Add(time.Hour))
	measured := slices.Equal(load.Large, []shard.SlotBytes{{Slot: 77, Bytes: 1 << 30}}) && load.Groups[0].Bytes > 0
	if len(load.Hot) > 0 || !measured || asked > 100 {
		t.Errorf("an hour later, after %d estimates: %+v", asked, load)
	}
}

func TestLoadNamesOnlyOwnGroups(t *testing.T) {
	g, now := newGrowing(t, 3, 8, 8), time.Unix(1, 0)
	var meter Meter
	meter.Load(g.Map, now)
	for range 10_000 {
		meter.Count(fsm.Encode(nil, conv.Append{Conv: "busy"}))
	}
	busy := g.Map.GroupOf(shard.SlotOf("busy"))
	meter.MeasureSizes(g.Map, []shard.GroupID{busy, busy%8 + 1}, func(shard.GroupID, shard.Slot, shard.Slot) int64 { return 1000 })
	load := meter.Load(g.Map, now.Add(time.Minute))
	one := g.measured(load)
	allInOne := one.Rate > 0 && one.Groups[busy].Rate == one.Rate
	if len(load.Groups) != 2 || !allInOne || one.Groups[busy].Bytes != 1000 {
		t.Fatalf("the load %+v has the weights %+v", load, one)
	}

	g.Nodes["n2"] = NodeView{Up: true, Load: load}
	load.Groups = append(load.Groups, shard.GroupLoad{Group: 9, Rate: 5}) // a group that the reader does not know
	if w := g.measured(load); w.Rate != 2*one.Rate || w.Groups[busy].Bytes != 1000 {
		t.Errorf("two nodes with %+v have the weights %+v", load, w)
	}
}

func TestNodeTakesPartInTwoMoves(t *testing.T) {
	g := newGrowing(t, 6, 8, 16)
	begun := func() int { return len(PlanSlots(g.View, DefaultRules(), Weigh(g.View), true).Begin) }
	if n := begun(); n != 2 {
		t.Errorf("%d moves begin on the same three nodes, want 2", n)
	}
	m, others := *g.Map, []shard.NodeID{"n4", "n5", "n6"}
	m.Groups = slices.Clone(m.Groups)
	for _, id := range []shard.GroupID{1, 2, 3, 4, 13, 14, 15, 16} {
		m.Groups[id].Replicas, g.Group[id] = others, GroupView{Leader: "n4", Level: 3, Voters: others}
	}
	g.set(m, g.Map.SlotTable())
	if n := begun(); n <= 2 {
		t.Errorf("%d moves begin on six nodes", n)
	}
}

// TestLargeClusterDoublesItsGroups places the replicas with the real planner, and then counts the slot moves that begin at once.
func TestLargeClusterDoublesItsGroups(t *testing.T) {
	t.Parallel()
	sizes := []int{140, 512}
	if testing.Short() {
		sizes = sizes[:1]
	}
	for _, nodes := range sizes {
		s := newSim(t, 1, 256)
		for i := 1; i < nodes; i++ {
			s.join(shard.NodeID(fmt.Sprintf("n%03d", i)), "")
		}
		for g := range s.conf { // a fresh cluster on all but the last nodes, because growing from one node takes thousands of rounds
			var three []shard.NodeID
			for i := range 3 {
				three = append(three, s.m.Nodes[(3*g+i)%(nodes-4)].ID)
				s.log[g][three[i]] = s.conf[g].Commit
			}
			s.m.Groups[g].Replicas, s.m.Groups[g].Epoch = three, 2
			s.conf[g].Leader, s.conf[g].Voters, s.conf[g].Level = three[0], three, 6
		}
		s.m.Level = 6
		s.run()
		s.check()

		g := &growing{View: s.view(), t: t}
		begun := func(level uint32) []meta.BeginMove {
			s.m.Level = level
			g.set(s.m, shard.Spread(128))
			return PlanSlots(g.View, DefaultRules(), Weigh(g.View), true).Begin
		}
		if n := len(begun(5)); n != 4 {
			t.Errorf("%d nodes: %d moves begin at feature level 5, want 4", nodes, n)
		}
		moves := begun(6)
		t.Logf("%d nodes: %d moves begin", nodes, len(moves))
		if len(moves) < nodes/5 {
			t.Errorf("%d nodes: only %d moves begin", nodes, len(moves))
		}
		for _, n := range s.m.Nodes {
			involved := 0
			for _, mv := range moves {
				involved += btoi(s.m.Groups[mv.From].Has(n.ID) || s.m.Groups[mv.To].Has(n.ID))
			}
			if involved > nodeMovesMax {
				t.Errorf("%d nodes: %s takes part in %d moves", nodes, n.ID, involved)
			}
		}
	}
}
