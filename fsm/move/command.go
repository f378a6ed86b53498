package move

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// rowsMax bounds the rows of one [Import] and the keys of one [Drop]: other commands wait for them.
const rowsMax = 4096

// Begin makes a group the source or the target of a move. With [fsm.Cleaned] it ends the move in a group that has not begun it, so
// that it never will.
type Begin struct {
	Move  uint64
	Step  fsm.Step // [fsm.Sending], [fsm.Receiving] or [fsm.Cleaned]
	Slots shard.SlotSet
	Held  shard.SlotSet // by the group before the move, as the map says
}

// Advance takes a group from one step to the next, if it is at that one.
type Advance struct {
	Move     uint64
	From, To fsm.Step
}

// Import gives the target a page of rows.
type Import struct {
	Move uint64
	To   Position // how far the copy is with it
	Rows []Row
}

// Row is a row as it is stored, checksum included.
type Row struct {
	Key   []byte // without the group
	Value []byte // empty for one that was deleted
}

// Activate makes the target serve the slots, if it has exactly the rows that the frozen source has.
type Activate struct {
	Move  uint64
	Sum   Sum
	Clock uint64 // the source's [fsm.SlotOwnership.Base] plus an index of its log that is not before the freeze
}

// Drop deletes rows that the group hides.
type Drop struct {
	Move uint64
	Keys []string // without the group
}

// Position is how far a copy is. Its keys are the source's, without the group.
type Position struct {
	Pages   uint64
	Index   uint64 // of the source's view that the last page was read from
	Row     []byte // the rows before this key are copied
	Journal []byte // the changes before this key of the journal are followed
}

// State is where a group is with a move. Each command that is not refused answers with it, whether it has changed something or not.
type State struct {
	Step fsm.Step
	At   Position // while it is receiving
	Sum  Sum      // of what it has received
}

// StateOf decodes the answer to a command.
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
