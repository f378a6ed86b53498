package fsm

import "github.com/chatnode/chatnode/shard"

// Shown returns the slots whose rows are visible in the group's views: the slots that it serves and those that are
// frozen. h must not be nil.
func (h *SlotOwnership) Shown() shard.SlotSet {
	if h.Step == Frozen {
		return h.Served.Union(h.Slots)
	}
	return h.Served
}

// Shows reports whether the rows of a slot are visible in the group's views.
func (h *SlotOwnership) Shows(s shard.Slot) bool {
	return h.Serves(s) || h.Step == Frozen && h.Slots.Has(s)
}

// Age orders copies of groups, taken at different times, that contain the same slot. The copy with the greatest age has
// the slot's latest rows. This holds because a group receives a slot either in a later move than any of the previous
// owner's, or in the very move in which that owner is the source.
func (h *SlotOwnership) Age() uint64 {
	switch {
	case h == nil:
		return 0
	case h.Step == Activated:
		return 2*h.Move + 1
	}
	return 2 * h.Move
}
