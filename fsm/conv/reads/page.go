package reads

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

const opPage = "history"

// ReadPage reads a page. group is the group whose rows r shows.
func ReadPage(r fsm.Reader, group uint32, q Query) (Page, error) {
	b, err := AppendPage(nil, r, group, q)
	if err != nil {
		return Page{}, err
	}
	return DecodePage(b)
}

// AppendPage reads a page and appends it to dst as [DecodePage] takes it,
// without decoding its entries: the way to serve another node.
func AppendPage(dst []byte, r fsm.Reader, group uint32, q Query) ([]byte, error) {
	in, head, err := openFresh(opPage, r, group, &q)
	if err != nil {
		return dst, err
	}
	below, above, err := in.collect(&q, head)
	if err == nil {
		err = in.hideReplaced(&q, nil, &below, &above)
	}
	if errors.Is(err, errPageTooLarge) {
		q.Limit = (len(below.items) + len(above.items)) / 2
		return AppendPage(dst, r, group, q)
	}
	if err != nil {
		return dst, err
	}
	return in.appendPage(dst, q, head, &below, &above)
}

// budget returns the maximum number and total size of a page's entries.
func (in *reading) budget(q *Query) (limit, bytes int) {
	limit, bytes = bounded(q.Limit, chat.PageEntriesMax), bounded(q.Bytes, chat.PageBytesMax)
	if extra := len(in.see.Intervals) - chat.RejoinsMax; extra > 0 { // they travel in the same answer
		bytes = max(bytes-extra*2*binary.MaxVarintLen64, bytes/2, 1)
	}
	return limit, bytes
}

// collect reads the entries of a page, those below a place and those above it.
func (in *reading) collect(q *Query, head rows.HeadInfo) (below, above run, err error) {
	limit, bytes := in.budget(q)
	switch q.Mode {
	case Latest:
		err = in.descend(&below, head.Seq, limit, bytes)
	case Before:
		if q.Seq > 0 {
			err = in.descend(&below, min(q.Seq-1, head.Seq), limit, bytes)
		}
	case After:
		err = in.ascend(&above, q.Seq, limit, bytes)
	case Around:
		err = in.around(&below, &above, q.Seq, head.Seq, limit, bytes)
	default:
		err = chat.E(opPage, chat.Invalid, "the history query has an unknown paging mode", nil)
	}
	err = cmp.Or(err, in.addSalts(&below), in.addSalts(&above))
	return below, above, err
}

// around collects half a page below a seq, what is left of the page from it on, and
// what that leaves again below, as it does near the head.
func (in *reading) around(below, above *run, seq, head chat.Seq, limit, bytes int) error {
	next := max(seq, 1) - 1 // below it all is collected
	if limit > 1 {
		if err := in.descend(below, min(next, head), limit/2, bytes/2); err != nil {
			return err
		}
	}
	if limit > len(below.items) && (bytes > below.size || len(below.items) == 0) {
		if err := in.ascend(above, next, limit-len(below.items), bytes-below.size); err != nil {
			return err
		}
	}
	if n := len(below.items); n > 0 {
		next = below.items[n-1].seq - 1
	}
	if len(below.items)+len(above.items) >= limit || below.size+above.size >= bytes {
		return nil
	}
	return in.descend(below, min(next, head), limit-len(above.items), bytes-above.size)
}

func bounded(asked, most int) int {
	if asked <= 0 || asked > most {
		return most
	}
	return asked
}

// run is a sequence of stored entries, collected in the order of a scan.
type run struct {
	raw   []byte
	items []item
	size  int
}

type item struct {
	seq        chat.Seq
	start, end int
	salt       rows.MissingSalt
}

// room makes room for a page of usual entries at once.
func (n *run) room(limit, bytes int) {
	if n.items != nil {
		return
	}
	const usual = 384
	n.items = make([]item, 0, limit)
	n.raw = make([]byte, 0, min(limit*usual, bytes))
}

