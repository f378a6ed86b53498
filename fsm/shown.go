package fsm

import "github.com/chatnode/chatnode/shard"

// Shown returns the slots whose rows are visible to readers of the Raft group. These are the slots that the group serves, and
// the slots whose writes are paused (frozen) for a slot move. h must not be nil.
func (h *SlotOwnership) Shown() shard.SlotSet {
	if h.Step == Frozen {
		return h.Served.Union(h.Slots)
	}
	return h.Served
}

// Shows reports whether the rows of a slot are visible to readers of the Raft group's state.
func (h *SlotOwnership) Shows(s shard.Slot) bool {
	return h.Serves(s) || h.Step == Frozen && h.Slots.Has(s)
}

// Age returns a number for comparing copies of Raft groups that were taken at different times and contain the same slot. The
// copy with the greatest age has the slot's latest rows. The age is twice the ID of the group's latest slot move, plus one if
// the group has just become the owner of that move's slots. A slot's new owner therefore always has a greater age than the
// previous owner had while it owned the slot.
func (h *SlotOwnership) Age() uint64 {
	switch {
	case h == nil:
		return 0
	case h.Step == Activated:
		return 2*h.Move + 1
	}
	return 2 * h.Move
}
