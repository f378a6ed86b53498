package shard

import (
	"fmt"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Balance records the rebalancing and the slot reservations that operators have requested. With the zero value, the
// rebalancer (package placement) starts no slot moves.
type Balance struct {
	Wanted   bool          // move slots until the groups are balanced
	Reserved []Reservation // sorted by slot
}

// Reservation dedicates a Raft group to a single slot.
type Reservation struct {
	Slot  Slot
	Group GroupID
}

// GroupFor returns the Raft group that is reserved for a slot, if there is one.
func (b *Balance) GroupFor(s Slot) (GroupID, bool) {
	if i := slices.IndexFunc(b.Reserved, func(r Reservation) bool { return r.Slot == s }); i >= 0 {
		return b.Reserved[i].Group, true
	}
	return 0, false
}

// SlotFor returns the slot that a Raft group is reserved for, if there is one.
func (b *Balance) SlotFor(g GroupID) (Slot, bool) {
	if i := slices.IndexFunc(b.Reserved, func(r Reservation) bool { return r.Group == g }); i >= 0 {
		return b.Reserved[i].Slot, true
	}
	return 0, false
}

// SlotCounts returns the number of slots in each Raft group, indexed by group ID.
func (m *Map) SlotCounts() []int {
	counts := make([]int, len(m.Groups))
	for _, g := range m.slots {
		counts[g]++
	}
	return counts
}

// check validates the reservations. At least one group must remain for the slots without a reservation. The argument
// `groups` is the number of Raft groups, including the meta group.
func (b *Balance) check(groups int) error {
	if len(b.Reserved) > groups-2 {
		return fmt.Errorf("%w: too many Raft groups are each reserved for a single slot (%d of %d groups)", errMap, len(b.Reserved), groups)
	}
	taken := make(map[GroupID]bool, len(b.Reserved))
	for i, r := range b.Reserved {
		if r.Slot >= Slots || r.Group == Meta || int64(r.Group) >= int64(groups) || taken[r.Group] || i > 0 && b.Reserved[i-1].Slot >= r.Slot {
			return fmt.Errorf("%w: the entry that reserves Raft group %d for a single slot is invalid", errMap, r.Group)
		}
		taken[r.Group] = true
	}
	return nil
}

// Append appends the encoded balance, which is empty for the zero value.
func (b *Balance) Append(dst []byte) []byte {
	if b.Wanted {
		dst = appendUint(dst, 1, 1)
	}
	for _, r := range b.Reserved {
		dst = appendUint(dst, 2, uint64(r.Slot)<<16|uint64(r.Group))
	}
	return dst
}

// DecodeBalance decodes the output of [Balance.Append].
func DecodeBalance(data []byte) (b Balance, err error) {
	err = EachField(data, func(num protowire.Number, v uint64, _ []byte) error {
		switch num {
		case 1:
			b.Wanted = v != 0
		case 2:
			if len(b.Reserved) == GroupsMax || v > math.MaxUint32 {
				return fmt.Errorf("%w: the list of reserved Raft groups is too long or has an invalid entry", errMap)
			}
			b.Reserved = append(b.Reserved, Reservation{Slot: Slot(v >> 16), Group: GroupID(v & 0xffff)})
		}
		return nil
	})
	return b, err
}
