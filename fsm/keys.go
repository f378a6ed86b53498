package fsm

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/chatnode/chatnode/chat"
)

// Every key of a group begins with the group (u32, big-endian) and one byte
// that says whose rows follow, so that no two owners can collide.
const (
	AreaStore   byte = 0x00 // the store's own: applied index, configuration, …
	AreaGroup   byte = 0x01 // rows of the machine about the whole group: level
	AreaConv    byte = 0x02 // conversations: hash64 (slot first) ‖ idhash ‖ kind ‖ …
	AreaMeta    byte = 0x03 // rows of the meta machine
	AreaFeed    byte = 0x04 // what lists show of conversations: hash64 (slot first) ‖ idhash ‖ kind ‖ …
	AreaMark    byte = 0x05 // how far users have read, by user: hash64 ‖ idhash ‖ user ‖ conversation
	AreaUser    byte = 0x06 // users: hash64 (slot first) ‖ idhash ‖ kind ‖ …
	AreaHandle  byte = 0x07 // handles: hash64 (slot first) ‖ idhash
	AreaDue     byte = 0x08 // of what users are to be told: hash64 (slot first) ‖ idhash
	AreaMove    byte = 0x09 // of a move of slots that is under way: letter ‖ …
	AreaMention byte = 0x0c // messages that mention users, by user: hash64 ‖ idhash ‖ user ‖ time ‖ …
	AreaFile    byte = 0x0d // uploaded files: hash64 (slot first) ‖ idhash ‖ file id
	AreaSummary byte = 0x0f // what an append needs of a conversation that is not in memory: hash64 (slot first) ‖ idhash
	AreaRoster  byte = 0x11 // the people whom an identity provider pushes: hash64 (slot first) ‖ idhash ‖ kind ‖ …
	AreaListing byte = 0x15 // the channels in the channel directory: hash64 (slot first) ‖ idhash
	AreaChange  byte = 0x12 // the change index: slot ‖ padding ‖ offset
	AreaWebhook byte = 0x13 // cluster webhooks: hash64 (slot first) ‖ idhash
	AreaRequest byte = 0x17 // remembered requests: slot ‖ bucket
	AreaAuthor  byte = 0x18 // conversations by author: user ‖ 0 ‖ conversation

	AreaEmailDue byte = 0x1b // pending email notices: hash64 (slot first) ‖ idhash

	AreaOutbox     byte = 0x2b // pending account emails: hash64 (slot first) ‖ idhash
	AreaEmailUsage byte = 0x2c // the cluster's counts of sent emails: hash64 (slot first) ‖ idhash

	AreaWorkspace byte = 0x3c // the workspace's name and logo: hash64 (slot first) ‖ idhash

	AreaTimer byte = 0x36 // scheduled messages and reminders by due time: time ‖ user ‖ 0 ‖ ID

	AreaEmoji byte = 0x3d // custom emoji: hash64 (slot first) ‖ idhash ‖ kind ‖ name

	AreaListIndex    byte = 0x2d // list indexes: hash64 (slot first) ‖ idhash
	AreaListTracking byte = 0x2e // the slots whose changes are recorded for list indexes: slot
	AreaUnindexed    byte = 0x2f // changes that a list index lacks: conversation ‖ 0 ‖ user
	AreaAwake        byte = 0x30 // conversations that may become dormant: time ‖ conversation

	AreaEnd byte = 0xff // behind all areas
)

// GroupBytes is the length of the group's prefix of every key. Checksums cover
// the key without it, so that rows can move to another group as they are.
const GroupBytes = 4

// AppendPrefix appends a group's prefix and an area to dst.
func AppendPrefix(dst []byte, group uint32, area byte) []byte {
	return append(binary.BigEndian.AppendUint32(dst, group), area)
}

// SumBytes is the length of the checksum that ends every stored value.
const SumBytes = 4

// castagnoli is the polynomial of every checksum here. MakeTable returns the
// library's shared table, which the processor's instruction serves.
func castagnoli() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) }

// RowSum is the checksum of a row: CRC-32C of the key without the group's
// prefix, then of the value.
func RowSum(key, val []byte) uint32 {
	t := castagnoli()
	return crc32.Update(crc32.Update(0, t, key[GroupBytes:]), t, val)
}

// AppendChecksum appends the row's checksum to val.
func AppendChecksum(key, val []byte) []byte {
	return binary.LittleEndian.AppendUint32(val, RowSum(key, val))
}

// VerifyChecksum verifies a stored value and returns it without its checksum.
func VerifyChecksum(key, val []byte) ([]byte, error) {
	n := len(val) - SumBytes
	if n < 0 || len(key) < GroupBytes {
		return nil, chat.E("read row", chat.Corrupt, "a stored row is too short to contain a checksum", nil)
	}
	if RowSum(key, val[:n]) != binary.LittleEndian.Uint32(val[n:]) {
		return nil, chat.E("read row", chat.Corrupt, "a stored row does not match its checksum", nil)
	}
	return val[:n], nil
}
