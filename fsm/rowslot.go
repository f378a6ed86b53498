package fsm

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// slotRule says how the rows of an area or a letter name their slot. The zero value is for rows that nobody knows.
type slotRule struct {
	slot   func(rest []byte) (slot shard.Slot, ok bool) // by what follows the area or letter; ok is false for a malformed key
	placed bool                                         // the key begins with the slot, so that a slot is one range
	stays  bool                                         // the row is about the group itself
}

// areas has the rule of each area that a group of conversations may have rows in, but for [AreaGroup].
var areas = [256]slotRule{
	AreaConv:    {slot: byPlace, placed: true},
	AreaFeed:    {slot: byPlace, placed: true},
	AreaMark:    {slot: byMark},
	AreaUser:    {slot: byPlace, placed: true},
	AreaRoster:  {slot: byPlace, placed: true},
	AreaHandle:  {slot: byPlace, placed: true},
	AreaDue:     {slot: byPlace, placed: true},
	AreaMove:    {stays: true},
	AreaMention: {slot: byMention},
	AreaFile:    {slot: byPlace, placed: true},
	AreaSummary: {slot: byPlace, placed: true},
}

// letters has the rule of each row of [AreaGroup].
var letters = [256]slotRule{
	'D': {slot: byID},     // a deleted user
	'E': {slot: byID},     // a deleted conversation
	'R': {slot: byID},     // a conversation with limited retention
	'F': {slot: byPlace},  // a file to be deleted from the bucket
	'I': {slot: bySignIn}, // the indexes of sign-ins
	'V': {slot: byID},     // the files of a conversation
	'U': {stays: true},    // the files of a user in the group
	'L': {stays: true},    // the level
	'M': {stays: true},    // the holding
	'B': {stays: true},    // the backfill
	'T': {stays: true},    // the number of push targets
	'P': {stays: true},    // the cursor of push
}

// SlotOfRow gives the slot of a row by its key, which begins with the area. A row about its group has none, and does not move.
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

// Range is the keys from Lower up to, but without, Upper.
type Range struct {
	Lower, Upper []byte
	Shared       bool // rows of other slots lie between: [SlotOfRow] tells them apart
}

// RangesOf gives the ranges in which a group may have rows of some slots, in ascending order. Areas that nobody knows are among them,
// so that a row there is noticed.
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
		return binary.BigEndian.AppendUint16(AppendPrefix(nil, group, area), uint16(s)<<4)
	}
	for first, last := range slots.Runs() {
		ranges = append(ranges, Range{Lower: start(first), Upper: start(last + 1)})
	}
	return ranges
}

// ScanSlots visits the rows of some slots in an area whose keys begin with a place. fn may not use r.
func ScanSlots(r Reader, group uint32, area byte, slots *shard.SlotSet, fn func(key, val []byte) error) error {
	for _, in := range appendPlaced(nil, group, area, slots) {
		if err := r.Scan(in.Lower, in.Upper, false, func(key, val []byte) (bool, error) { return true, fn(key, val) }); err != nil {
			return err
		}
	}
	return nil
}

// placeBytes is the length of a place: two hashes of an id, whose first 12 bits are its slot.
const placeBytes = 16

func byPlace(rest []byte) (shard.Slot, bool) {
	if len(rest) < placeBytes {
		return 0, false
	}
	return shard.Slot(binary.BigEndian.Uint16(rest) >> 4), true
}

func byID(id []byte) (shard.Slot, bool) { return shard.SlotOfBytes(id), len(id) > 0 }

// byMark reads place(user) ‖ user str8 ‖ conv. Marks are sorted by user, and lie in the group of the conversation.
func byMark(rest []byte) (shard.Slot, bool) {
	_, conv, _ := CutUser(rest)
	return byID(conv)
}

// byMention reads place(user) ‖ user str8 ‖ time u64 ‖ conv ‖ 0 ‖ seq u64.
func byMention(rest []byte) (shard.Slot, bool) {
	const before, behind = 8, 1 + 8
	if _, rest, _ = CutUser(rest); len(rest) < before+behind {
		return 0, false
	}
	return byID(rest[before : len(rest)-behind])
}

// bySignIn reads the indexes of sign-ins by an identity provider: kind ‖ time or hash 8 ‖ user, and maybe 0 ‖ device.
func bySignIn(rest []byte) (shard.Slot, bool) {
	user, _, _ := bytes.Cut(rest[min(len(rest), 1+8):], []byte{0})
	return byID(user)
}

// CutUser reads place(user) ‖ user str8, with which the keys of marks and mentions begin behind their area.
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
