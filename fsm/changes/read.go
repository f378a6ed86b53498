package changes

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

const (
	scannedMax   = 4 * EntriesMax // entries that one read looks at, including those that its filter omits
	slotShareMin = 16             // entries that a slot may add to a page, however many slots have new entries
	itemBytes    = 64             // approximate size of an item without its stored row and conversation ID
)

// EndCache remembers the ends of enabled slots, so that a read touches only the slots that have new entries.
type EndCache interface {
	// End returns the end of a slot, or 0 if it is not known. The result may be ahead of the view that is being read, but never behind.
	End(s shard.Slot) Offset
	// Remember offers the end of a slot in the view that is being read.
	Remember(s shard.Slot, end Offset)
}

// ErrExpired returns the error for a position whose entries are no longer in the index.
func ErrExpired() error {
	return chat.E(op, chat.Expired, "the cursor has expired, because its unread changes are older than changes.keep or the change stream was disabled; "+
		"request a new cursor, then read the missed entries from the conversations", nil)
}

// Answer executes an encoded read request and appends the encoded response to dst.
func Answer(dst []byte, r fsm.Reader, group uint32, cache EndCache, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	in := reader{r: r, group: group, cache: cache}
	if in.holding, err = fsm.ReadHolding(r, group); err != nil {
		return dst, err
	}
	var page PageQuery
	var slots EndsQuery // a BacklogQuery has the same encoding
	switch {
	case h.Kind == fsm.QueryChanges && flat.Decode(rest, page.walk):
		p, err := in.page(&page)
		return flat.Encode(dst, p.walk), err
	case h.Kind == fsm.QueryChangeEnds && flat.Decode(rest, slots.walk):
		enabled, err := in.ends(slots.Ranges)
		return flat.Encode(dst, func(c *flat.Codec) { walkRanges(c, &enabled) }), err
	case h.Kind == fsm.QueryChangeBacklog && flat.Decode(rest, slots.walk):
		b, err := in.backlog(slots.Ranges)
		return flat.Encode(dst, b.walk), err
	}
	return dst, fsm.ErrRead()
}

// reader reads the index in one view.
type reader struct {
	r       fsm.Reader
	group   uint32
	holding *fsm.SlotOwnership
	cache   EndCache
}

// end returns the end of a slot, and whether the slot is enabled.
func (in *reader) end(s shard.Slot) (end Offset, enabled bool, err error) {
	if end = in.cache.End(s); end != 0 {
		return end, true, nil
	}
	state, err := readState(in.r, in.group, s)
	if err != nil {
		return 0, false, err
	}
	if end, err = readEnd(in.r, in.group, s, state); err == nil && state.Enabled {
		in.cache.Remember(s, end)
	}
	return end, state.Enabled, err
}

func (in *reader) ends(slots []Range) (enabled []Range, err error) {
	for _, s := range slots {
		if !in.holding.Shows(s.Slot) {
			return nil, fsm.ErrMoved()
		}
		// The cache is not used, because it may be ahead of the view, and a new reader must start at a committed position.
		state, err := readState(in.r, in.group, s.Slot)
		if err == nil && state.Enabled {
			s.To, err = readEnd(in.r, in.group, s.Slot, state)
			enabled = append(enabled, s)
		}
		if err != nil {
			return nil, err
		}
	}
	return enabled, nil
}

func (in *reader) backlog(slots []Range) (b Backlog, err error) {
	for _, s := range slots {
		if !in.holding.Shows(s.Slot) {
			return b, fsm.ErrMoved()
		}
		end, _, err := in.end(s.Slot)
		if err == nil && end > s.From {
			err = scanRuns(in.r, in.group, s.Slot, s.From, false, func(first run) bool {
				b.Add(Backlog{Entries: uint64(end - s.From), OldestMS: first.TimeMS})
				return false
			})
		}
		if err != nil {
			return b, err
		}
	}
	return b, nil
}

// pager collects a page within the limits of its query.
type pager struct {
	*reader
	Page
	q              *PageQuery
	bytes, scanned int
}

func (p *pager) full() bool {
	return len(p.Items) >= p.q.Limit || p.bytes >= p.q.Bytes || p.scanned >= scannedMax
}

