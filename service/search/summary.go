package search

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

const (
	summariesBytesMax = 64 << 20     // size of a node's summary cache
	summaryEntriesMax = blockEntries // only conversations up to this length get a summary
	summarizeBytesMax = 384 << 10    // bytes of postings that one request may turn into summaries
)

// summary is an in-memory list of the index terms (numeric word codes) in a short conversation. With thousands of conversations, index
// lookups dominate the search time, and summaries rule out nearly all of those conversations without a lookup. A summary covers only the
// entries up to the sequence number `seen`, so it can be outdated but never wrong.
type summary struct {
	seen  chat.Seq
	terms []uint32 // the terms' upper 32 bits, sorted; nil matches every word
}

func (m summary) Bytes() int { return 96 + 4*len(m.terms) }

func (t term) upper() uint32 { return uint32(t >> (termBits - 32)) }

// lacks reports whether the summary of a conversation's words proves that no message satisfies the query clause c.
func (m summary) lacks(c *clause) bool {
	found := 0
	for _, t := range c.terms {
		if i, _ := slices.BinarySearch(m.terms, t.first.upper()); i < len(m.terms) && m.terms[i] <= t.last.upper() {
			found++
		}
	}
	return found < len(c.terms) && (!c.any || found == 0)
}

// rulesOut reports whether it is certain that no message in a conversation matches the query.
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

// summarize builds the in-memory list of a conversation's indexed words from the index rows, if the conversation is fully indexed.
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

// termsOf returns the upper bits of the index terms (numeric word codes) that occur in a conversation. The result `known` is false if the
// conversation's messages are too long to be summarized in this way.
func (l *lookup) termsOf(p reads.Place, st standing) (terms []uint32, known bool, err error) {
	end := l.summarized + summarizeBytesMax
	tail, hasTail, err := readTail(l.view, tailKey(l.group, p, st.high))
	known = !hasTail || len(tail) > 0
	l.summarized += len(tail)
	add := func(row []byte, in scope) {
		u := unpack(row, in)
		for u.next() {
			terms = append(terms, u.term.upper())
		}
	}
	add(tail, tailScope)
	// Scan one partition at a time, because a scan across partitions makes the store sort all of its in-memory rows.
	for part := byte(0); st.high > 0 && part < partCount && known && err == nil; part++ {
		err = l.view.Scan(partKey(l.group, p, part, 0), partKey(l.group, p, part, blockOf(st.high)+1), false, func(k, val []byte) (bool, error) {
			_, row, err := openPart(k, val)
			l.summarized += len(k) + len(row)
			if known = len(row) > 0 && l.summarized < end; known {
				add(row, partScope(part, uint64(rows.LastSeq(k))))
			}
			return known, err
		})
	}
	slices.Sort(terms)
	return slices.Compact(terms), known, err
}
