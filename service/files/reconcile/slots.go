package reconcile

import "github.com/chatnode/chatnode/shard"

// placing is what a map says of a group's slots. When it changes, the group's files are looked at anew.
type placing struct {
	slots uint64 // as [shard.Map.SlotSum]
	move  uint64 // that it takes part in, 0 for none
}

func placingOf(m *shard.Map, id shard.GroupID) placing {
	p := placing{slots: m.SlotSum(id)}
	if move, ok := m.MoveOf(id); ok {
		p.move = move.ID
	}
	return p
}

// settled reports whether a slot is a group's by the map, and in no move (K5).
func settled(m *shard.Map, id shard.GroupID, slot shard.Slot) bool {
	move, moving := m.MoveOf(id)
	return m.GroupOf(slot) == id && (!moving || !move.Slots.Has(slot))
}
