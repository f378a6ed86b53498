package shard

// Load holds one node's measurements of the traffic and size of slots. Rates are moving averages over about a minute,
// and count only the commands that the node accepted as a leader. The sum of the rates over all nodes therefore stays
// the same when a Raft group changes its leader or a slot moves to another group.
type Load struct {
	Groups []GroupLoad `json:"groups,omitempty"` // only those with a rate or a size
	Hot    []SlotRate  `json:"hot,omitempty"`    // the slots with the highest rates
	Large  []SlotBytes `json:"large,omitempty"`  // the slots that hold a significant share of their group's bytes
}

// GroupLoad is the traffic and size of one Raft group.
type GroupLoad struct {
	Group GroupID `json:"group"`
	Rate  float64 `json:"rate,omitempty"`  // commands per second
	Bytes int64   `json:"bytes,omitempty"` // of history on one node's disk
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