// take adds the entry of a row, unless it is over the budget and not the first.
func (in *reading) take(n *run, k, val []byte, limit, bytes int) (more bool, err error) {
	seq, entry, salt, err := in.unpacker.Entry(k, val)
	if err != nil {
		return false, err
	}
	if in.messages && in.leavesOut(entry) {
		in.look(seq)
		return in.rows < messagesScanMax, nil
	}
	if len(n.items) > 0 && n.size+len(entry) > bytes {
		return false, nil
	}
	in.look(seq)
	start := len(n.raw)
	n.raw = append(n.raw, entry...)
	n.items = append(n.items, item{seq, start, len(n.raw), salt})
	n.size += len(entry)
	return len(n.items) < limit && n.size < bytes, nil
}

// addSalts completes the entries of packed rows.
func (in *reading) addSalts(n *run) error {
	for _, it := range n.items {
		if it.salt.At == 0 {
			continue
		}
		salt, err := in.unpacker.Salt(in.r, &in.prefix, it.seq, it.salt.SeedSeq)
		if err != nil {
			return err
		}
		copy(n.raw[it.start+it.salt.At:], salt[:])
	}
	return nil
}

// look notes that an entry was looked at.
func (in *reading) look(seq chat.Seq) {
	in.rows++
	in.looked = rows.Interval{From: min(cmp.Or(in.looked.From, seq), seq), To: max(in.looked.To, seq)}
}

// descend collects visible entries from the seq from downwards. Entries are dense, so
// it knows how far down that many are, and scans no further.
func (in *reading) descend(n *run, from chat.Seq, limit, bytes int) error {
	n.room(limit, bytes)
	for _, see := range slices.Backward(in.see.Intervals) {
		lo, hi := see.From, see.To
		if hi == 0 || hi > from {
			hi = from
		}
		if lo > hi {
			continue
		}
		if want := chat.Seq(limit - len(n.items)); hi-lo >= want && !in.messages {
			lo = hi - want + 1
		}
		if more, err := in.scan(n, lo, hi, true, limit, bytes); err != nil || !more {
			return err
		}
	}
	return nil
}

// ascend collects visible entries above the seq after.
func (in *reading) ascend(n *run, after chat.Seq, limit, bytes int) error {
	n.room(limit, bytes)
	for _, see := range in.see.Intervals {
		lo, hi := see.From, see.To
		if hi == 0 || hi > in.head.Seq {
			hi = in.head.Seq
		}
		if after >= hi {
			continue
		}
		lo = max(lo, after+1)
		if want := chat.Seq(limit - len(n.items)); hi-lo >= want && !in.messages {
			hi = lo + want - 1
		}
		if more, err := in.scan(n, lo, hi, false, limit, bytes); err != nil || !more {
			return err
		}
	}
	return nil
}

// scan collects the entries from lo to hi, or the picked ones among them, and reports whether the page has room for more.
func (in *reading) scan(n *run, lo, hi chat.Seq, reverse bool, limit, bytes int) (more bool, err error) {
	switch {
	case in.timeline:
		return in.scanTimeline(n, lo, hi, reverse, limit, bytes)
	case in.pick == nil:
		return in.scanAll(n, lo, hi, reverse, limit, bytes)
	}
	more = true
	picked, err := in.pick(lo, hi, reverse, chat.PageEntriesMax)
	for i := 0; i < len(picked) && more && err == nil; i++ {
		key := in.prefix.Numbered(rows.KindEntry, picked[i])
		var val []byte
		if val, _, err = in.r.Get(key); err == nil {
			more, err = in.take(n, key, val, limit, bytes)
		}
	}
	return more, err
}

// scanAll is scan for entries that follow each other.
func (in *reading) scanAll(n *run, lo, hi chat.Seq, reverse bool, limit, bytes int) (more bool, err error) {
	more = true
	if lo > hi {
		return more, nil
	}
	lower, upper := in.prefix.Numbered(rows.KindEntry, lo), in.prefix.Numbered(rows.KindEntry, hi+1)
	err = in.r.Scan(lower, upper, reverse, func(k, val []byte) (_ bool, err error) {
		more, err = in.take(n, k, val, limit, bytes)
		return more, err
	})
	return more, err
}

const (
	pageBefore = 1 << 0
	pageAfter  = 1 << 1
)

