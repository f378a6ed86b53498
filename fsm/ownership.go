package fsm

import (
	"bytes"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Step is a Raft group's progress in a slot move.
type Step uint8

// The steps of a slot move. The source goes through Sending, Frozen, Released and Cleaned, and the target through Receiving and
// Activated. If the move is aborted, the source goes to Thawed and the target to Aborted, and then both Raft groups go to
// Cleaned.
const (
	Sending   Step = 1 // the source serves the slots and records changed rows in a journal
	Frozen    Step = 2 // the source rejects requests for the slots with the code `moved`, so their rows no longer change
	Released  Step = 3 // the source hides the slots' rows and is deleting them
	Thawed    Step = 4 // the source serves the slots again and is deleting the journal
	Receiving Step = 5 // the target imports the slots' rows and hides them from readers
	Activated Step = 6 // the target serves the slots
	Aborted   Step = 7 // the target will never serve the slots, and is deleting the imported rows
	Cleaned   Step = 8 // the group has deleted all rows left over from the move
)

// SlotOwnership records which slots a Raft group serves according to the group's own Raft log. A value is immutable once it has
// been created. A group that has never been involved in a slot move has a nil SlotOwnership and serves every request that is
// routed to it. The query methods accept a nil receiver.
type SlotOwnership struct {
	Served shard.SlotSet

	// Base is an offset that keeps row versions increasing across slot moves. A row's version is Base plus an index of this
	// group's Raft log. Base is chosen so that such a version is greater than every version that the row had in its previous
	// Raft groups.
	Base uint64

	// The most recent slot move that the group was involved in.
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

// Slots encodes or decodes a field that holds a set of slots.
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

// Serves reports whether the group accepts commands and reads for a slot.
func (h *SlotOwnership) Serves(s shard.Slot) bool { return h == nil || h.Served.Has(s) }

// ServesKey reports whether the group serves the slot that id hashes to.
func (h *SlotOwnership) ServesKey(id string) bool { return h == nil || h.Served.Has(shard.SlotOf(id)) }

// Version returns the version that the Raft log entry with the given index gives to the group's slots.
func (h *SlotOwnership) Version(index uint64) uint64 {
	if h == nil {
		return index
	}
	return h.Base + index
}

// Moving reports whether the group is involved in a slot move and has not yet finished its own steps of that move.
func (h *SlotOwnership) Moving() bool { return h != nil && h.Step != Activated && h.Step != Cleaned }

// HidesSlots reports whether the Raft group may be storing rows of moving slots without owning those slots. Such rows must be
// hidden from readers.
func (h *SlotOwnership) HidesSlots() bool {
	return h != nil && (h.Step == Receiving || h.Step == Aborted || h.Step == Released)
}

// Hides reports whether a row must be hidden from readers, because it is bookkeeping for a slot move or belongs to a
// slot that the group does not own. The key includes the group prefix.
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
	slot, moves, _ := SlotOfRow(key[GroupBytes:]) // a row with an unknown slot cannot have been imported
	return moves && h.Slots.Has(slot)
}

// HoldingKey returns the key of the row that stores a group's [SlotOwnership].
func HoldingKey(group uint32) []byte { return append(AppendPrefix(nil, group, AreaGroup), 'M') }

// IsHoldingKey reports whether key is the [HoldingKey] of some group.
func IsHoldingKey(key []byte) bool {
	return len(key) == GroupBytes+2 && bytes.Equal(key[GroupBytes:], []byte{AreaGroup, 'M'})
}

// DecodeHolding decodes a stored [SlotOwnership] row.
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

// ReadHolding returns the slot ownership of a group, or nil if it has none. If r is a view of the store, the value is
// cached and no row is read.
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

// ErrMoved returns the error for a read of a slot that the group does not serve.
func ErrMoved() error { return chat.E("read", chat.Moved, movedText, nil) }

// SlotChange describes a step that a Raft group has taken in a slot move.
type SlotChange struct {
	Group uint32
	Index uint64 // the index of the step's Raft log entry; views at this index or later include the change
	Move  uint64
	Step  Step
	Slots *shard.SlotSet // the moving slots; read-only

	Indexed bool // at [Activated]: the slots arrive with a complete author index
}

// SlotPart is a [Part] that must be notified of slot moves, because it maintains counters or caches rows.
type SlotPart interface {
	Part
	// SlotsChanged is called after each step of a slot move. At [Activated] and [Released], the group still stores all
	// rows of the slots.
	SlotsChanged(b *Tx, c SlotChange) error
}

// Holding returns the group's current slot ownership, which may be nil.
func (b *Tx) Holding() *SlotOwnership { return b.holding }

// Serves reports whether the group accepts commands for the given conversation or user ID. The routing key of a command is
// checked before the command reaches a state machine [Part]. A command that also changes the rows of other IDs must first call
// Serves for each of them.
func (b *Tx) Serves(id string) bool { return b.holding.ServesKey(id) }

// Moved returns the rejection of a command for a slot that the group does not serve, and schedules the command for
// purging from the Raft log.
func (b *Tx) Moved() Result {
	b.EraseCommand()
	return Refuse(chat.Moved, movedText)
}

// EraseCommand schedules the current command for purging from the Raft log. Call it if the command may contain user
// content that is not stored in any row of this group. Otherwise, deleting that content later in another group would
// leave a copy in this group's log.
func (b *Tx) EraseCommand() {
	if b.erasedAt != b.Index {
		b.erasedAt = b.Index
		key := HoldingKey(b.Group)
		b.Erase(key, key)
	}
}

// Hold stores h as the record of which slots the Raft group serves, and notifies each state machine component that implements
// [SlotPart].
func (b *Tx) Hold(h *SlotOwnership) error { return b.HoldIndexed(h, false) }

// HoldIndexed is [Tx.Hold] with a value for [SlotChange.Indexed].
func (b *Tx) HoldIndexed(h *SlotOwnership, indexed bool) error {
	if err := b.end(); err != nil { // flush the parts' pending writes, which belong to the previous step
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
			if err := p.SlotsChanged(b, SlotChange{Group: b.Group, Index: b.Index, Move: h.Move, Step: h.Step, Slots: &h.Slots, Indexed: indexed}); err != nil {
				return err
			}
		}
	}
	return nil
}

// servesCommand reports whether the Raft group serves the slot of a command's routing key. It returns true if the command has
// no key, because the state machine part that applies the command rejects it in that case.
func (b *Tx) servesCommand(tag Tag, body []byte) bool {
	if commands[tag].about != keyed {
		return true
	}
	f := ReadFields(body)
	return !f.Next() || f.Num != 1 || b.holding.Serves(shard.SlotOfBytes(f.val))
}
