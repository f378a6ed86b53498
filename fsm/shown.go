package fsm

import "github.com/chatnode/chatnode/shard"

// Shown is the slots whose rows a group's views show: those that it serves, and frozen ones. h is not nil.
func (h *SlotOwnership) Shown() shard.SlotSet {
	if h.Step == Frozen {
		return h.Served.Union(h.Slots)
	}
	return h.Served
}

// Shows reports whether a slot is one of these.
func (h *SlotOwnership) Shows(s shard.Slot) bool {
	return h.Serves(s) || h.Step == Frozen && h.Slots.Has(s)
}

// Age orders copies of groups from different moments that show the same slot: the greatest has its newest rows. A group gets a
// slot by a later move than any that its former holder had taken part in, or by the very move in which that one is the source.
func (h *SlotOwnership) Age() uint64 {
	switch {
	case h == nil:
		return 0
	case h.Step == Activated:
		return 2*h.Move + 1
	}
	return 2 * h.Move
}
