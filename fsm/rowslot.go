package fsm

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// slotRule describes how to derive the slot of a row from its key, for one kind of row. The kind is given by the key area or,
// within [AreaGroup], by the letter that follows the area byte. The zero value means that the kind of row is unknown.
type slotRule struct {
	slot   func(rest []byte) (slot shard.Slot, ok bool) // parses the key after the area or letter; ok is false for a malformed key
	placed bool                                         // the key starts with the slot, so each slot is one contiguous key range
	stays  bool                                         // the row describes the group itself and never moves
}

// spread returns the rule of rows that are not sorted by slot.
func spread(slot func([]byte) (shard.Slot, bool)) slotRule { return slotRule{slot: slot} }

// The slot rules by key area, and by letter within [AreaGroup]. They follow from the declarations in rowkinds.go.
var areas, letters [256]slotRule

// SlotOfRow returns the slot of a row, given its key without the group prefix. The result `moves` is false for a row that
// describes the group itself. SlotOfRow returns an error if this version does not know the kind of row.
func SlotOfRow(key []byte) (slot shard.Slot, moves bool, err error) {
	var rule slotRule
	var rest []byte
	switch {
	case len(key) > 1 && key[0] == AreaGroup:
		rule, rest = letters[key[1]], key[2:]
	case len(key) > 0:
		rule, rest = areas[key[0]], key[1:]
	}
	if rule.slot != nil {
		slot, moves = rule.slot(rest)
	}
	if !moves && !rule.stays {
		return 0, false, chat.Plain("move rows", chat.UnsupportedVer, fmt.Sprintf(
			"this version cannot move rows with key prefix %x to another Raft group", key[:min(len(key), 2)]), nil)
	}
	return slot, moves, nil
}

// Range is the half-open key range [Lower, Upper).
type Range struct {
	Lower, Upper []byte
	Shared       bool // the range also contains rows of other slots; use [SlotOfRow] to filter them
}

// RangesOf returns, in ascending order, the key ranges in which a group may store rows of the given slots. The ranges include
// sections of the key space that this version does not know, so that a slot move detects a row there instead of leaving the row
// behind.
func RangesOf(group uint32, slots *shard.SlotSet) (ranges []Range) {
	for area := AreaGroup; area < AreaEnd; area++ {
		lower, upper := AppendPrefix(nil, group, area), AppendPrefix(nil, group, area+1)
		switch n := len(ranges); {
		case areas[area].stays:
		case areas[area].placed:
			ranges = appendPlaced(ranges, group, area, slots)
		case n > 0 && ranges[n-1].Shared && bytes.Equal(ranges[n-1].Upper, lower):
			ranges[n-1].Upper = upper
		default:
			ranges = append(ranges, Range{lower, upper, true})
		}
	}
	return ranges
}

func appendPlaced(ranges []Range, group uint32, area byte, slots *shard.SlotSet) []Range {
	start := func(s shard.Slot) []byte {
		if s == shard.Slots {
			return AppendPrefix(nil, group, area+1)
		}
		return AppendSlot(AppendPrefix(nil, group, area), s)
	}
	for first, last := range slots.Runs() {
		ranges = append(ranges, Range{Lower: start(first), Upper: start(last + 1)})
	}
	return ranges
}

// SlotsIn returns the slots that may have rows in a key range of one Raft group. If the range may contain a row that describes the group
// itself, or that is not sorted by slot, these are all slots.
func SlotsIn(in Range) (slots shard.SlotSet) {
	group := binary.BigEndian.Uint32(in.Lower)
	overlaps := func(other Range) bool {
		return bytes.Compare(in.Lower, other.Upper) < 0 && bytes.Compare(other.Lower, in.Upper) < 0
	}
	for area := AreaGroup; area < AreaEnd; area++ {
		isUsed := area == AreaGroup || areas[area].slot != nil || areas[area].stays
		if !isUsed || !overlaps(Range{Lower: AppendPrefix(nil, group, area), Upper: AppendPrefix(nil, group, area+1)}) {
			continue
		}
		if !areas[area].placed {
			return shard.AllSlots()
		}
		for s := range shard.AllSlots().All() {
			var one shard.SlotSet
			one.Add(s)
			if overlaps(appendPlaced(nil, group, area, &one)[0]) {
				slots.Add(s)
			}
		}
	}
	return slots
}