func (in *reader) page(q *PageQuery) (Page, error) {
	p := pager{reader: in, q: q}
	var unread []Range
	for _, want := range q.Ranges {
		if !in.holding.Shows(want.Slot) {
			p.Partial = true
			continue
		}
		end, enabled, err := in.end(want.Slot)
		switch {
		case err != nil:
			return Page{}, err
		case want.From > end: // a former leader that is behind the reader
			p.Partial = true
		case !enabled:
			return Page{}, ErrExpired()
		default:
			if want.To = min(cmp.Or(want.To, end), end); want.From < want.To {
				unread = append(unread, want)
			}
		}
	}
	for i := range unread {
		if p.full() {
			p.More = true
			break
		}
		// Each slot gets an equal share of what is left, so that a hot slot cannot starve the others.
		room := q.Limit - len(p.Items)
		if q.Types != 0 {
			room = scannedMax - p.scanned
		}
		share := max(room/(len(unread)-i), slotShareMin)
		if err := p.addSlot(unread[(q.Turn+uint64(i))%uint64(len(unread))], Offset(share)); err != nil {
			return Page{}, err
		}
	}
	return p.Page, nil
}

// addSlot adds the entries of at most the first `share` offsets of a range.
func (p *pager) addSlot(want Range, share Offset) error {
	upTo := min(want.To, want.From+share)
	var runs []run
	err := scanRuns(p.r, p.group, want.Slot, want.From, false, func(r run) bool {
		runs = append(runs, r)
		return r.End < upTo
	})
	next := want.From
	for i := 0; i < len(runs) && err == nil && !p.full() && runs[i].start() <= next; i++ {
		next, err = p.addRun(want.Slot, &runs[i], next, min(upTo, runs[i].End))
	}
	if err != nil {
		return err
	}
	if next > want.From {
		p.Read = append(p.Read, Range{want.Slot, want.From, next})
		p.More = p.More || next < want.To
		return nil
	}
	state, err := readState(p.r, p.group, want.Slot)
	switch {
	case err != nil:
		return err
	case want.From < state.Floor:
		return ErrExpired()
	case len(runs) > 0:
		return rows.Corrupt(op, "the change index has a gap")
	}
	return nil // the cache knows of entries that are not visible yet
}

// addRun adds the entries of a run with the offsets [from, to), and returns the offset after the last entry that it has handled.
func (p *pager) addRun(s shard.Slot, r *run, from, to Offset) (next Offset, err error) {
	prefix := rows.PrefixOf(p.group, r.Conv)
	first := r.First + chat.Seq(from-r.start())
	added := len(p.Items)
	type packedItem struct {
		index   int
		seedSeq chat.Seq
	}
	var packed []packedItem
	next = from
	err = rows.ScanEntries(p.r, &prefix, first, first+chat.Seq(to-from)-1, false, func(e *rows.Stored) (bool, error) {
		if e.Seq != first+chat.Seq(next-from) {
			return false, nil
		}
		if p.q.Types.Has(e.Type) {
			if e.Packed {
				packed = append(packed, packedItem{len(p.Items), e.SeedSeq()})
			}
			item := Item{Position{s, next}, chat.Entry{Conv: r.Conv, Seq: e.Seq}}
			rows.Fill(&item.Entry, &e.View)
			p.Items = append(p.Items, item)
			p.bytes += e.Size + len(r.Conv) + itemBytes
		}
		p.scanned++
		next++
		return !p.full(), nil
	})
	if err == nil && next < to && !p.full() {
		err = rows.Corrupt(op, "the change index refers to an entry that does not exist")
	}
	var unpacker rows.Unpacker
	for i := 0; i < len(packed) && err == nil; i++ {
		e := &p.Items[packed[i].index].Entry
		e.Salt, err = unpacker.Salt(p.r, &prefix, e.Seq, packed[i].seedSeq)
	}
	if err != nil || len(p.Items) == added {
		return next, err
	}
	return next, p.conceal(&prefix, p.Items[added:])
}

// conceal removes the bodies that the application may not see. The entries themselves remain, so that the stream has no gaps.
//
// Changes of members, settings and keys stay in effect after they have expired from the history. They keep their bodies until the
// conversation is deleted, because a consumer that lags behind a short retention period would otherwise miss the removal of a member.
func (in *reader) conceal(prefix *rows.Prefix, items []Item) error {
	head, ok, err := rows.ReadHead(in.r, prefix)
	if err != nil || !ok || head.Card.Kind != 0 && head.Trimmed == 0 { // usually nothing is deleted or expired, which saves a read
		return err
	}
	row, err := rows.ConvAt(in.r, prefix)
	if err != nil {
		return err
	}
	app := row.Remaining(rows.FullAccess(), head.Newest.Seq)
	for i := range items {
		if e := &items[i].Entry; row.Deleted || rows.IsContent(e) {
			app.Conceal(e)
		}
	}
	return nil
}
