package move

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// rowsMax limits the rows in one [Import] and the keys in one [Drop], because other commands wait while an Import or a Drop is
// applied.
const rowsMax = 4096

// Begin makes a Raft group the source or the target of a slot move. If Step is [fsm.Cleaned], the command instead marks the
// move as finished in a Raft group that has not started the move, so that a delayed Begin cannot start the move later.
type Begin struct {
	Move  uint64
	Step  fsm.Step // [fsm.Sending], [fsm.Receiving] or [fsm.Cleaned]
	Slots shard.SlotSet
	Held  shard.SlotSet // the slots that the group owned before the move, according to the placement map
}

// Advance moves a Raft group from the step `From` to the step `To` of a slot move. The command has no effect if the group is
// not at the step `From`.
type Advance struct {
	Move     uint64
	From, To fsm.Step
}

// Import delivers a page of rows to the target Raft group of a slot move.
type Import struct {
	Move uint64
	To   Position // the position of the copy after this page
	Rows []Row
}

// Row is a row in its stored form, including the checksum.
type Row struct {
	Key   []byte // without the group prefix
	Value []byte // empty if the row was deleted
}

// Activate makes the target Raft group of a slot move start serving the slots. It succeeds only if the checksum of the imported
// rows equals Sum, the checksum of the source group's rows after the source stopped accepting writes to the slots.
type Activate struct {
	Move  uint64
	Sum   Sum
	Clock uint64 // the source's [fsm.SlotOwnership.Base] plus a Raft log index of the source at or after the freeze

	Indexed bool // the result of [AuthorsIndexed] for the source
}

// Drop deletes rows that are hidden from readers: the records of a slot move's change journal, or rows of slots that the group
// does not serve.
type Drop struct {
	Move uint64
	Keys []string // without the group prefix
}

// Position is the progress of copying the rows in a slot move. Its keys are keys in the source group, without the group prefix.
type Position struct {
	Pages   uint64
	Index   uint64 // Raft log index of the source view that the last page was read from
	Row     []byte // all rows before this key have been copied
	Journal []byte // all journal records before this key have been replayed
}

// State is a group's progress in a slot move. Every slot move command that is not rejected returns the State, even if the
// command had no effect.
type State struct {
	Step fsm.Step
	At   Position // set only while the group is receiving
	Sum  Sum      // checksum of the rows received so far
}

// StateOf decodes the State from the result of a command. If the command was rejected, it returns the rejection as an
// error.
func StateOf(res fsm.Result) (State, error) {
	if res.Refused() {
		return State{}, res.Err("move slots")
	}
	return fsm.Read[State](res.Data)
}

// Tag implements [fsm.Command].
func (Begin) Tag() fsm.Tag { return fsm.TagBeginSlots }

// Tag implements [fsm.Command].
func (Advance) Tag() fsm.Tag { return fsm.TagAdvanceSlots }

// Tag implements [fsm.Command].
func (Import) Tag() fsm.Tag { return fsm.TagImportRows }

// Tag implements [fsm.Command].
func (Activate) Tag() fsm.Tag { return fsm.TagActivateSlots }

// Tag implements [fsm.Command].
func (Drop) Tag() fsm.Tag { return fsm.TagDropRows }

// AppendBody implements [fsm.Command].
func (c Begin) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Advance) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Import) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Activate) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Drop) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Begin) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Move, math.MaxUint64)
	fsm.Uint(f, 2, &c.Step, uint64(fsm.Cleaned))
	fsm.Slots(f, 3, &c.Slots)
	fsm.Slots(f, 4, &c.Held)
}

// Walk implements [fsm.Walker].
func (c *Advance) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Move, math.MaxUint64)
	fsm.Uint(f, 2, &c.From, uint64(fsm.Cleaned))
	fsm.Uint(f, 3, &c.To, uint64(fsm.Cleaned))
}

// Walk implements [fsm.Walker].
func (c *Import) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Move, math.MaxUint64)
	fsm.One(f, 2, &c.To)
	fsm.List(f, 3, &c.Rows, rowsMax, func(r *Row, f *fsm.Codec) {
		fsm.Bytes(f, 1, &r.Key)
		fsm.Bytes(f, 2, &r.Value)
	})
}

// Walk implements [fsm.Walker].
func (c *Activate) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Move, math.MaxUint64)
	fsm.One(f, 2, &c.Sum)
	fsm.Uint(f, 3, &c.Clock, math.MaxInt64)
	fsm.Bool(f, 4, &c.Indexed)
}

// Walk implements [fsm.Walker].
func (c *Drop) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Move, math.MaxUint64)
	fsm.Texts(f, 2, &c.Keys, rowsMax)
}

// Walk implements [fsm.Walker].
func (p *Position) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &p.Pages, math.MaxUint64)
	fsm.Uint(f, 2, &p.Index, math.MaxUint64)
	fsm.Bytes(f, 3, &p.Row)
	fsm.Bytes(f, 4, &p.Journal)
}

// Walk implements [fsm.Walker].
func (s *State) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &s.Step, uint64(fsm.Cleaned))
	fsm.One(f, 2, &s.At)
	fsm.One(f, 3, &s.Sum)
}
