package rows

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// The kinds of conversation rows. The kind byte follows the conversation's prefix, and each comment shows the rest of
// the key.
const (
	KindConv       byte = 0x01 // the conversation itself; one row
	KindEntry      byte = 0x02 // ‖ seq u64
	KindMember     byte = 0x03 // ‖ user id
	KindID         byte = 0x05 // ‖ client id 16 ‖ sender
	KindRefused    byte = 0x06 // ‖ user id
	KindIDBlock    byte = 0x07 // ‖ time u64 ‖ seq u64, both of the checkpoint's entry
	KindNote       byte = 0x08 // ‖ seq u64 of a message
	KindReaction   byte = 0x09 // ‖ seq u64 of a message ‖ user id
	KindReply      byte = 0x0a // ‖ seq u64 of the message that began the thread ‖ seq u64
	KindInvitation byte = 0x0b // ‖ SHA-256 of its code
	KindDeleted    byte = 0x10 // ‖ msg_no/64 u64; feature level 3
	KindQuiet      byte = 0x11 // ‖ seq u64 that ends a stretch of quiet entries, see [QuietRunMin]; feature level 3
	KindFollower   byte = 0x12 // see [CaughtUpKey] and [BehindKey]; feature level 3
	KindCall       byte = 0x13 // ‖ seq u64 of a message with @all; feature level 3
	KindPicture    byte = 0x1a // one row; feature level 3

	KindFormerReader byte = 0x24 // ‖ user id of a former member whose last role was reader; feature level 4 in channels, 5 in groups
)

// PrefixBytes is the length of a [Prefix], whose layout is group u32 ‖ area u8 ‖ hash64 ‖ idhash 8. The area selects a key
// range within the Raft group. The first 12 bits of hash64 are the slot (the hash range that the conversation ID belongs to),
// so each slot is one contiguous key range.
const PrefixBytes = fsm.GroupBytes + 1 + 8 + 8

// Prefix is the common prefix of all row keys of one conversation.
type Prefix [PrefixBytes]byte

// PrefixOf returns the prefix of a conversation in a Raft group.
func PrefixOf[T ~string | ~[]byte](group uint32, conv T) Prefix {
	var p Prefix
	var room [chat.ConvIDBytesMax]byte
	id := append(room[:0], conv...)
	binary.BigEndian.PutUint32(p[:], group)
	p[4] = fsm.AreaConv
	binary.BigEndian.PutUint64(p[5:], xxhash.Sum64(id))
	sum := sha256.Sum256(id)
	copy(p[13:], sum[:8])
	return p
}

// Slot returns the slot of the conversation.
func (p *Prefix) Slot() shard.Slot {
	return shard.Slot(binary.BigEndian.Uint16(p[fsm.GroupBytes+1:]) >> 4)
}

// Key appends the common prefix of the conversation's rows of one kind.
func (p *Prefix) Key(dst []byte, kind byte) []byte {
	return append(append(dst, p[:]...), kind)
}

// EntryKey appends the key of an entry.
func (p *Prefix) EntryKey(dst []byte, seq chat.Seq) []byte {
	return binary.BigEndian.AppendUint64(p.Key(dst, KindEntry), uint64(seq))
}

// EntryNumber returns the sequence number in the key of an entry row, or false for any other key. The store uses it to
// recognize entry rows.
func EntryNumber(key []byte) (uint64, bool) {
	seq, ok := seqOf(key)
	return uint64(seq), ok && key[fsm.GroupBytes] == fsm.AreaConv
}

// seqOf reads the seq from the key of an entry.
func seqOf(key []byte) (chat.Seq, bool) {
	if len(key) != PrefixBytes+1+8 || key[PrefixBytes] != KindEntry {
		return 0, false
	}
	return LastSeq(key), true
}

// NoteKey returns the key of a message's [Note], the row that summarizes the message's edits, replies and reactions.
func NoteKey(p *Prefix, seq chat.Seq) []byte { return p.Numbered(KindNote, seq) }

// Numbered returns the key of a row that is identified by its kind and zero or more sequence numbers.
func (p *Prefix) Numbered(kind byte, seqs ...chat.Seq) []byte {
	key := p.Key(make([]byte, 0, PrefixBytes+1+8*len(seqs)), kind)
	for _, seq := range seqs {
		key = binary.BigEndian.AppendUint64(key, uint64(seq))
	}
	return key
}

// LastSeq returns the sequence number at the end of a key.
func LastSeq(key []byte) chat.Seq { return chat.Seq(binary.BigEndian.Uint64(key[len(key)-8:])) }

// Named returns the key of a row that is identified by its kind and a user ID or hash.
func Named[T flat.Bytes](p *Prefix, kind byte, name T) []byte {
	return append(p.Key(make([]byte, 0, PrefixBytes+1+len(name)), kind), name...)
}

// ReactionKey returns the key of a user's [Reactions] to a message.
func ReactionKey(p *Prefix, seq chat.Seq, user chat.UserID) []byte {
	return append(p.Numbered(KindReaction, seq), user...)
}

// PrefixAt returns the full key prefix of a conversation in a Raft group. The parameter `place` is the part of the prefix that
// identifies the conversation, without the leading Raft group number and key range byte.
func PrefixAt(group uint32, place []byte) *Prefix {
	return (*Prefix)(append(fsm.AppendPrefix(make([]byte, 0, PrefixBytes), group, fsm.AreaConv), place...))
}

// IDKey appends the key of the row for a client ID that is stored on its own because a lookup would not find it in an
// [IDBlock].
func IDKey[T flat.Bytes](dst []byte, p *Prefix, id *chat.ClientID, sender T) []byte {
	return append(append(p.Key(dst, KindID), id[:]...), sender...)
}

// IDBlockKey appends the key of the ID block that ends with the entry seq, which was written at timeMS.
func (p *Prefix) IDBlockKey(dst []byte, timeMS int64, seq chat.Seq) []byte {
	dst = binary.BigEndian.AppendUint64(p.Key(dst, KindIDBlock), uint64(timeMS))
	return binary.BigEndian.AppendUint64(dst, uint64(seq))
}