// appendPage encodes a page: conv str8 ‖ head uvarint ‖ msg_no uvarint ‖ flags u8
// ‖ count uvarint ‖ count × { from uvarint ‖ to uvarint } ‖ count uvarint ‖
// count × { seq uvarint ‖ the stored form of the entry }.
func (in *reading) appendPage(dst []byte, q Query, head rows.HeadInfo, below, above *run) ([]byte, error) {
	first, last := q.Seq, q.Seq // where an empty page stands
	switch {
	case q.Mode == Latest:
		first, last = head.Seq+1, head.Seq
	case q.Mode == Before && q.Seq > 0:
		last = q.Seq - 1
	case q.Mode == After:
		first = q.Seq + 1
	}
	count := len(below.items) + len(above.items)
	if n := len(below.items); n > 0 {
		first, last = below.items[n-1].seq, below.items[0].seq
	}
	if n := len(above.items); n > 0 {
		if n == count {
			first = above.items[0].seq
		}
		last = above.items[n-1].seq
	}
	flags, err := in.beyond(first, last, head.Seq)
	if err != nil {
		return dst, err
	}
	dst = slices.Grow(dst, len(below.raw)+len(above.raw)+8*count+256)
	dst = flat.AppendStr8(dst, in.row.ID)
	dst = binary.AppendUvarint(dst, uint64(head.Seq))
	dst = binary.AppendUvarint(dst, uint64(head.MsgNo))
	dst = binary.AppendUvarint(append(dst, flags), uint64(len(in.see.Intervals))) // one byte below level 3
	for _, i := range in.see.Intervals {
		dst = binary.AppendUvarint(dst, uint64(i.From))
		dst = binary.AppendUvarint(dst, uint64(i.To))
	}
	dst = binary.AppendUvarint(dst, uint64(count))
	for i := len(below.items) - 1; i >= 0; i-- {
		dst = appendItem(dst, below, &below.items[i])
	}
	for i := range above.items {
		dst = appendItem(dst, above, &above.items[i])
	}
	return dst, nil
}

// beyond says whether there is something before first, and behind last.
func (in *reading) beyond(first, last, head chat.Seq) (flags byte, err error) {
	if in.pick != nil {
		return in.pickedBeyond(first, last)
	}
	for _, i := range in.see.Intervals {
		if i.From < first && i.From <= head {
			flags |= pageBefore
		}
		if i.To == 0 && head > last || i.To > last {
			flags |= pageAfter
		}
	}
	return flags, nil
}

func appendItem(dst []byte, n *run, it *item) []byte {
	return append(binary.AppendUvarint(dst, uint64(it.seq)), n.raw[it.start:it.end]...)
}

// DecodePage decodes what AppendPage appended. The entries share one copy of b.
//
// It removes the bodies that the reader may not see. Doing this while decoding also covers pages from nodes of earlier releases.
func DecodePage(b []byte) (Page, error) {
	c := flat.Cursor[string]{Rest: string(b)}
	p := Page{Conv: chat.ConvID(c.Str8()), Head: chat.Seq(c.Uvarint()), MsgNo: chat.MsgNo(c.Uvarint())}
	flags := c.U8()
	p.Before, p.After = flags&pageBefore != 0, flags&pageAfter != 0
	for range c.Count(chat.MembershipsKept) {
		if c.Bad {
			break
		}
		p.Visible = append(p.Visible, rows.Interval{From: chat.Seq(c.Uvarint()), To: chat.Seq(c.Uvarint())})
	}
	count := c.Count(chat.PageEntriesMax)
	if count > 0 {
		p.Entries = make([]chat.Entry, count)
	}
	for i := range p.Entries {
		e := &p.Entries[i]
		e.Conv, e.Seq = p.Conv, chat.Seq(c.Uvarint())
		v := rows.ParseEntry(&c)
		if c.Bad {
			break
		}
		rows.Fill(e, &v)
		rows.Access{Intervals: p.Visible}.Conceal(e)
	}
	if c.Bad || len(c.Rest) != 0 || flags&^(pageBefore|pageAfter) != 0 {
		return Page{}, rows.Corrupt(opPage, "the encoded history page is malformed")
	}
	return p, nil
}
