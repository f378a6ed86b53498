package rows

import (
	"math"
	"math/bits"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/merkle"
)

// A stored entry row is form u8 ‖ entry ‖ [checkpoint] ‖ checksum. The form of a packed entry has [formPacked] besides.
const (
	FormPlain      byte = 0
	FormSpanless   byte = 1 // a checkpoint of before blocks of ids
	FormCheckpoint byte = 2 // every CheckpointEvery-th entry
)

// CheckpointEvery is the number of entries from one checkpoint to the next. It is
// also the number of leaves of the smallest Merkle nodes that are stored.
const (
	CheckpointEvery = 1 << NodeLevel
	NodeLevel       = 4
)

// Checkpoint is what an entry row carries besides its entry at each multiple of
// CheckpointEvery, so that the state behind a conversation's end is found by
// reading at most that many rows.
type Checkpoint struct {
	Nodes []merkle.Hash // completed by this entry, of the levels NodeLevel, NodeLevel+1, …
	Peaks []merkle.Hash // of the tree with this entry, without the last, which is the last of nodes
	IDState
}

// Append appends the checkpoint to the row of its entry.
func (p *Checkpoint) Append(dst []byte) []byte {
	c := flat.Writer(dst)
	p.walk(c, FormCheckpoint)
	return c.Bytes()
}

func (p *Checkpoint) walk(c *flat.Codec, form byte) {
	flat.Hashes(c, &p.Nodes, merkle.LevelsMax)
	flat.Hashes(c, &p.Peaks, merkle.LevelsMax)
	p.IDState.walk(c, form)
}

// IDState says how far the memory of client ids reaches.
type IDState struct {
	IDTimeMax int64    // the newest time in any UUIDv7 client id so far
	KeptSeq   chat.Seq // ids of entries below are forgotten
	KeptTime  int64    // no block from that of KeptSeq on ends earlier
	Spans     Spans
}

func (s *IDState) walk(c *flat.Codec, form byte) {
	flat.Uint(c, &s.IDTimeMax)
	flat.Uint(c, &s.KeptSeq)
	flat.Uint(c, &s.KeptTime)
	if form != FormSpanless {
		flat.Uint(c, &s.Spans.Before)
		flat.Uint(c, &s.Spans.Last)
	}
}

// Stored is the row of an entry. It shares the bytes of the reader, so it is valid until the next read.
type Stored struct {
	View
	Seq  chat.Seq
	Form byte
	Rest []byte // the encoded checkpoint, if the form has one
	Size int    // of the row

	Packed bool // its Salt is zero until [Seed.Follow] or an [Unpacker] has computed it
	Seed   Seed // of a packed run, in its first entry
}

func (e *Stored) decode(key, val []byte) error {
	seq, form, c, err := OpenEntry(key, val)
	if err != nil {
		return err
	}
	*e = Stored{Seq: seq, Form: form &^ formPacked, Size: len(val), Packed: form&formPacked != 0}
	if e.Packed {
		e.parsePacked(&c)
	} else {
		e.View = ParseEntry(&c)
	}
	e.Rest = c.Rest
	if c.Bad || e.Form == FormPlain && len(c.Rest) != 0 {
		return malformed(key)
	}
	return nil
}

// Head returns the place of the entry.
func (e *Stored) Head() HeadInfo { return HeadInfo{e.Seq, e.MsgNo, e.TimeMS} }

// ID returns the client id of the entry.
func (e *Stored) ID() RecentID { return RecentID{e.ClientID, chat.UserID(e.Sender), e.Seq} }

// Checkpoint decodes the checkpoint of an entry that has one.
func (e *Stored) Checkpoint() (p Checkpoint, err error) {
	c := flat.Reader(e.Rest)
	p.walk(c, e.Form)
	if seq := uint64(e.Seq); !c.OK() || len(p.Nodes) != bits.TrailingZeros64(seq)-NodeLevel+1 || len(p.Peaks) != bits.OnesCount64(seq)-1 {
		err = Corrupt(opRow, "a stored checkpoint is malformed")
	}
	return p, err
}

// OpenEntry verifies an entry row and returns a cursor at its entry, which may be packed.
func OpenEntry(key, val []byte) (seq chat.Seq, form byte, c flat.Cursor[[]byte], err error) {
	seq, ok := seqOf(key)
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return seq, 0, c, err
	}
	if !ok || len(body) == 0 || body[0]&^formPacked > FormCheckpoint ||
		(body[0]&^formPacked != FormPlain) != (seq%CheckpointEvery == 0) {
		return seq, 0, c, malformed(key)
	}
	return seq, body[0], flat.Cursor[[]byte]{Rest: body[1:]}, nil
}

// ReadEntry reads one entry, which must be there.
func ReadEntry(r fsm.Reader, p *Prefix, seq chat.Seq) (e Stored, err error) {
	key := p.Numbered(KindEntry, seq)
	val, ok, err := r.Get(key)
	if err != nil {
		return e, err
	}
	if !ok {
		return e, invariant.Broken("an entry before the conversation's latest entry is missing", "seq", seq)
	}
	err = e.decode(key, val)
	return e, err
}

// ScanEntries visits the entries from first to last, or in reverse, as [fsm.Reader.Scan] does.
func ScanEntries(r fsm.Reader, p *Prefix, first, last chat.Seq, reverse bool, fn func(e *Stored) (more bool, err error)) error {
	var e Stored
	visit := func(k, val []byte) (bool, error) {
		if err := e.decode(k, val); err != nil {
			return false, err
		}
		return fn(&e)
	}
	lower := p.Numbered(KindEntry, first)
	if first != last {
		return r.Scan(lower, p.Numbered(KindEntry, last+1), reverse, visit)
	}
	val, ok, err := r.Get(lower) // takes half the time of a scan
	if ok && err == nil {
		_, err = visit(lower, val)
	}
	return err
}

// End is beyond the last entry of any conversation.
const End chat.Seq = math.MaxUint64 - 1
