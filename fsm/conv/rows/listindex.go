package rows

import (
	"bytes"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// This file has the rows with which a conversation's Raft group keeps the list indexes of its members current (ADR 0127). They require
// feature level 6, and move with the conversation's slot.

// DormantMembersMax is the most members that a dormant conversation can have. It bounds the work of the change that wakes it.
const DormantMembersMax = 100

// Tracking is the row of a slot whose changes are recorded for the list index.
type Tracking struct {
	Generation uint64 // the value of [shard.Map.ListIndex] for which the index is built
	Version    uint64 // the slot's version when that generation began
	Built      bool   // the index has all the conversations that existed at that version
}

func (t *Tracking) walk(c *flat.Codec) {
	flat.Uint(c, &t.Generation)
	flat.Uint(c, &t.Version)
	c.Flags(&t.Built)
}

// TrackingKey returns the key of a slot's [Tracking] row.
func TrackingKey(group uint32, s shard.Slot) []byte {
	return fsm.AppendSlot(fsm.AppendPrefix(nil, group, fsm.AreaListTracking), s)
}

// ReadTracking returns the [Tracking] rows of a Raft group.
func ReadTracking(r fsm.Reader, group uint32) (map[shard.Slot]Tracking, error) {
	all, sound := make(map[shard.Slot]Tracking), true
	err := scanArea(r, group, fsm.AreaListTracking, nil, func(name []byte, t Tracking) bool {
		if sound = len(name) == 2; sound {
			all[shard.Slot(binary.BigEndian.Uint16(name)>>4)] = t
		}
		return sound
	})
	return all, orMalformed(err, sound)
}

// Unindexed records that a user's list index lacks a change of a conversation. The row's value is the version.
type Unindexed struct {
	Conv    chat.ConvID
	User    chat.UserID
	Version uint64 // of the slot, at the latest such change
}

// Key returns the key of the row.
func (u Unindexed) Key(group uint32) []byte {
	return append(append(append(fsm.AppendPrefix(nil, group, fsm.AreaUnindexed), u.Conv...), 0), u.User...)
}

// ScanUnindexed calls fn for each [Unindexed] row until it returns false.
func ScanUnindexed(r fsm.Reader, group uint32, fn func(Unindexed) bool) error {
	sound := true
	err := scanArea(r, group, fsm.AreaUnindexed, nil, func(name []byte, version Number) bool {
		var conv, user []byte
		conv, user, sound = bytes.Cut(name, []byte{0})
		return sound && fn(Unindexed{chat.ConvID(conv), chat.UserID(user), uint64(version)})
	})
	return orMalformed(err, sound)
}

// Awake queues a conversation with [Head.Awake] for the check whether it has become quiet. The row's value is [Head.Index]
// at that time.
type Awake struct {
	SinceMS int64
	Conv    chat.ConvID
}

// Key returns the key of the row.
func (a Awake) Key(group uint32) []byte {
	return append(binary.BigEndian.AppendUint64(fsm.AppendPrefix(nil, group, fsm.AreaAwake), uint64(a.SinceMS)), a.Conv...)
}

// ScanAwake calls fn for each [Awake] row from the given time on, until it returns false.
func ScanAwake(r fsm.Reader, group uint32, fromMS int64, fn func(Awake) bool) error {
	const timeBytes = 8
	sound := true
	err := scanArea(r, group, fsm.AreaAwake, binary.BigEndian.AppendUint64(nil, uint64(fromMS)), func(name []byte, _ Number) bool {
		sound = len(name) > timeBytes
		return sound && fn(Awake{int64(binary.BigEndian.Uint64(name)), chat.ConvID(name[timeBytes:])})
	})
	return orMalformed(err, sound)
}

// scanArea is like [Scan] for the rows of a key area, starting at `from`. fn receives the part of the key after the area.
func scanArea[T any, P pointer[T]](r fsm.Reader, group uint32, area byte, from []byte, fn func(name []byte, row T) bool) error {
	return Scan[T, P](r, append(fsm.AppendPrefix(nil, group, area), from...), fsm.AppendPrefix(nil, group, area+1), func(key []byte, row T) bool {
		return fn(key[fsm.GroupBytes+1:], row)
	})
}

func orMalformed(err error, sound bool) error {
	if err == nil && !sound {
		return Corrupt(opRow, "the key of a row for the list index is malformed")
	}
	return err
}
