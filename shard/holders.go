package shard

import "slices"

// slotSums returns a checksum of each group's set of slots, indexed by group ID.
func slotSums(groups int, slots *[Slots]GroupID) []uint64 {
	sums := make([]uint64, groups)
	for s, g := range slots {
		x := uint64(s+1) * 0x9e3779b97f4a7c15 // the SplitMix64 mixing function; it must be the same in all versions
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		sums[g] += x ^ x>>31
	}
	return sums
}

// slotSets returns each group's set of slots, indexed by group ID. It ignores the slots of unknown groups.
func slotSets(groups int, slots *[Slots]GroupID) []SlotSet {
	sets := make([]SlotSet, groups)
	for s, g := range slots {
		if int64(g) < int64(groups) {
			sets[g].Add(Slot(s))
		}
	}
	return sets
}

// SlotSum returns a checksum of the slots that the map assigns to a group, or 0 if the group has none. Nodes compare
// these checksums to find out whether their placement maps assign the same slots to that group.
func (m *Map) SlotSum(g GroupID) uint64 {
	if int64(g) >= int64(len(m.sums)) {
		return 0
	}
	return m.sums[g]
}

// SameSlots reports whether two maps put every slot into the same group.
func (m *Map) SameSlots(other *Map) bool {
	return m == other || m != nil && other != nil && m.slots == other.slots
}

// Holders returns the Raft groups that own at least one slot. A query over all conversations or users must be sent to
// each of these groups.
func (m *Map) Holders() []GroupID {
	return slices.DeleteFunc(m.ConvGroups(), func(g GroupID) bool { return m.SlotSum(g) == 0 })
}
