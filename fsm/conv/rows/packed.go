package rows

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// A run consists of the entries after one checkpoint, up to and including the next checkpoint. From feature level 3, consecutive entries
// of a run may be packed (stored in compact form): the first of their rows stores a [Seed], and none stores a salt. The entries that share a
// seed are either all packed or all unpacked, and an erased entry is never packed (ADR 0078). Below feature level 6, only the first entry of
// a run can store a seed. A packed entry has this layout:
//
//	type u8 ‖ flags u8 ‖ (seq − msg_no) uvarint ‖ sender str8 ‖ device str8 ‖ content_type str8 ‖ time_ms u48 ‖
//	(time_ms − first 6 bytes of client_id) varint ‖ rest of client_id 10 ‖ [target uvarint] ‖ [capitals uvarint] ‖
//	text and what follows it in the stored form ‖ [seed 16]
//
// The fields that are the same in all messages of a sender come first and are adjacent, so that the store compresses
// them well.
//
// From feature level 5, an erased entry may have the same layout, with an empty content type, the hash of its body in place of the text,
// and no seed. It needs no salt, so it does not count as packed.

// The bits of a row's form byte, in addition to the form itself.
const (
	formMask   byte = 3
	formPacked byte = 4 // the entry is stored in compact form

	// formOrigin marks every entry that was written at feature level 6 or later. The upper four bits then encode [Seed.Origin] as its
	// position in the run, counted from 1. Zero stands for the entry itself.
	formOrigin byte = 8
)

const originShift = 4

// timeBytes is the length of the timestamp at the start of a UUIDv7. Entry timestamps fit into the same length.
const timeBytes = 6

// RunStart returns the first sequence number of the run that contains the entry seq. A run consists of the consecutive entries
// after one checkpoint, up to and including the next checkpoint.
func RunStart(seq chat.Seq) chat.Seq { return seq - chat.Seq(PlaceInBlock(seq)) }

// Seed is the source of the salts of consecutive entries, which can therefore be stored without their salts.
type Seed struct {
	// Secret is zero if the entries store their own salts. It is never sent to readers, and must be purged from disk as soon as any of the
	// entries is erased.
	Secret chat.Salt

	// Origin is the entry whose row stores the secret, or stored it until the entries were unpacked. An entry that never had a derived
	// salt is its own origin. Origin is zero for entries that were written below feature level 6.
	Origin chat.Seq
}

// IsZero reports whether there is no secret.
func (s *Seed) IsZero() bool { return s.Secret == chat.Salt{} }

// First returns the first of the entries that share the seed. seq is any of them.
func (s *Seed) First(seq chat.Seq) chat.Seq { return cmp.Or(s.Origin, RunStart(seq)) }

// InSummary reports whether the conversation's [Summary] may have a copy of the secret, or may have had one.
func (s *Seed) InSummary() bool { return s.Origin == 0 }

// Salt derives the salt of an entry. Knowing one salt reveals nothing about the others.
func (s *Seed) Salt(seq chat.Seq) chat.Salt {
	var in [len(s.Secret) + 1]byte
	in[copy(in[:], s.Secret[:])] = byte(PlaceInBlock(seq))
	sum := sha256.Sum256(in[:])
	return chat.Salt(sum[:len(chat.Salt{})])
}

// Follow computes and sets the salt of an entry that is stored in compact (packed) form. Call it in order for the consecutive
// entries that share a seed, because it takes the seed from the first of those entries.
func (s *Seed) Follow(e *Stored) error {
	if e.Seq == e.SeedSeq() {
		*s = e.Seed
	}
	if e.Packed == s.IsZero() || e.Seed.Origin != s.Origin {
		return errRun()
	}
	if e.Packed {
		e.Salt = s.Salt(e.Seq)
	}
	return nil
}

// SeedSeq returns the entry whose row stores, or may have stored, the seed of e's salt.
func (e *Stored) SeedSeq() chat.Seq { return e.Seed.First(e.Seq) }

// ReadSeed returns the seed of the entry seq.
func ReadSeed(r fsm.Reader, p *Prefix, seq chat.Seq) (Seed, error) {
	e, err := ReadEntry(r, p, seq)
	if err != nil || !e.Packed || e.SeedSeq() == seq {
		return e.Seed, err
	}
	return readSecret(r, p, e.SeedSeq())
}

// readSecret reads the seed that the row of the entry seq must store.
func readSecret(r fsm.Reader, p *Prefix, seq chat.Seq) (Seed, error) {
	e, err := ReadEntry(r, p, seq)
	if err == nil && e.Seed.IsZero() {
		err = errRun()
	}
	return e.Seed, err
}

