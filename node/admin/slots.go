package admin

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/mover"
	"github.com/chatnode/chatnode/shard/placement"
)

const (
	hotRateMin = 1000             // minimum commands per second for a slot to be reported as hot
	unevenMin  = shard.Slots / 16 // rebalancing is recommended if it would move at least this many slots
)

// SlotsReport describes the slot moves in progress and the recommended ones.
type SlotsReport struct {
	Balancing bool         `json:"balancing"` // rebalancing is in progress
	Paused    bool         `json:"paused"`
	Done      bool         `json:"done"` // no move is running or planned
	Left      int          `json:"left"` // approximate number of slots that still have to move
	Moves     []MoveReport `json:"moves"`
	Waits     []string     `json:"waits"`  // reasons why further moves have not started
	Hot       []HotSlot    `json:"hot"`    // slots that should get a dedicated group
	Uneven    bool         `json:"uneven"` // rebalancing is recommended
}

// MoveReport describes one slot move in progress.
type MoveReport struct {
	ID         uint64        `json:"id"`
	From       shard.GroupID `json:"from"`
	To         shard.GroupID `json:"to"`
	Slots      string        `json:"slots"` // for example "0-15,99"
	Count      int           `json:"count"`
	Step       string        `json:"step"`
	Bytes      int64         `json:"bytes"`       // bytes copied so far
	BytesTotal int64         `json:"bytes_total"` // estimated total; 0 if unknown
	Waits      string        `json:"waits,omitempty"`

	Rate    int64 `json:"bytes_per_second,omitempty"`
	Backlog int   `json:"backlog,omitempty"` // changed rows that the target has yet to receive
}

// HotSlot describes a single slot (a hash range of IDs) that receives more commands than a whole Raft group would
// receive under an even load. HotSlot contains no conversation IDs, because they can contain user names.
type HotSlot struct {
	Slot  shard.Slot    `json:"slot"`
	Group shard.GroupID `json:"group"`
	Rate  float64       `json:"rate"`
	Share float64       `json:"share"` // fraction of all commands in the cluster
}

func viewOf(m *shard.Map, answers map[shard.NodeID]answer) *placement.View {
	statuses := make(map[shard.NodeID]shard.NodeStatus)
	for id, a := range answers {
		if a.err == nil && a.status.Node == id {
			statuses[id] = a.status
		}
	}
	return placement.NewView(m, statuses)
}

func (a *admin) rules() placement.Rules {
	r := placement.DefaultRules()
	r.Replicas, r.ReserveBytes = a.Replicas, a.ReserveBytes
	return r
}

// addSlots adds slot information to the report. It runs the same planner as the placement loop (the background task
// that balances the cluster), so any node can explain why a move is waiting.
func (r *ClusterReport) addSlots(m *shard.Map, rules placement.Rules, answers map[shard.NodeID]answer) {
	v := viewOf(m, answers)
	w := placement.Weigh(v)
	for i := range r.Groups {
		g := &r.Groups[i]
		g.Rate, g.StoredBytes = w.Groups[g.Group].Rate, w.Groups[g.Group].Bytes
		if s, ok := m.Balance.SlotFor(g.Group); ok {
			g.ReservedFor = &s
		}
	}
	plan := placement.PlanSlots(v, rules, w, m.Balance.Wanted)
	out := &r.Slots
	*out = SlotsReport{
		Balancing: m.Balance.Wanted, Paused: m.MovesPaused, Done: plan.Done && !m.Balance.Wanted, Left: plan.Left,
		Moves: []MoveReport{}, Waits: append([]string{}, plan.Waits...), Hot: []HotSlot{},
	}
	for i := range m.Moves {
		out.Moves = append(out.Moves, moveReport(&m.Moves[i], r.Groups[m.Moves[i].From].Leader, answers, w))
	}
	for _, mv := range out.Moves {
		if mv.Backlog >= mover.JournalRowsMax/10 {
			r.Hints = append(r.Hints, fmt.Sprintf(
				"the slot move from Raft group %d to %d is %d changes behind, and will be aborted at %d: check the nodes of group %[2]d",
				mv.From, mv.To, mv.Backlog, mover.JournalRowsMax))
		}
	}
	if out.Paused {
		r.Hints = append(r.Hints, "slot moves are paused: run chatnode groups resume to continue them")
	}
	if !out.Done {
		return
	}
	out.Hot = hotSlots(m, w)
	for _, hot := range out.Hot {
		r.Hints = append(r.Hints, fmt.Sprintf(
			"slot %d receives %.0f commands per second (%.0f%% of the total): "+
				"run chatnode groups isolate --slot %[1]d so that it does not slow down the rest of Raft group %[4]d",
			hot.Slot, hot.Rate, 100*hot.Share, hot.Group))
	}
	if even := placement.PlanSlots(v, rules, w, true); len(out.Hot) == 0 && !even.Done && even.Left >= unevenMin {
		out.Uneven = true
		r.Hints = append(r.Hints, "the Raft groups differ in load or size: run chatnode groups balance to rebalance them")
	}
}

// moveReport describes a move using the status of the source group's leader, which executes the move.
func moveReport(move *shard.Move, leader shard.NodeID, answers map[shard.NodeID]answer, w *placement.Weights) MoveReport {
	out := MoveReport{ID: move.ID, From: move.From, To: move.To, Slots: move.Slots.String(), Count: move.Slots.Len(), Step: "beginning"}
	if leader == "" {
		out.Step, out.Waits = "unknown", fmt.Sprintf("Raft group %d has no leader", move.From)
	}
	for _, s := range answers[leader].status.Moves {
		if s.ID == move.ID {
			out.Step, out.Bytes, out.BytesTotal, out.Waits = s.Step, s.Bytes, s.BytesTotal, s.Waits
			out.Rate, out.Backlog = s.Rate, s.Backlog
		}
	}
	if out.BytesTotal == 0 { // the mover has not counted the rows yet
		for s := range move.Slots.All() {
			out.BytesTotal += w.Bytes(s)
		}
	}
	return out
}

// hotSlots returns up to three of the busiest slots (hash ranges of IDs) that share their Raft group with other slots.
// In a cluster with n Raft groups for conversations, a slot qualifies if it receives at least 1/n of all commands. If n
// is less than four, the threshold is a quarter of all commands.
func hotSlots(m *shard.Map, w *placement.Weights) []HotSlot {
	hot, counts := []HotSlot{}, m.SlotCounts()
	for s, rate := range w.Rates {
		g := m.GroupOf(s)
		if rate >= hotRateMin && rate >= w.Rate/float64(max(len(m.Groups)-1, 4)) && counts[g] > 1 {
			hot = append(hot, HotSlot{Slot: s, Group: g, Rate: rate, Share: min(rate/w.Rate, 1)})
		}
	}
	slices.SortFunc(hot, func(a, b HotSlot) int { return cmp.Or(cmp.Compare(b.Rate, a.Rate), cmp.Compare(a.Slot, b.Slot)) })
	return hot[:min(len(hot), 3)]
}
