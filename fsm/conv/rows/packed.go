package rows

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// A run consists of the entries after one checkpoint, up to and including the next checkpoint. At feature level 3 or later, a run
// may be packed (stored in compact form): its first row stores a [Seed], and no row stores a salt. A run is packed either completely or not at
// all, and a packed run never contains an erased entry (ADR 0078). A packed entry has this layout:
//
//	type u8 ‖ flags u8 ‖ (seq − msg_no) uvarint ‖ sender str8 ‖ device str8 ‖ content_type str8 ‖ time_ms u48 ‖
//	(time_ms − first 6 bytes of client_id) varint ‖ rest of client_id 10 ‖ [target uvarint] ‖ [capitals uvarint] ‖
//	text and what follows it in the stored form ‖ [seed 16]
//
// The fields that are the same in all messages of a sender come first and are adjacent, so that the store compresses
// them well.
//
// From feature level 5, an erased entry may have the same layout, with an empty content type, the hash of its body in place of the text,
// and no seed. It needs no salt, so it does not count as packed, and its run is not packed.

// formPacked is the bit in a row's form byte that marks an entry as packed, which means stored in compact form without its
// salt.
const formPacked byte = 4

// timeBytes is the length of the timestamp at the start of a UUIDv7. Entry timestamps fit into the same length.
const timeBytes = 6

// RunStart returns the first sequence number of the run that contains the entry seq. A run consists of the consecutive entries
// after one checkpoint, up to and including the next checkpoint.
func RunStart(seq chat.Seq) chat.Seq { return seq - chat.Seq(PlaceInBlock(seq)) }

// Seed is the secret from which the hash salts of a block of consecutive entries are derived, so that the entries can be stored
// in compact form, without their salts. The seed is zero for a block that is not stored in compact form. The seed is never sent
// to readers, and must be purged from disk as soon as any message in the block is erased.
type Seed chat.Salt

// IsZero reports whether there is no seed.
func (s *Seed) IsZero() bool { return *s == Seed{} }

// Salt derives the salt of an entry. Knowing one salt reveals nothing about the others.
func (s *Seed) Salt(seq chat.Seq) chat.Salt {
	var in [len(s) + 1]byte
	in[copy(in[:], s[:])] = byte(PlaceInBlock(seq))
	sum := sha256.Sum256(in[:])
	return chat.Salt(sum[:len(chat.Salt{})])
}

// Follow computes and sets the salt of an entry that is stored in compact (packed) form. Call it in order for the consecutive
// entries that share a seed, because it takes the seed from the first of those entries.
func (s *Seed) Follow(e *Stored) error {
	if e.Seq == RunStart(e.Seq) {
		*s = e.Seed
	}
	if e.Packed == s.IsZero() {
		return errRun()
	}
	if e.Packed {
		e.Salt = s.Salt(e.Seq)
	}
	return nil
}

func errRun() error {
	return Corrupt(opRow, "a block of consecutive stored entries mixes compressed and uncompressed entries")
}

// AppendRow appends an entry's row without its checkpoint and checksum. Unless seed is zero, the entry is written in compact
// (packed) form, without its salt.
func AppendRow(dst []byte, form byte, seq chat.Seq, v *View, seed *Seed) []byte {
	if seed.IsZero() {
		return AppendStored(append(dst, form), v)
	}
	flags := v.flags()
	dst = v.appendText(appendPackedHead(dst, form, flags, seq, v), flags)
	if seq == RunStart(seq) {
		dst = append(dst, seed[:]...)
	}
	return dst
}

// AppendErased appends the row of an erased entry without its checkpoint and checksum.
func AppendErased(dst []byte, form byte, seq chat.Seq, v View, level fsm.Level) []byte {
	if _, timed := v.ClientID.TimeMS(); !timed || level < fsm.Level5 { // the packed layout is smaller only for a UUIDv7
		return AppendStored(append(dst, form), &v)
	}
	v.ContentType = nil
	return append(appendPackedHead(dst, form, v.flags(), seq, &v), v.BodyHash...)
}

