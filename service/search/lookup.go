package search

import (
	"cmp"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// lookup is a snapshot of a Raft group's index. A nil lookup behaves like an empty index.
type lookup struct {
	index  *Index
	group  shard.GroupID
	view   *store.View
	blocks []blockPlaces // results for the current window of blocks
	at     places        // scratch space for one term's positions in one block; cleared after each use

	tail    []byte // the tail row that belongs to the last block of the window
	hasTail bool

	summarized int // bytes of postings read for summaries so far
}

// blockPlaces is the result of an index lookup for one block.
type blockPlaces struct {
	may     [blockEntries / 64]uint64 // bitmap of the candidate messages
	terms   int                       // number of the current clause's terms found so far
	startMS int64                     // the time of the block's first message; 0 if none of its rows was read
	matches []match                   // the messages that have those terms
}

// match is a message of a block, with a bitmap of the word positions (modulo 32) at which the current clause may begin.
type match struct {
	entry uint16
	at    uint32
}

var everyMessage = [blockEntries / 64]uint64(slices.Repeat([]uint64{math.MaxUint64}, blockEntries/64))

// lookup returns a snapshot of a Raft group's index, and a function that releases it.
func (x *Index) lookup(g shard.GroupID) (*lookup, func()) {
	if x == nil || !x.mu.TryRLock() { // the index is missing or being rebuilt
		return nil, func() {}
	}
	if x.state != nil {
		if s, err := x.state.Group(g); err == nil && current(s) {
			if v, err := s.View(); err == nil {
				return &lookup{index: x, group: g, view: v}, func() {
					_ = v.Close() // closing a read-only view cannot lose data
					x.mu.RUnlock()
				}
			}
		}
	}
	x.mu.RUnlock()
	return nil, func() {}
}

// enter prepares the index lookup for one conversation. It determines which entries are indexed, and which index blocks cover messages that
// have changed since. If the index lags too far behind, the index is not used for the conversation.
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

// Number of blocks examined in one step. The window starts small, because the most recent blocks may be enough, and grows while
// nothing is found. In each conversation it is also limited to a multiple of the blocks already examined there, because other
// conversations may fill the page with more recent hits.
const (
	windowFirst  = 2
	windowCheap  = 8 // reading this many rows costs less than another seek
	windowMax    = segmentBlocks
	windowGrowth = 4
)

// look uses the index to find the messages that may match the query. It examines the next few index blocks, going back from the sequence
// number w.next.
func (l *lookup) look(s *searching, w *walk) error {
	last := blockOf(w.next)
	window := min(s.window, max(windowCheap, windowGrowth*(blockOf(w.seen)-last)))
	first := max(last+1, window) - window
	first = max(first, uint64(w.low/blockEntries), last-last%segmentBlocks)
	if w.looked < w.seen { // the first window is not charged to the budget, or a search of many conversations could not advance
		s.blocks -= int(last-first+1) * s.terms
	}
	w.looked = chat.Seq(first * blockEntries)
	err := l.readTail(w, last)
	if err == nil {
		err = l.find(s, w.at, first, last)
	}
	if err != nil {
		l.fail(err)
		w.low, w.seen = 0, 0 // fall back to reading all messages
		return nil
	}
	w.starts = slices.Grow(w.starts[:0], len(l.blocks))
	for i := range l.blocks {
		w.starts = append(w.starts, l.blocks[i].startMS)
	}
	for block := last + 1; block > first; block-- {
		b := &l.blocks[block-1-first]
		if _, again := w.changed[block-1]; again {
			b.may = everyMessage
		}
		for k, word := range slices.Backward(b.may[:]) {
			for ; word != 0; word &^= 1 << (bits.Len64(word) - 1) {
				if seq := chat.Seq(block-1)*blockEntries + chat.Seq(64*k+bits.Len64(word)); seq <= w.next {
					w.found = append(w.found, seq)
				}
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

// timeBound returns a time that is not before that of an entry, taken from the next block of the last window. It returns 0 if that block's
// time is unknown. The entry must not be before w.looked.
func (w *walk) timeBound(seq chat.Seq) int64 {
	if i := int((seq - w.looked + blockEntries - 1) / blockEntries); i < len(w.starts) {
		return w.starts[i]
	}
	return 0
}

// readTail loads the index row for a conversation's most recent entries (the tail row), if that row belongs to block `last`, the newest
// block being examined.
func (l *lookup) readTail(w *walk, last uint64) (err error) {
	l.hasTail = false
	if w.high < w.seen && blockOf(w.high+1) == last {
		l.tail, l.hasTail, err = readTail(l.view, tailKey(l.group, w.at, w.high))
		l.tail = slices.Clone(l.tail) // a view's row is valid only until the next read
	}
	return err
}

// find fills l.blocks with the messages that, according to the index, may match every part (clause) of the query. It evaluates the most
// selective clauses and words first.
func (l *lookup) find(s *searching, p reads.Place, first, last uint64) error {
	n := int(last - first + 1)
	l.blocks = slices.Grow(l.blocks[:0], n)[:n]
	for i := range l.blocks {
		l.blocks[i].may, l.blocks[i].startMS = everyMessage, 0
	}
	slices.SortStableFunc(s.clauses, func(a, b *clause) int { return cmp.Compare(a.found, b.found) })
	for _, c := range s.clauses {
		for i := range l.blocks {
			l.blocks[i].terms, l.blocks[i].matches = 0, l.blocks[i].matches[:0]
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

// findTerm reads the positions of a clause's term i in the blocks from `first` to `last`, which are in one segment.
func (l *lookup) findTerm(p reads.Place, first, last uint64, c *clause, i int) error {
	t := c.terms[i].termRange
	part, tail := t.first.part(), l.hasTail
	err := l.view.Scan(partKey(l.group, p, part, first), append(partKey(l.group, p, part, last), 0), false, func(k, val []byte) (bool, error) {
		block := binary.BigEndian.Uint64(k[len(k)-8:])
		b := &l.blocks[block-first]
		if !b.wants(c, i) {
			return true, nil
		}
		startMS, row, err := openPart(k, val)
		if err != nil {
			return false, err
		}
		b.startMS = startMS
		l.at.read(row, partScope(part, block), t)
		if block == last && tail {
			l.at.read(l.tail, tailScope, t)
			tail = false
		}
		b.join(&l.at, c, i)
		return true, nil
	})
	if b := &l.blocks[last-first]; tail && b.wants(c, i) {
		l.at.read(l.tail, tailScope, t)
		b.join(&l.at, c, i)
	}
	return err
}

// wants reports whether looking up term i of the query clause c can still change which messages of this index block may match.
func (b *blockPlaces) wants(c *clause, i int) bool {
	return b.may != [len(b.may)]uint64{} && (c.any || b.terms == i)
}

// join merges the word positions found for term i of the query clause c into this index block's result. It then clears the buffer `at`,
// which held those positions.
func (b *blockPlaces) join(at *places, c *clause, i int) {
	if len(at.entries) == 0 {
		return
	}
	starts := func(entry uint16) uint32 { return bits.RotateLeft32(at.of[entry], -c.terms[i].place) }
	if c.any || b.terms == 0 {
		for _, entry := range at.entries {
			b.matches = append(b.matches, match{entry, starts(entry)})
		}
	} else {
		for k := range b.matches {
			b.matches[k].at &= starts(b.matches[k].entry)
		}
	}
	c.terms[i].found++
	b.terms++
	at.clear()
}

// narrow drops the possibly matching messages that do not satisfy the query clause c, and reports whether any messages remain.
func (l *lookup) narrow(c *clause) (left bool) {
	for i := range l.blocks {
		b := &l.blocks[i]
		var has [len(b.may)]uint64
		if b.terms == len(c.terms) || c.any && b.terms > 0 {
			for _, m := range b.matches {
				if m.at != 0 {
					has[m.entry/64] |= 1 << (m.entry % 64)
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
