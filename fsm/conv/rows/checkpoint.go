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

// The values of the form byte, which identifies the format of an entry row. The row's layout is form u8 ‖ entry ‖ [checkpoint]
// ‖ checksum. The bits above [formMask] describe the entry's salt.
const (
	FormPlain      byte = 0
	FormSpanless   byte = 1 // a checkpoint in the old format, from before ID blocks
	FormCheckpoint byte = 2 // every CheckpointEvery-th entry
)

// CheckpointEvery is the number of entries between checkpoints, the entries whose rows also store Merkle tree and deduplication
// state. It is also the number of leaves under the smallest Merkle nodes that are stored.
const (
	CheckpointEvery = 1 << NodeLevel
	NodeLevel       = 4
)

// Checkpoint is additional data in the row of one entry out of every CheckpointEvery entries. The checkpoint lets the state
// machine rebuild a conversation's Merkle tree and deduplication state by reading at most CheckpointEvery rows.
type Checkpoint struct {
	Nodes []merkle.Hash // the Merkle nodes that this entry completes, at levels NodeLevel, NodeLevel+1, …
	Peaks []merkle.Hash // the tree's peaks after this entry, except the last one, which is the last element of Nodes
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

// IDState describes which client IDs a conversation still remembers for deduplication.
type IDState struct {
	IDTimeMax int64    // the latest timestamp in any UUIDv7 client ID so far
	KeptSeq   chat.Seq // the client IDs of earlier entries have been discarded
	KeptTime  int64    // lower bound for the end time of every remaining ID block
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

// Stored is a decoded entry row. It points into the reader's buffer, so it is valid only until the next read.
type Stored struct {
	View
	Seq  chat.Seq
	Form byte
	Rest []byte // the encoded checkpoint, if the form has one
	Size int    // size of the row in bytes

	Packed bool // if set, Salt is zero until [Seed.Follow] or an [Unpacker] has computed it
	Seed   Seed // has the secret only in the first of the packed entries that share it
}

func (e *Stored) decode(key, val []byte) error {
	seq, form, c, err := OpenEntry(key, val)
	if err != nil {
		return err
	}
	origin, ok := originOf(form, seq)
	*e = Stored{Seq: seq, Form: form & formMask, Size: len(val), Packed: form&formPacked != 0, Seed: Seed{Origin: origin}}
	if e.Packed {
		e.parsePacked(&c)
	} else {
		e.View = ParseEntry(&c)
	}
	e.Rest = c.Rest
	if !ok || c.Bad || e.Form == FormPlain && len(c.Rest) != 0 {
		return malformed(key)
	}
	return nil
}

// Head returns the entry's sequence number, message number and time.
func (e *Stored) Head() HeadInfo { return HeadInfo{e.Seq, e.MsgNo, e.TimeMS} }

// ID returns the entry's client ID, with its sender and sequence number.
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

// OpenEntry verifies the checksum and the form of an entry row. It returns a cursor positioned at the entry, which may be in
// compact (packed) form.
func OpenEntry(key, val []byte) (seq chat.Seq, form byte, c flat.Cursor[[]byte], err error) {
	seq, ok := seqOf(key)
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return seq, 0, c, err
	}
	if !ok || len(body) == 0 || body[0]&formMask > FormCheckpoint ||
		(body[0]&formMask != FormPlain) != (seq%CheckpointEvery == 0) {
		return seq, 0, c, malformed(key)
	}
	return seq, body[0], flat.Cursor[[]byte]{Rest: body[1:]}, nil
}

// ReadEntry reads the entry seq. A missing entry is an invariant violation.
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

// ScanEntries calls fn for each entry with a sequence number from `first` to `last` inclusive, in ascending or in reverse
// order. The rules of [fsm.Reader.Scan] apply.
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
	val, ok, err := r.Get(lower) // a point read is twice as fast as a scan
	if ok && err == nil {
		_, err = visit(lower, val)
	}
	return err
}

// End is a sequence number greater than that of any entry.
const End chat.Seq = math.MaxUint64 - 1