func errRun() error {
	return Corrupt(opRow, "a block of consecutive stored entries mixes compressed and uncompressed entries")
}

// formByte returns the first byte of the row of the entry seq, without [formPacked].
func (s *Seed) formByte(form byte, seq chat.Seq) byte {
	switch {
	case s.Origin == 0:
		return form
	case s.Origin == seq && s.IsZero():
		return form | formOrigin
	}
	return form | formOrigin | byte(s.Origin%CheckpointEvery)<<originShift
}

// originOf returns the [Seed.Origin] in the form byte of the entry seq. ok is false if the byte is invalid.
func originOf(form byte, seq chat.Seq) (origin chat.Seq, ok bool) {
	position := chat.Seq(form >> originShift)
	switch {
	case form&formOrigin == 0:
		return 0, position == 0
	case position == 0:
		return seq, true
	}
	origin = RunStart(seq) + position - 1
	return origin, origin <= seq
}

// AppendRow appends an entry's row without its checkpoint and checksum. If the seed has a secret, the entry is written in compact
// (packed) form, without its salt.
func AppendRow(dst []byte, form byte, seq chat.Seq, v *View, seed *Seed) []byte {
	form = seed.formByte(form, seq)
	if seed.IsZero() {
		return AppendStored(append(dst, form), v)
	}
	flags := v.flags()
	dst = v.appendText(appendPackedHead(dst, form, flags, seq, v), flags)
	if seq == seed.First(seq) {
		dst = append(dst, seed.Secret[:]...)
	}
	return dst
}

// AppendUnpacked appends the row of a stored entry with its own salt, and without the checksum.
func AppendUnpacked(dst []byte, e *Stored) []byte {
	return append(AppendRow(dst, e.Form, e.Seq, &e.View, &Seed{Origin: e.Seed.Origin}), e.Rest...)
}

// AppendErased appends the row of an erased entry without its checksum.
func AppendErased(dst []byte, e *Stored, level fsm.Level) []byte {
	if _, timed := e.ClientID.TimeMS(); !timed || level < fsm.Level5 { // the packed layout is smaller only for a UUIDv7
		return AppendUnpacked(dst, e)
	}
	v := e.View
	v.ContentType = nil
	dst = appendPackedHead(dst, e.Seed.formByte(e.Form, e.Seq), v.flags(), e.Seq, &v)
	return append(append(dst, v.BodyHash...), e.Rest...)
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

// parsePacked decodes an entry in compact (packed) form from the front of c. e.Seq and e.Seed.Origin must already be set.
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
	first := e.Seq == e.SeedSeq()
	if first {
		copy(e.Seed.Secret[:], c.Take(len(e.Seed.Secret)))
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

// MissingSalt describes a salt that has yet to be derived with [Unpacker.Salt].
type MissingSalt struct {
	At      int // the salt's offset in the stored form, or 0 if the salt is not missing
	SeedSeq chat.Seq
}

// Entry returns the stored form of the entry in a row. The result is valid until the next call or read. It has zeros in place of a
// missing salt.
func (u *Unpacker) Entry(key, val []byte) (seq chat.Seq, entry []byte, salt MissingSalt, err error) {
	var e Stored
	if err := e.decode(key, val); err != nil {
		return 0, nil, salt, err
	}
	if val[0]&formPacked == 0 {
		return e.Seq, val[1 : len(val)-fsm.SumBytes-len(e.Rest)], salt, nil
	}
	if !e.Seed.IsZero() {
		u.keep(e.Seq, e.Seed)
	}
	flags := e.flags()
	u.entry = e.appendHead(u.entry[:0], flags)
	if e.Packed {
		salt = MissingSalt{At: len(u.entry), SeedSeq: e.SeedSeq()}
	}
	u.entry = e.appendBody(u.entry, flags)
	return e.Seq, u.entry, salt, nil
}

func (u *Unpacker) keep(seq chat.Seq, seed Seed) {
	if u.seeds == nil {
		u.seeds = make(map[chat.Seq]Seed)
	}
	u.seeds[seq] = seed
}

// Salt returns the salt of the packed entry seq. Unless the Unpacker already has the entry's seed, Salt reads it from the entry seedSeq.
func (u *Unpacker) Salt(r fsm.Reader, p *Prefix, seq, seedSeq chat.Seq) (salt chat.Salt, err error) {
	seed, ok := u.seeds[seedSeq]
	if !ok {
		if seed, err = readSecret(r, p, seedSeq); err != nil {
			return salt, err
		}
		u.keep(seedSeq, seed)
	}
	return seed.Salt(seq), nil
}
