package conv

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Kinds of rows for tests outside of the package.
const (
	KindID      = rows.KindID
	KindIDBlock = rows.KindIDBlock
)

// Remembered gives how many members of a conversation the machine has in memory.
func (m *Machine) Remembered(id chat.ConvID) int { return len(m.hot.get([]byte(id)).roles) }

// UseRowsBeforeBlocks rewrites the rows of a conversation as they were before there
// were blocks of ids: a row for each id, and checkpoints without spans.
func UseRowsBeforeBlocks(t *testing.T, s fsm.Writer, group uint32, conv chat.ConvID) {
	t.Helper()
	room := rows.PrefixOf(group, conv)
	p := &room
	write := func(key, val []byte) {
		if err := s.Set(key, fsm.AppendChecksum(key, val)); err != nil {
			t.Fatal(err)
		}
	}
	saved := make(map[chat.Seq]*rows.View)
	var block []byte
	err := s.Scan(p.Key(nil, rows.KindEntry), p.Key(nil, rows.KindIDBlock+1), false, func(k, val []byte) (bool, error) {
		k, val = bytes.Clone(k), bytes.Clone(val)
		switch k[rows.PrefixBytes] {
		case rows.KindEntry:
			seq, form, c, err := rows.OpenEntry(k, val)
			if err != nil {
				return false, err
			}
			v := rows.ParseEntry(&c)
			saved[seq] = &v
			if form == rows.FormPlain {
				break
			}
			cp, err := (&rows.Stored{Seq: seq, Form: form, Rest: c.Rest}).Checkpoint()
			if err != nil {
				return false, err
			}
			old := cp.Append(rows.AppendStored([]byte{rows.FormSpanless}, &v))
			spans := len(binary.AppendUvarint(binary.AppendUvarint(nil, uint64(cp.Spans.Before)), uint64(cp.Spans.Last)))
			write(k, old[:len(old)-spans])
		case rows.KindIDBlock:
			block = append(block[:0], k...)
			end := rows.LastSeq(k)
			for seq := end - rows.CheckpointEvery + 1; seq <= end; seq++ {
				if v := saved[seq]; !v.ClientID.IsZero() {
					write(rows.IDKey(nil, p, &v.ClientID, v.Sender), binary.AppendUvarint(nil, uint64(seq)))
				}
			}
			return true, s.Delete(block)
		}
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// CountRows gives the number of rows of a kind that a conversation has.
func CountRows(t *testing.T, s fsm.Reader, group uint32, conv chat.ConvID, kind byte) (n int) {
	t.Helper()
	p := rows.PrefixOf(group, conv)
	if err := s.Scan(p.Key(nil, kind), p.Key(nil, kind+1), false, func(_, _ []byte) (bool, error) {
		n++
		return true, nil
	}); err != nil {
		t.Fatal(err)
	}
	return n
}
