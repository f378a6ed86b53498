package fsm

import "encoding/binary"

// journal stands between the parts and the rows while a group is [Sending], and notes which rows of the moving slots each log entry
// writes. So no command can change a row behind the copy's back, whatever it is about.
type journal struct {
	Writer
	tx       *Tx
	key, val []byte
}

var _ Eraser = (*journal)(nil)

// JournalKeyBytes is the length of a [JournalKey]. The key of the written row follows, without its group.
const JournalKeyBytes = GroupBytes + 1 + 1 + 8

// JournalKey appends what the journal's keys for an entry of the log begin with. Its rows have no content.
func JournalKey(dst []byte, group uint32, index uint64) []byte {
	return binary.BigEndian.AppendUint64(append(AppendPrefix(dst, group, AreaMove), 'j'), index)
}

// writeTo sets where the parts write.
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

// note also takes a row whose slot is not known: the target refuses it, which ends the move before it is lost.
func (j *journal) note(key []byte) error {
	if slot, moves, err := SlotOfRow(key[GroupBytes:]); err == nil && (!moves || !j.tx.holding.Slots.Has(slot)) {
		return nil
	}
	j.key = append(JournalKey(j.key[:0], j.tx.Group, j.tx.Index), key[GroupBytes:]...)
	j.val = AppendChecksum(j.key, j.val[:0])
	return j.Writer.Set(j.key, j.val)
}
