package fsm

import (
	"bytes"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Step is how far a group is with its part of a move of slots.
type Step uint8

// The steps. A source goes Sending, Frozen, Released, Cleaned; a target Receiving, Activated. When the move is given up,
// the source goes on to Thawed and the target to Aborted, and both then to Cleaned.
const (
	Sending   Step = 1 // it serves the slots, and notes in a journal which of their rows change
	Frozen    Step = 2 // it answers moved for them; their rows stay as they are
	Released  Step = 3 // their rows are hidden, and being dropped
	Thawed    Step = 4 // it serves them again, and the journal is being dropped
	Receiving Step = 5 // it gets their rows, which are hidden
	Activated Step = 6 // it serves them
	Aborted   Step = 7 // it will never activate them, and what it got is being dropped
	Cleaned   Step = 8 // nothing is left to drop
)

// SlotOwnership says which slots a group serves, by its own log. It is not changed once it is made. A group that never took
// part in a move has none, and serves whatever the map sends to it: the methods take nil for that.
type SlotOwnership struct {
	Served shard.SlotSet

	// Base plus an index of the group's log is greater than every such sum that the rows of its slots had in earlier groups.
	Base uint64

	// The newest move that the group took part in.
	Move  uint64
	Step  Step
	Slots shard.SlotSet
}

// Walk implements [Walker].
func (h *SlotOwnership) Walk(f *Codec) {
	Slots(f, 1, &h.Served)
	Uint(f, 2, &h.Base, math.MaxInt64)
	Uint(f, 3, &h.Move, math.MaxUint64)
	Uint(f, 4, &h.Step, uint64(Cleaned))
	Slots(f, 5, &h.Slots)
}

// Slots is a field with a set of slots.
func Slots(c *Codec, num int, v *shard.SlotSet) {
	b := v.Append(nil)
	Bytes(c, num, &b)
	if !c.reads {
		return
	}
	var err error
	if *v, err = shard.DecodeSlotSet(b); err != nil {
		c.Refuse()
	}
}

// Serves reports whether the group takes commands and answers reads about a slot.
func (h *SlotOwnership) Serves(s shard.Slot) bool { return h == nil || h.Served.Has(s) }

// ServesKey is [SlotOwnership.Serves] for the slot of an id.
func (h *SlotOwnership) ServesKey(id string) bool { return h == nil || h.Served.Has(shard.SlotOf(id)) }

// Moving reports whether the group has yet to finish its part of a move.
func (h *SlotOwnership) Moving() bool { return h != nil && h.Step != Activated && h.Step != Cleaned }

// HidesSlots reports whether the group may have rows of the move's slots that are not its own.
func (h *SlotOwnership) HidesSlots() bool {
	return h != nil && (h.Step == Receiving || h.Step == Aborted || h.Step == Released)
}

// Hides reports whether readers must not see a row: it is one of the move itself, or of a slot that is not the group's.
// The key begins with the group.
func (h *SlotOwnership) Hides(key []byte) bool {
	if !h.Moving() || len(key) <= GroupBytes {
		return false
	}
	if key[GroupBytes] == AreaMove {
		return true
	}
	if !h.HidesSlots() {
		return false
	}
	slot, moves, _ := SlotOfRow(key[GroupBytes:]) // a row that is of no known slot came with no move
	return moves && h.Slots.Has(slot)
}

// HoldingKey is the key of a group's [SlotOwnership].
func HoldingKey(group uint32) []byte { return append(AppendPrefix(nil, group, AreaGroup), 'M') }

// IsHoldingKey reports whether key is the [HoldingKey] of some group.
func IsHoldingKey(key []byte) bool {
	return len(key) == GroupBytes+2 && bytes.Equal(key[GroupBytes:], []byte{AreaGroup, 'M'})
}

// DecodeHolding decodes the stored row.
func DecodeHolding(key, val []byte) (*SlotOwnership, error) {
	body, err := VerifyChecksum(key, val)
	if err != nil {
		return nil, err
	}
	h, err := Read[SlotOwnership](body)
	if err != nil {
		return nil, chat.E("read slots", chat.Corrupt, "the stored slot ownership of the Raft group is malformed", err)
	}
	return &h, nil
}

// ReadHolding reads which slots a group serves. It costs nothing where r is a view of the store, which keeps it at hand.
func ReadHolding(r Reader, group uint32) (*SlotOwnership, error) {
	if v, ok := r.(interface{ Holding() *SlotOwnership }); ok {
		return v.Holding(), nil
	}
	key := HoldingKey(group)
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return nil, err
	}
	return DecodeHolding(key, val)
}

const movedText = "the requested data is moving or has moved to another Raft group: try again"

// ErrMoved refuses a read about a slot that the group does not serve.
func ErrMoved() error { return chat.E("read", chat.Moved, movedText, nil) }

// SlotChange says that a group has taken a step of a move.
type SlotChange struct {
	Group uint32
	Index uint64 // of the log entry; views show the change from this index on
	Move  uint64
	Step  Step
	Slots *shard.SlotSet // of the move; read-only
}

// SlotPart is a [Part] that counts rows, or keeps them in memory.
type SlotPart interface {
	Part
	// SlotsChanged is called after each step. At [Activated] and [Released] all rows of the slots are there.
	SlotsChanged(b *Tx, c SlotChange) error
}

// SlotOwnership is the present one of the group, which may be nil.
func (b *Tx) Holding() *SlotOwnership { return b.holding }

// Serves reports whether the group takes commands about an id. The key of a command is checked before a part gets it; one that
// changes the rows of other ids, too, asks for each of them first.
func (b *Tx) Serves(id string) bool { return b.holding.ServesKey(id) }

// Moved refuses a command about a slot that the group does not serve.
func (b *Tx) Moved() Result {
	b.EraseCommand()
	return Refuse(chat.Moved, movedText)
}

// EraseCommand says that the present command may have texts that are in no row of the group. When they are deleted, in another
// group, nothing would take them out of this log.
func (b *Tx) EraseCommand() {
	if b.erasedAt != b.Index {
		b.erasedAt = b.Index
		key := HoldingKey(b.Group)
		b.Erase(key, key)
	}
}

// Hold makes h the group's holding, and tells the parts.
func (b *Tx) Hold(h *SlotOwnership) error {
	if err := b.end(); err != nil { // what they have yet to write belongs to the step before
		return err
	}
	key := HoldingKey(b.Group)
	if err := b.W.Set(key, AppendChecksum(key, Write(nil, *h))); err != nil {
		return err
	}
	b.holding = h
	b.writeTo(b.journal.Writer)
	for _, p := range b.parts {
		if p, ok := p.(SlotPart); ok {
			if err := p.SlotsChanged(b, SlotChange{Group: b.Group, Index: b.Index, Move: h.Move, Step: h.Step, Slots: &h.Slots}); err != nil {
				return err
			}
		}
	}
	return nil
}

// servesCommand reports whether the group serves the key of a command. Its part refuses one that lacks its key.
func (b *Tx) servesCommand(tag Tag, body []byte) bool {
	if commands[tag].about != keyed {
		return true
	}
	f := ReadFields(body)
	return !f.Next() || f.Num != 1 || b.holding.Serves(shard.SlotOfBytes(f.val))
}
