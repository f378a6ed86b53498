package shard

import "iter"

// Load holds one node's measurements of the traffic and size of slots. Rates are moving averages over about a minute,
// and count only the commands that the node accepted as a leader. The sum of the rates over all nodes therefore stays
// the same when a Raft group changes its leader or a slot moves to another group.
type Load struct {
	Groups []GroupLoad `json:"groups,omitempty"` // only those with a rate or a size
	Hot    []SlotRate  `json:"hot,omitempty"`    // the slots with the highest rates
	Large  []SlotBytes `json:"large,omitempty"`  // the slots that hold a significant share of their group's bytes

	// Below feature level 6, these replace Groups. They are indexed by group.
	Rates  []float64 `json:"rates,omitempty"`
	Stored []int64   `json:"stored,omitempty"`
}

// GroupLoad is the traffic and size of one Raft group.
type GroupLoad struct {
	Group GroupID `json:"group"`
	Rate  float64 `json:"rate,omitempty"`  // commands per second
	Bytes int64   `json:"bytes,omitempty"` // of history on one node's disk
}

// ByGroup returns the figures of the Raft groups that have any, in whichever format the node has sent.
func (l Load) ByGroup() iter.Seq[GroupLoad] {
	return func(yield func(GroupLoad) bool) {
		for _, g := range l.Groups {
			if !yield(g) {
				return
			}
		}
		for i := range max(len(l.Rates), len(l.Stored)) {
			g := GroupLoad{Group: GroupID(i)}
			if i < len(l.Rates) {
				g.Rate = l.Rates[i]
			}
			if i < len(l.Stored) {
				g.Bytes = l.Stored[i]
			}
			if (g.Rate != 0 || g.Bytes != 0) && !yield(g) {
				return
			}
		}
	}
}

// SlotRate is the rate of one slot, in commands per second.
type SlotRate struct {
	Slot Slot    `json:"slot"`
	Rate float64 `json:"rate"`
}

// SlotBytes is the on-disk size of one slot's history on one node.
type SlotBytes struct {
	Slot  Slot  `json:"slot"`
	Bytes int64 `json:"bytes"`
}
