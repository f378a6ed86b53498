package fsm

import "encoding/binary"

// journal wraps the Writer of a group that is [Sending] slots, and records which rows of those slots each Raft log entry
// writes. Every state machine part writes through the journal, so no command can change a row without the slot move noticing.
type journal struct {
	Writer
	tx       *Tx
	key, val []byte
}

var _ Eraser = (*journal)(nil)

// JournalKeyBytes is the length of a [JournalKey]. In a journal record, the JournalKey is followed by the key of the written
// row without its group prefix.
const JournalKeyBytes = GroupBytes + 1 + 1 + 8

// JournalKey appends the key prefix of the journal records for the Raft log entry at index. Journal records have empty
// values.
func JournalKey(dst []byte, group uint32, index uint64) []byte {
	return binary.BigEndian.AppendUint64(append(AppendPrefix(dst, group, AreaMove), 'j'), index)
}

// writeTo sets the Writer that the state machine's components use. While the Raft group is the source of a slot move, writeTo
// wraps the Writer in a [journal], which records the changed rows.
func (b *Tx) writeTo(w Writer) {
	b.W, b.journal.Writer, b.journal.tx = w, w, b
	if w != nil && b.holding != nil && b.holding.Step == Sending {
		b.W = &b.journal
	}
}

// Set implements [Writer].
func (j *journal) Set(key, val []byte) error {
	if err := j.note(key); err != nil {
		return err
	}
	return j.Writer.Set(key, val)
}

// Delete implements [Writer].
func (j *journal) Delete(key []byte) error {
	if err := j.note(key); err != nil {
		return err
	}
	return j.Writer.Delete(key)
}

// Erase implements [Eraser].
func (j *journal) Erase(first, last []byte, timeMS int64) {
	if e, ok := j.Writer.(Eraser); ok {
		e.Erase(first, last, timeMS)
	}
}

// note adds a journal record for key if the row belongs to a moving slot. It also records a row whose slot cannot be
// determined. The target Raft group rejects such a row, which aborts the move instead of losing the row.
func (j *journal) note(key []byte) error {
	if slot, moves, err := SlotOfRow(key[GroupBytes:]); err == nil && (!moves || !j.tx.holding.Slots.Has(slot)) {
		return nil
	}
	j.key = append(JournalKey(j.key[:0], j.tx.Group, j.tx.Index), key[GroupBytes:]...)
	j.val = AppendChecksum(j.key, j.val[:0])
	return j.Writer.Set(j.key, j.val)
}
