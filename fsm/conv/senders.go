package conv

import (
	"cmp"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// IndexSenders adds a segment to a conversation's sender index ([rows.KindSenders]). The leader scans the segment with [NextIndexSenders],
// so that appends do not wait for the scan. The command has no effect unless the index ends at After.
type IndexSenders struct {
	Conv    chat.ConvID
	After   chat.Seq
	Senders []rows.Sender
}

// Tag implements [fsm.Command].
func (IndexSenders) Tag() fsm.Tag { return fsm.TagIndexSenders }

// AppendBody implements [fsm.Command].
func (c IndexSenders) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *IndexSenders) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Uint(f, 2, &c.After, math.MaxUint64)
	fsm.List(f, 3, &c.Senders, rows.SegmentEntries, func(s *rows.Sender, f *fsm.Codec) {
		fsm.Uint(f, 1, &s.Hash, rows.SenderHashes-1)
		fsm.Uint(f, 2, &s.Blocks, math.MaxUint16)
	})
}

func (m *Machine) pendingSegmentKey(id chat.ConvID) []byte {
	return rows.AuthorKey(m.tx.Group, rows.PendingSegment, id)
}

// indexSenders applies [IndexSenders].
func (m *Machine) indexSenders(c *IndexSenders) (res fsm.Result, err error) {
	h, err := m.findAny([]byte(c.Conv))
	if err != nil || h == nil || h.Deleted {
		return res, err
	}
	last := c.After + rows.SegmentEntries
	if indexed, err := rows.SendersIndexed(m.tx.W, &h.Prefix); err != nil || indexed != c.After || last > h.Seq {
		return res, err
	}
	var buckets [rows.SenderBuckets]*rows.Senders
	for _, s := range c.Senders {
		if buckets[s.Bucket()] == nil {
			buckets[s.Bucket()] = new(rows.Senders)
		}
		buckets[s.Bucket()].Add(s)
	}
	for i, row := range buckets {
		if row != nil && err == nil {
			err = m.put(rows.SendersKey(&h.Prefix, byte(i), c.After), row)
		}
	}
	if err == nil && h.Seq-last < rows.SegmentEntries {
		err = m.tx.W.Delete(m.pendingSegmentKey(h.ID))
	}
	return res, cmp.Or(err, m.put(h.Prefix.Numbered(rows.KindSenders), new(rows.Number(last))))
}

// NextIndexSenders scans a conversation's next segment. ok is false if that segment is incomplete, or the conversation has been deleted.
func NextIndexSenders(r fsm.Reader, group uint32, id chat.ConvID) (c IndexSenders, ok bool, err error) {
	p := rows.PrefixOf(group, id)
	head, _, headErr := rows.ReadHead(r, &p)
	after, err := rows.SendersIndexed(r, &p)
	if err := cmp.Or(err, headErr); err != nil || head.Card.Kind == 0 || head.Newest.Seq < after+rows.SegmentEntries {
		return c, false, err
	}
	senders, err := rows.ScanSegment(r, &p, after)
	return IndexSenders{Conv: id, After: after, Senders: senders}, err == nil, err
}
