package changes

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// Limits of one read from one Raft group.
const (
	EntriesMax = 1000
	BytesMax   = 256 << 10 // the last entry may exceed it
)

// IsRead reports whether [Answer] serves an encoded read request.
func IsRead(req []byte) bool {
	h, _, err := fsm.CutReadHeader(req)
	return err == nil && fsm.QueryChanges <= h.Kind && h.Kind <= fsm.QueryChangeBacklog
}

func request(kind uint8, walk func(*flat.Codec)) ([]byte, error) {
	b, err := (&fsm.ReadHeader{Kind: kind}).Append(nil)
	return flat.Encode(b, walk), err
}

func decode(b []byte, walk func(*flat.Codec)) error {
	if !flat.Decode(b, walk) {
		return errResponse()
	}
	return nil
}

func errResponse() error { return rows.Corrupt(op, "the encoded read response is malformed") }

// Types is a set of entry types. The empty set stands for all types.
type Types uint64

// With returns the set with one more type.
func (t Types) With(typ chat.EntryType) Types { return t | 1<<typ }

// Has reports whether the set selects a type.
func (t Types) Has(typ chat.EntryType) bool { return t == 0 || t>>typ&1 != 0 }

// Range is the offsets [From, To) of one slot. In a query, a To of 0 means that the range has no end.
type Range struct {
	Slot     shard.Slot
	From, To Offset
}

func walkRanges(c *flat.Codec, ranges *[]Range) {
	for i := range flat.List(c, ranges, shard.Slots) {
		r := &(*ranges)[i]
		slot := int(r.Slot)
		flat.Count(c, &slot, shard.Slots-1)
		r.Slot = shard.Slot(slot)
		flat.Uint(c, &r.From)
		flat.Uint(c, &r.To)
		c.Require(r.From < OffsetMax)
	}
}

// PageQuery asks a Raft group for the entries at the start of some ranges. It fails with the code `expired` if a range starts before the
// offsets that the index still has.
type PageQuery struct {
	Ranges []Range
	Types  Types
	Limit  int    // at most EntriesMax
	Bytes  int    // at most BytesMax
	Turn   uint64 // selects the slot that is read first; vary it so that no slot starves
}

func (q *PageQuery) walk(c *flat.Codec) {
	walkRanges(c, &q.Ranges)
	flat.Uint(c, &q.Types)
	flat.Count(c, &q.Limit, EntriesMax)
	flat.Count(c, &q.Bytes, BytesMax)
	flat.Uint(c, &q.Turn)
}

// Request encodes the query.
func (q PageQuery) Request() ([]byte, error) { return request(fsm.QueryChanges, q.walk) }

// Page is the response to a [PageQuery].
type Page struct {
	Read    []Range // the offsets that were read, including those of entries that the filter omitted
	Items   []Item  // in the order of Read, and within a slot by offset
	More    bool    // a limit was reached
	Partial bool    // the Raft group does not have some of the slots
}

// Item is an entry with its position in the index.
type Item struct {
	Position
	Entry chat.Entry
}

func (p *Page) walk(c *flat.Codec) {
	c.Flags(&p.More, &p.Partial)
	walkRanges(c, &p.Read)
	var entry []byte
	for i := range flat.List(c, &p.Items, EntriesMax) {
		item := &p.Items[i]
		slot := int(item.Slot)
		flat.Count(c, &slot, shard.Slots-1)
		item.Slot = shard.Slot(slot)
		flat.Uint(c, &item.Offset)
		encoding := item.Entry.Seq != 0 // an item that is being decoded is still empty
		if encoding {
			entry = rows.AppendEntry(entry[:0], &item.Entry)
		}
		text := string(entry)
		flat.Str(c, &text, math.MaxInt32)
		if !encoding {
			e, rest, err := rows.DecodeEntry(text)
			item.Entry = e
			c.Require(err == nil && rest == "")
		}
	}
}

// Decode decodes the response.
func (PageQuery) Decode(b []byte) (p Page, err error) {
	err = decode(b, p.walk)
	return p, err
}

// EndsQuery asks a Raft group which of some slots are enabled, and where they end.
type EndsQuery struct{ Ranges []Range }

func (q *EndsQuery) walk(c *flat.Codec) { walkRanges(c, &q.Ranges) }

// Request encodes the query.
func (q EndsQuery) Request() ([]byte, error) { return request(fsm.QueryChangeEnds, q.walk) }

// Decode decodes the response. It has one range for each enabled slot, whose To is the end of the slot.
func (EndsQuery) Decode(b []byte) (enabled []Range, err error) {
	err = decode(b, func(c *flat.Codec) { walkRanges(c, &enabled) })
	return enabled, err
}

// BacklogQuery asks a Raft group how much a reader at the start of some ranges has not read yet.
type BacklogQuery struct{ Ranges []Range }

func (q *BacklogQuery) walk(c *flat.Codec) { walkRanges(c, &q.Ranges) }

// Request encodes the query.
func (q BacklogQuery) Request() ([]byte, error) { return request(fsm.QueryChangeBacklog, q.walk) }

// Backlog describes the entries that a reader has not read yet.
type Backlog struct {
	Entries  uint64
	OldestMS int64 // when the oldest of them was committed; 0 if there are none
}

// Add adds another backlog.
func (b *Backlog) Add(other Backlog) {
	b.Entries += other.Entries
	if b.OldestMS == 0 || other.OldestMS != 0 && other.OldestMS < b.OldestMS {
		b.OldestMS = other.OldestMS
	}
}

func (b *Backlog) walk(c *flat.Codec) {
	flat.Uint(c, &b.Entries)
	flat.Uint(c, &b.OldestMS)
}

// Decode decodes the response.
func (BacklogQuery) Decode(b []byte) (backlog Backlog, err error) {
	err = decode(b, backlog.walk)
	return backlog, err
}
