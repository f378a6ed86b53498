package search

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// lookup is the index of a group at one moment. A nil one has nothing.
type lookup struct {
	index  *Index
	group  shard.GroupID
	view   *store.View
	blocks []blockPlaces // of the window under way
	at     places        // of a term in one of them; clear between

	tail    []byte // of the last of them
	hasTail bool

	summarized int // bytes of postings
}

// blockPlaces is what the index says of a block.
type blockPlaces struct {
	may   [blockEntries / 64]uint64 // the messages that may be hits
	terms int                       // of a phrase that were found
	places
}

var everyMessage = [blockEntries / 64]uint64{math.MaxUint64, math.MaxUint64, math.MaxUint64, math.MaxUint64}

// lookup gives the index of a group, and what frees it.
func (x *Index) lookup(g shard.GroupID) (*lookup, func()) {
	if x == nil || !x.mu.TryRLock() { // it is being made anew
		return nil, func() {}
	}
	if x.state != nil {
		if s, err := x.state.Group(g); err == nil && current(s) {
			if v, err := s.View(); err == nil {
				return &lookup{index: x, group: g, view: v}, func() {
					_ = v.Close() // it holds nothing that could be lost
					x.mu.RUnlock()
				}
			}
		}
	}
	x.mu.RUnlock()
	return nil, func() {}
}

// enter says which entries of a conversation are indexed, and in which blocks something was
// changed since. Where that is much to look at, none are.
func (l *lookup) enter(s *searching, w *walk) error {
	w.entered = true
	if l == nil {
		return nil
	}
	st, err := standingOf(l.view, l.group, w.at)
	if err != nil {
		l.fail(err)
		return nil
	}
	if st.seen == 0 || w.head > st.seen+readMessagesMax {
		return nil
	}
	w.low, w.high, w.seen, w.looked = st.low, st.high, st.seen, st.seen
	if w.head <= st.seen {
		return nil
	}
	w.changed = make(map[uint64]struct{})
	return reads.ScanChanged(s.view, uint32(l.group), w.at, rows.Interval{From: st.seen + 1, To: w.head}, func(seq chat.Seq) {
		w.changed[blockOf(seq)] = struct{}{}
	})
}

// Blocks that are looked at in one step. The first steps are small, since the newest may do, and
// they grow while nothing is found.
const (
	windowFirst = 2
	windowMax   = 128
)

// look finds the messages from w.next on down that may be hits, in some blocks.
func (l *lookup) look(s *searching, w *walk) error {
	last := blockOf(w.next)
	first := max(last+1, s.window) - s.window
	first = max(first, uint64(w.low/blockEntries))
	if w.looked < w.seen { // each conversation is looked at, or there would be no end with very many
		s.blocks -= int(last-first+1) * s.terms
	}
	w.looked = chat.Seq(first * blockEntries)
	err := l.readTail(w, last)
	if err == nil {
		err = l.find(s, w.at, first, last)
	}
	if err != nil {
		l.fail(err)
		w.low, w.seen = 0, 0 // all is read
		return nil
	}
	for block := last + 1; block > first; block-- {
		b := &l.blocks[block-1-first]
		if _, again := w.changed[block-1]; again {
			b.may = everyMessage
		}
		if b.may == [len(b.may)]uint64{} {
			continue
		}
		for i := chat.Seq(blockEntries); i > 0; i-- {
			if seq := chat.Seq(block-1)*blockEntries + i; b.may[(i-1)/64]>>((i-1)%64)&1 != 0 && seq <= w.next {
				w.found = append(w.found, seq)
			}
		}
	}
	if len(w.found) == 0 {
		s.window = min(4*s.window, windowMax)
	} else {
		s.window = max(s.window/2, windowFirst)
	}
	return nil
}

// readTail reads the tail of a conversation if it belongs to the last of the blocks to look at.
func (l *lookup) readTail(w *walk, last uint64) (err error) {
	l.hasTail = false
	if w.high < w.seen && blockOf(w.high+1) == last {
		l.tail, l.hasTail, err = readTail(l.view, tailKey(l.group, w.at, w.high))
		l.tail = slices.Clone(l.tail) // a view reads one row at a time
	}
	return err
}

// find fills l.blocks with the messages that may have all parts of the query. What narrowed down
// most is looked for first.
func (l *lookup) find(s *searching, p reads.Place, first, last uint64) error {
	n := int(last - first + 1)
	l.blocks = slices.Grow(l.blocks[:0], n)[:n]
	for i := range l.blocks {
		l.blocks[i].may = everyMessage
	}
	slices.SortStableFunc(s.clauses, func(a, b *clause) int { return cmp.Compare(a.found, b.found) })
	for _, c := range s.clauses {
		for i := range l.blocks {
			l.blocks[i].terms = 0
		}
		slices.SortStableFunc(c.terms, func(a, b placed) int { return cmp.Compare(a.found, b.found) })
		for i := range c.terms {
			if err := l.findTerm(p, first, last, c, i); err != nil {
				return err
			}
		}
		if !l.narrow(c) {
			return nil
		}
	}
	return nil
}

// findTerm reads where the blocks have term i of a clause.
func (l *lookup) findTerm(p reads.Place, first, last uint64, c *clause, i int) error {
	t := c.terms[i].termRange
	part, tail := t.first.part(), l.hasTail
	err := l.view.Scan(partKey(l.group, p, part, first), partKey(l.group, p, part, last+1), false, func(k, val []byte) (bool, error) {
		block := binary.BigEndian.Uint64(k[len(k)-8:])
		b := &l.blocks[block-first]
		if !b.wants(c, i) {
			return true, nil
		}
		row, err := fsm.VerifyChecksum(k, val)
		if err != nil {
			return false, err
		}
		has := l.at.read(row, partScope(part), t)
		if block == last && tail {
			has = l.at.read(l.tail, tailScope, t) || has
			tail = false
		}
		if has {
			b.join(&l.at, c, i)
		}
		return true, nil
	})
	if b := &l.blocks[last-first]; tail && b.wants(c, i) && l.at.read(l.tail, tailScope, t) {
		b.join(&l.at, c, i)
	}
	return err
}

// wants reports whether term i of a clause can change anything.
func (b *blockPlaces) wants(c *clause, i int) bool {
	return b.may != [len(b.may)]uint64{} && (c.any || b.terms == i)
}

// join adds where a block has term i of a clause, and clears at.
func (b *blockPlaces) join(at *places, c *clause, i int) {
	if b.terms == 0 {
		for k := range b.places {
			b.places[k] = ^uint32(0)
		}
		if c.any {
			clear(b.places[:])
		}
	}
	if c.any {
		b.add(at)
	} else {
		b.follow(at, c.terms[i].place)
	}
	c.terms[i].found++
	b.terms++
	clear(at[:])
}

// narrow drops the messages that a clause rules out, and reports whether any are left.
func (l *lookup) narrow(c *clause) (left bool) {
	for i := range l.blocks {
		b := &l.blocks[i]
		var has [len(b.may)]uint64
		if b.terms == len(c.terms) || c.any && b.terms > 0 {
			for k, at := range &b.places {
				if at != 0 {
					has[k/64] |= 1 << (k % 64)
					c.found++
				}
			}
		}
		for k := range b.may {
			b.may[k] &= has[k]
			left = left || b.may[k] != 0
		}
	}
	return left
}

func (l *lookup) fail(err error) {
	l.index.Logger.Warn("cannot read the search index; scanning messages for this search instead", "err", err)
	l.index.judge(err)
}
