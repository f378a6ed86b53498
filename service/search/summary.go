package search

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
)

const (
	summariesBytesMax = 64 << 20         // of a node
	summaryEntriesMax = 2 * blockEntries // of a conversation that gets one
	summarizeBytesMax = 384 << 10        // of postings that one request turns into summaries
)

// summary lists the terms of a short conversation. With thousands of conversations, going to the index for each takes
// most of a search, and summaries in memory rule out nearly all. One says nothing about later entries, so it is never
// wrong, only old.
type summary struct {
	seen  chat.Seq
	terms []uint32 // their upper bits, ascending; nil if it may have every word
}

func (m summary) Bytes() int { return 96 + 4*len(m.terms) }

func (t term) upper() uint32 { return uint32(t >> (termBits - 32)) }

// lacks reports whether no message can satisfy a clause.
func (m summary) lacks(c *clause) bool {
	found := 0
	for _, t := range c.terms {
		if i, _ := slices.BinarySearch(m.terms, t.first.upper()); i < len(m.terms) && m.terms[i] <= t.last.upper() {
			found++
		}
	}
	return found < len(c.terms) && (!c.any || found == 0)
}

// rulesOut reports whether a conversation is certain to have no hit.
func (l *lookup) rulesOut(clauses []*clause, c *reads.Listed) bool {
	if l == nil || c.Head > summaryEntriesMax {
		return false
	}
	m, _ := l.index.summaries.Get(c.At)
	if m.seen < c.Head && l.summarized < summarizeBytesMax {
		var err error
		if m, err = l.summarize(c); err != nil {
			l.fail(err)
			l.summarized = summarizeBytesMax
			return false
		}
		l.index.summaries.Put(c.At, m)
	}
	return m.seen >= c.Head && m.terms != nil && slices.ContainsFunc(clauses, m.lacks)
}

// summarize reads all postings of a conversation, if the index has them.
func (l *lookup) summarize(c *reads.Listed) (summary, error) {
	st, err := standingOf(l.view, l.group, c.At)
	if err != nil || st.low > 0 || st.seen < c.Head || st.seen > summaryEntriesMax {
		return summary{}, err
	}
	m := summary{seen: st.seen}
	terms, known, err := l.termsOf(c.At, st)
	if err != nil || !known {
		return m, err
	}
	m.terms = append([]uint32{}, terms...) // not nil, and without spare capacity
	return m, nil
}

// termsOf lists the upper bits of the terms of a conversation. known is false if its texts are too long for that.
func (l *lookup) termsOf(p reads.Place, st standing) (terms []uint32, known bool, err error) {
	end := l.summarized + summarizeBytesMax
	tail, hasTail, err := readTail(l.view, tailKey(l.group, p, st.high))
	known = !hasTail || len(tail) > 0
	l.summarized += len(tail)
	add := func(row []byte, in scope) {
		for u := unpack(row, in); u.next(); {
			terms = append(terms, u.term.upper())
		}
	}
	add(tail, tailScope)
	// Part by part, since a scan across parts has the store sort all rows that it has in memory.
	for part := byte(0); st.high > 0 && part < partCount && known && err == nil; part++ {
		err = l.view.Scan(partKey(l.group, p, part, 0), partKey(l.group, p, part, blockOf(st.high)+1), false, func(k, val []byte) (bool, error) {
			row, err := fsm.VerifyChecksum(k, val)
			l.summarized += len(k) + len(row)
			if known = len(row) > 0 && l.summarized < end; known {
				add(row, partScope(part))
			}
			return known, err
		})
	}
	slices.Sort(terms)
	return slices.Compact(terms), known, err
}
