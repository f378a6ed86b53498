package rows

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// A run is the entries from behind one checkpoint up to the next. From level 3 on a run may be packed: its first row has a
// [Seed], and no row has a salt. A run is packed as a whole or not at all, and never has an erased entry (docs/adr/0078).
//
//	type u8 ‖ flags u8 ‖ (seq − msg_no) uvarint ‖ sender str8 ‖ device str8 ‖ content_type str8 ‖ time_ms u48 ‖
//	(time_ms − first 6 bytes of client_id) varint ‖ rest of client_id 10 ‖ [target uvarint] ‖ [capitals uvarint] ‖
//	text and what follows it in the stored form ‖ [seed 16]
//
// What a sender's messages have in common comes first and in one piece, so that the store's compression finds it again.

// formPacked is a bit of a row's form.
const formPacked byte = 4

// timeBytes is the length of a time at the start of a UUIDv7. The times of the log fit, too.
const timeBytes = 6

// RunStart is the first entry of the run that has an entry.
func RunStart(seq chat.Seq) chat.Seq { return seq - chat.Seq(PlaceInBlock(seq)) }

// Seed is the secret from which the salts of a packed run are computed, and zero for another run. No reader gets it, and it has
// to leave the files with the first text of the run that is erased.
type Seed chat.Salt

// IsZero reports whether there is no seed.
func (s *Seed) IsZero() bool { return *s == Seed{} }

// Salt computes the salt of an entry. Salts tell nothing about each other.
func (s *Seed) Salt(seq chat.Seq) chat.Salt {
	var in [len(s) + 1]byte
	in[copy(in[:], s[:])] = byte(PlaceInBlock(seq))
	sum := sha256.Sum256(in[:])
	return chat.Salt(sum[:len(chat.Salt{})])
}

// Follow gives an entry its salt. It has to see the entries of a run in their order, and is the seed of that run then.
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

func errRun() error { return Corrupt(opRow, "a run of entries is only partly compressed") }

// AppendRow appends the row of an entry without its checkpoint and checksum: packed, unless the seed of its run is zero.
func AppendRow(dst []byte, form byte, seq chat.Seq, v *View, seed *Seed) []byte {
	if seed.IsZero() {
		return AppendStored(append(dst, form), v)
	}
	flags := v.flags()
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
	dst = v.appendText(dst, flags)
	if seq == RunStart(seq) {
		dst = append(dst, seed[:]...)
	}
	return dst
}

// parsePacked reads the packed entry e.Seq from the front of c.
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
	v.parseText(c, flags)
	first := e.Seq == RunStart(e.Seq)
	if first {
		copy(e.Seed[:], c.Take(len(e.Seed)))
	}
	c.Bad = c.Bad || flags&flagErased != 0 || others > uint64(e.Seq) || idTime>>(8*timeBytes) != 0 || first && e.Seed.IsZero()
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

// Unpacker turns the rows of one conversation, in any order, into entries in the stored form. Salts come in a second step, since
// a scan allows no other read.
type Unpacker struct {
	entry []byte
	seeds map[chat.Seq]Seed // by the start of their runs
}

// Entry gives the stored form of the entry in a row, valid until the next call or read. Unless saltAt is 0, it has zeros there in
// place of its salt.
func (u *Unpacker) Entry(key, val []byte) (seq chat.Seq, entry []byte, saltAt int, err error) {
	var e Stored
	if err := e.decode(key, val); err != nil {
		return 0, nil, 0, err
	}
	if !e.Packed {
		return e.Seq, val[1 : len(val)-fsm.SumBytes-len(e.Rest)], 0, nil
	}
	u.keep(&e)
	flags := e.flags()
	u.entry = e.appendHead(u.entry[:0], flags)
	saltAt = len(u.entry)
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

// Salt gives the salt of a packed entry. It reads the first row of its run unless it has seen that.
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