// OccupiedSlots returns the slots in which a group has conversations, users or other rows that are sorted by slot. It reads one row for each
// slot and key area.
func OccupiedSlots(r Reader, group uint32) (occupied shard.SlotSet, err error) {
	all := shard.AllSlots()
	for _, in := range RangesOf(group, &all) {
		for next := in.Lower; next != nil && !in.Shared && err == nil; {
			from := next
			next = nil
			err = r.Scan(from, in.Upper, false, func(key, _ []byte) (bool, error) {
				slot, ok := bySlot(key[GroupBytes+1:])
				if ok {
					occupied.Add(slot)
				}
				if ok && slot+1 < shard.Slots {
					next = AppendSlot(bytes.Clone(key[:GroupBytes+1]), slot+1)
				}
				return false, nil
			})
		}
	}
	return occupied, err
}

// ScanSlots calls fn for each row of the given slots in one key area (a section of the Raft group's key space). The keys in
// that area must start with the hash of an ID. fn must not use r.
func ScanSlots(r Reader, group uint32, area byte, slots *shard.SlotSet, fn func(key, val []byte) error) error {
	for _, in := range appendPlaced(nil, group, area, slots) {
		if err := r.Scan(in.Lower, in.Upper, false, func(key, val []byte) (bool, error) { return true, fn(key, val) }); err != nil {
			return err
		}
	}
	return nil
}

// placeBytes is the length of the key prefix that is derived from a conversation or user ID, written as place(id) in key
// layouts. The prefix consists of two hashes of the ID, and its first 12 bits are the slot.
const placeBytes = 16

func byPlace(rest []byte) (shard.Slot, bool) {
	if len(rest) < placeBytes {
		return 0, false
	}
	return shard.Slot(binary.BigEndian.Uint16(rest) >> 4), true
}

// AppendSlot appends the two bytes with which the key prefixes of a slot's IDs begin.
func AppendSlot(dst []byte, s shard.Slot) []byte {
	return binary.BigEndian.AppendUint16(dst, uint16(s)<<4)
}

// bySlot returns the slot of a row whose key starts with the result of [AppendSlot].
func bySlot(rest []byte) (shard.Slot, bool) {
	if len(rest) < 2 {
		return 0, false
	}
	return shard.Slot(binary.BigEndian.Uint16(rest) >> 4), true
}

func byID(id []byte) (shard.Slot, bool) { return shard.SlotOfBytes(id), len(id) > 0 }

// byFirstID returns the slot of a row whose key is an ID, followed by a zero byte and more.
func byFirstID(rest []byte) (shard.Slot, bool) {
	id, _, _ := bytes.Cut(rest, []byte{0})
	return byID(id)
}

// bySecondID returns the slot of a row whose key is any ID, followed by a zero byte and the ID that determines the slot.
func bySecondID(rest []byte) (shard.Slot, bool) {
	_, id, _ := bytes.Cut(rest, []byte{0})
	return byID(id)
}

// byIDAfterTime returns the slot of a row whose key is a time u64, followed by an ID.
func byIDAfterTime(rest []byte) (shard.Slot, bool) { return byID(rest[min(len(rest), 8):]) }

// byFirstIDAfterTime returns the slot of a row whose key is a time u64, followed by an ID, a zero byte and more.
func byFirstIDAfterTime(rest []byte) (shard.Slot, bool) { return byFirstID(rest[min(len(rest), 8):]) }

// byMark returns the slot of a read state row, whose key is place(user) ‖ user str8 ‖ conv. These rows are sorted by
// user, but belong to the slot of the conversation.
func byMark(rest []byte) (shard.Slot, bool) {
	_, conv, _ := CutUser(rest)
	return byID(conv)
}

// byMention returns the slot of a mention row, whose key is place(user) ‖ user str8 ‖ time u64 ‖ conv ‖ 0 ‖ seq u64.
func byMention(rest []byte) (shard.Slot, bool) {
	const before, behind = 8, 1 + 8
	if _, rest, _ = CutUser(rest); len(rest) < before+behind {
		return 0, false
	}
	return byID(rest[before : len(rest)-behind])
}

// bySignIn returns the slot of an index row for SSO sign-ins. The key is kind ‖ 8 bytes of time or hash ‖ user,
// optionally followed by 0 ‖ device.
func bySignIn(rest []byte) (shard.Slot, bool) {
	user, _, _ := bytes.Cut(rest[min(len(rest), 1+8):], []byte{0})
	return byID(user)
}

// CutUser parses place(user) ‖ user str8, which follows the area byte in the keys of read state rows and mention rows.
// It returns the user ID and the rest of the key.
func CutUser(b []byte) (user, rest []byte, ok bool) {
	if len(b) <= placeBytes {
		return nil, nil, false
	}
	n, b := int(b[placeBytes]), b[placeBytes+1:]
	if len(b) < n {
		return nil, nil, false
	}
	return b[:n], b[n:], true
}
