package chat

import (
	"crypto/sha256"
	"encoding/binary"
)

// The encodings in this file must never change, because clients store Merkle roots that depend on every byte.
// docs/internals/formats.md specifies them and has test vectors. Integers are big-endian.

const bodyFormat = 1

// AppendBody appends the canonical encoding of b to dst and returns the extended slice. This encoding is the
// input of [BodyHash]. Integers are big-endian, and each string is a u32 length followed by its bytes:
//
//	0x01 ‖ content_type ‖ text ‖ title ‖ kind u8 ‖ policy u8 ‖ members_max u32 ‖
//	count u32 ‖ count × { user ‖ role u8 }
func AppendBody(dst []byte, b *Body) []byte {
	dst = append(dst, bodyFormat)
	dst = appendString32(dst, b.ContentType)
	dst = appendString32(dst, b.Text)
	dst = appendString32(dst, b.Title)
	dst = append(dst, byte(b.Kind), byte(b.Policy))
	dst = binary.BigEndian.AppendUint32(dst, b.MembersMax)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(b.Changes)))
	for _, c := range b.Changes {
		dst = appendString32(dst, string(c.User))
		dst = append(dst, byte(c.Role))
	}
	return dst
}

// AppendMessageBody is like [AppendBody] for a body that has only a content type and a text, given as byte
// slices.
func AppendMessageBody(dst, contentType, text []byte) []byte {
	dst = append(dst, bodyFormat)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(contentType)))
	dst = append(dst, contentType...)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(text)))
	dst = append(dst, text...)
	const rest = 4 + 1 + 1 + 4 + 4 // no title, kind, policy, members_max or changes
	return append(dst, make([]byte, rest)...)
}

func appendString32(dst []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint32(dst, uint32(len(s))), s...)
}

// BodyHash returns SHA-256(salt ‖ body), where body is encoded by [AppendBody]. The server keeps this hash when
// a message is deleted, so that the history remains verifiable. scratch is an optional buffer for the encoding
// and may be nil.
func BodyHash(salt Salt, b *Body, scratch []byte) Hash {
	return sha256.Sum256(AppendBody(append(scratch[:0], salt[:]...), b))
}

// Leaf holds the fields of an [Entry] that are hashed into the conversation's Merkle tree.
type Leaf struct {
	Conv           string    // conversation ID; each ID in a Leaf must be at most 255 bytes
	Sender, Device []byte    // IDs of the sender and the sender's device
	Seq, Target    Seq       // the entry's sequence number and its target
	TimeMS         int64     // server time in Unix milliseconds
	ClientID       ClientID  // the sender's idempotency key
	Type           EntryType // the entry's type
	Body           Hash      // the result of [BodyHash]
}

// Append appends the canonical encoding of the leaf to dst and returns the extended slice. Each ID is a u8
// length followed by its bytes:
//
//	0x00 ‖ conv ‖ seq u64 ‖ time_ms u64 ‖ sender ‖ device ‖ client_id 16 ‖
//	type u8 ‖ target u64 ‖ body 32
func (l *Leaf) Append(dst []byte) []byte {
	dst = append(dst, 0, byte(len(l.Conv)))
	dst = append(dst, l.Conv...)
	dst = binary.BigEndian.AppendUint64(dst, uint64(l.Seq))
	dst = binary.BigEndian.AppendUint64(dst, uint64(l.TimeMS))
	dst = append(dst, byte(len(l.Sender)))
	dst = append(dst, l.Sender...)
	dst = append(dst, byte(len(l.Device)))
	dst = append(dst, l.Device...)
	dst = append(dst, l.ClientID[:]...)
	dst = append(dst, byte(l.Type))
	dst = binary.BigEndian.AppendUint64(dst, uint64(l.Target))
	return append(dst, l.Body[:]...)
}

// LeafHash returns the hash of e as a leaf of its conversation's Merkle tree. The index of that leaf is Seq-1. A
// client can check the hash against an inclusion proof. If the check succeeds, every client with the same root has
// the same entry. The hash does not cover MsgNo, nor the body of an entry that is [Entry.Replaced].
func LeafHash(e *Entry) Hash {
	var room [512]byte
	body := e.sentHash(room[:])
	l := Leaf{
		Conv: string(e.Conv), Sender: []byte(e.Sender), Device: []byte(e.Device),
		Seq: e.Seq, Target: e.Target, TimeMS: e.TimeMS, ClientID: e.ClientID, Type: e.Type,
		Body: body,
	}
	return sha256.Sum256(l.Append(room[:0]))
}