// appendPackedHead appends the form and the fields before the text.
func appendPackedHead(dst []byte, form, flags byte, seq chat.Seq, v *View) []byte {
	dst = binary.AppendUvarint(append(dst, form|formPacked, byte(v.Type), flags), uint64(seq)-uint64(v.MsgNo))
	dst = flat.AppendStr8(flat.AppendStr8(flat.AppendStr8(dst, v.Sender), v.Device), v.ContentType)
	dst = binary.AppendVarint(appendTime(dst, v.TimeMS), v.TimeMS-timeOf(v.ClientID[:timeBytes]))
	dst = append(dst, v.ClientID[timeBytes:]...)
	if v.Target != 0 {
		dst = binary.AppendUvarint(dst, uint64(v.Target))
	}
	if v.Capitals != 0 {
		dst = binary.AppendUvarint(dst, uint64(v.Capitals))
	}
	return dst
}

// parsePacked decodes an entry in compact (packed) form from the front of c. e.Seq must already be set to the entry's sequence
// number.
func (e *Stored) parsePacked(c *flat.Cursor[[]byte]) {
	v := &e.View
	flags := v.parseType(c)
	others := c.Uvarint()
	v.MsgNo = chat.MsgNo(uint64(e.Seq) - others)
	v.Sender, v.Device, v.ContentType = c.Str8(), c.Str8(), c.Str8()
	v.TimeMS = timeOf(c.Take(timeBytes))
	zigzag := c.Uvarint()
	idTime := v.TimeMS - (int64(zigzag>>1) ^ -int64(zigzag&1))
	appendTime(v.ClientID[:0], idTime)
	copy(v.ClientID[timeBytes:], c.Take(len(v.ClientID)-timeBytes))
	if flags&flagTarget != 0 {
		v.Target = chat.Seq(c.Uvarint())
	}
	v.parseCapitals(c, flags)
	c.Bad = c.Bad || others > uint64(e.Seq) || idTime>>(8*timeBytes) != 0
	if flags&flagErased != 0 {
		v.BodyHash, e.Packed = c.Take(len(chat.Hash{})), false
		c.Bad = c.Bad || len(v.ContentType) > 0
		return
	}
	v.parseText(c, flags)
	first := e.Seq == RunStart(e.Seq)
	if first {
		copy(e.Seed[:], c.Take(len(e.Seed)))
	}
	c.Bad = c.Bad || first && e.Seed.IsZero()
}

func appendTime(dst []byte, ms int64) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(dst, uint16(ms>>32)), uint32(ms))
}

func timeOf(b []byte) (ms int64) {
	for _, c := range b {
		ms = ms<<8 | int64(c)
	}
	return ms
}

// Unpacker converts the entry rows of one conversation, in any order, to the full encoding of [AppendStored]. Rows in compact
// form omit the salt of the entry's hash. That salt is filled in as a second step, because deriving it may need a read, and no
// other read is allowed during a scan.
type Unpacker struct {
	entry []byte
	seeds map[chat.Seq]Seed // keyed by the sequence number of the entry that stores the seed
}

// Entry returns the stored form of the entry in a row. The result is valid until the next call or read. If saltAt is not 0, the
// result has zeros in place of the salt at that offset, and the caller must fill in the salt with [Unpacker.Salt].
func (u *Unpacker) Entry(key, val []byte) (seq chat.Seq, entry []byte, saltAt int, err error) {
	var e Stored
	if err := e.decode(key, val); err != nil {
		return 0, nil, 0, err
	}
	if val[0]&formPacked == 0 {
		return e.Seq, val[1 : len(val)-fsm.SumBytes-len(e.Rest)], 0, nil
	}
	u.keep(&e)
	flags := e.flags()
	u.entry = e.appendHead(u.entry[:0], flags)
	if e.Packed {
		saltAt = len(u.entry)
	}
	u.entry = e.appendBody(u.entry, flags)
	return e.Seq, u.entry, saltAt, nil
}

func (u *Unpacker) keep(e *Stored) {
	if e.Seed.IsZero() {
		return
	}
	if u.seeds == nil {
		u.seeds = make(map[chat.Seq]Seed)
	}
	u.seeds[e.Seq] = e.Seed
}

// Salt returns the salt of an entry that is stored in compact (packed) form. Such a salt is derived from a [Seed]. Unless the
// Unpacker already has that seed, Salt reads the row that stores the seed.
func (u *Unpacker) Salt(r fsm.Reader, p *Prefix, seq chat.Seq) (chat.Salt, error) {
	seed, ok := u.seeds[RunStart(seq)]
	if !ok {
		first, err := ReadEntry(r, p, RunStart(seq))
		if err != nil {
			return chat.Salt{}, err
		}
		if seed = first.Seed; seed.IsZero() {
			return chat.Salt{}, errRun()
		}
		u.keep(&first)
	}
	return seed.Salt(seq), nil
}
