package search

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// A later import can append a message after newer entries. Such a late message has the time of the preceding entry, but clients show the
// time at which it was written, and so searches use that. These times are not in the order of the entries. The part of a conversation that
// has late messages is therefore divided into spans, which a second walk visits in the order of their times.

const lateBytesMax = 8 << 20 // size of a node's cache of spans

// span describes the messages of one index block, as far as they are in the range of later imports.
type span struct {
	rows.Interval
	oldestMS, newestMS int64
	late               bool // it has a late message
}

// lateRange has the spans of a conversation up to the entry `seen`. Deletions only make the bounds of a span less tight, so it stays valid.
type lateRange struct {
	seen  chat.Seq
	spans []span
}

func (l lateRange) Bytes() int { return 96 + 40*cap(l.spans) }

// lateSpans returns the spans from the first to the last late message of a conversation, in the order of the entries. The caller must not
// modify them. It reads the entries of later imports unless they are cached.
func (x *Index) lateSpans(r fsm.Reader, g shard.GroupID, p reads.Place) ([]span, error) {
	prefix := rows.PrefixAt(uint32(g), p[:])
	row, err := rows.ReadImport(r, prefix)
	if err != nil || row.Extended == 0 {
		return nil, err
	}
	var l lateRange
	if x != nil {
		l, _ = x.late.Get(p)
	}
	if from := max(l.seen+1, row.Extended); from <= row.Head {
		l = lateRange{row.Head, slices.Clone(l.spans)}
		if err := rows.ScanEntries(r, prefix, from, row.Head, false, l.add); err != nil {
			return nil, err
		}
		if x != nil {
			x.late.Put(p, l)
		}
	}
	for len(l.spans) > 0 && !l.spans[len(l.spans)-1].late {
		l.spans = l.spans[:len(l.spans)-1]
	}
	return l.spans, nil
}

func (l *lateRange) add(e *rows.Stored) (bool, error) {
	if e.Type != chat.Message || e.Erased() {
		return true, nil
	}
	ms := writtenMS(e)
	late := ms != e.TimeMS
	switch n := len(l.spans); {
	case n > 0 && blockOf(l.spans[n-1].To) == blockOf(e.Seq):
		s := &l.spans[n-1]
		s.To, s.oldestMS, s.newestMS, s.late = e.Seq, min(s.oldestMS, ms), max(s.newestMS, ms), s.late || late
	case n > 0 || late:
		l.spans = append(l.spans, span{rows.Interval{From: e.Seq, To: e.Seq}, ms, ms, late})
	}
	return true, nil
}

func writtenMS(e *rows.Stored) int64 {
	if !e.Imported() {
		return e.TimeMS
	}
	return (&chat.Entry{Type: e.Type, Device: chat.ImportDevice, TimeMS: e.TimeMS, Body: chat.Body{Title: string(e.Title)}}).WrittenMS()
}

// lateWalk takes the spans of a conversation from its ordinary walk w, which has not read any message. It returns nil if none can have a hit.
func (s *searching) lateWalk(w *walk) (*walk, error) {
	w.split = true
	spans, err := s.late.lateSpans(s.view, s.group, w.at)
	if err != nil || len(spans) == 0 {
		return nil, err
	}
	w.skip = rows.Interval{From: spans[0].From, To: spans[len(spans)-1].To}
	late := &walk{conv: w.conv, at: w.at, head: w.head, startMS: w.timeMS}
	for _, sp := range spans {
		sp.newestMS, sp.To = min(sp.newestMS, w.timeMS), min(sp.To, w.head)
		if sp.From <= sp.To && sp.oldestMS <= sp.newestMS && s.remains(Place{sp.oldestMS, w.conv, sp.From}) {
			late.spans = append(late.spans, sp)
		}
	}
	if len(late.spans) == 0 {
		return nil, nil
	}
	slices.SortFunc(late.spans, func(a, b span) int { return cmp.Or(cmp.Compare(b.newestMS, a.newestMS), cmp.Compare(b.To, a.To)) })
	late.next, late.timeMS = late.spans[0].To, late.spans[0].newestMS
	return late, nil
}

// remains reports whether a position is neither too recent for the query, nor on an earlier page.
func (s *searching) remains(p Place) bool {
	q := s.query
	return (q.BeforeMS == 0 || p.TimeMS < q.BeforeMS) && (q.Behind == Place{} || q.Behind.Compare(p) < 0)
}

// stepLate searches the next span of a walk from [searching.lateWalk].
func (s *searching) stepLate(w *walk) error {
	if !w.entered {
		return s.index.enter(s, w)
	}
	sp := w.spans[0]
	w.spans, w.next = w.spans[1:], 0
	if len(w.spans) > 0 {
		w.next, w.timeMS = w.spans[0].To, w.spans[0].newestMS
	}
	in := s.index.candidates(s, w, sp.Interval)
	// The next page reads the spans that contain its cursor again. If they could exhaust the budget, the search would never advance.
	charged := sp.newestMS < w.startMS
	if charged {
		s.blocks -= openCost * s.terms
	}
	if in.From == 0 {
		return nil
	}
	if w.texts == nil {
		texts, err := s.query.openTexts(s.view, s.group, w.conv)
		if chat.CodeOf(err) == chat.NotFound { // the conversation is being deleted
			w.next = 0
			return nil
		} else if err != nil {
			return err
		}
		w.texts = texts
	}
	budget := s.messages
	s.messages -= int(in.To-in.From) + 1 + openCost
	err := w.texts.Descend(in, func(m *reads.Text) (bool, error) {
		if hit, ok := s.hit(w, m); ok {
			if hit.TimeMS = cmp.Or(hit.OriginalTimeMS, hit.TimeMS); hit.TimeMS >= s.AfterMS && s.remains(PlaceOf(&hit)) {
				s.hits = append(s.hits, hit)
			}
		}
		return true, nil
	})
	if !charged {
		s.messages = budget
	}
	return err
}

// candidates narrows a range within one block to the messages that may match. It returns the zero value if there are none.
func (l *lookup) candidates(s *searching, w *walk, in rows.Interval) (found rows.Interval) {
	block := blockOf(in.From)
	if _, changed := w.changed[block]; changed || in.From <= w.low || in.To > w.seen {
		return in
	}
	err := l.readTail(w, block)
	if err == nil {
		err = l.find(s, w.at, block, block)
	}
	if err != nil {
		l.fail(err)
		w.low, w.seen = 0, 0 // fall back to reading all messages
		return in
	}
	for seq := in.From; seq <= in.To; seq++ {
		if i := (seq - 1) % blockEntries; l.blocks[0].may[i/64]>>(i%64)&1 != 0 {
			found = rows.Interval{From: cmp.Or(found.From, seq), To: seq}
		}
	}
	return found
}

// firstFrom returns the entry that was written first at or after a time, or the latest sequence number plus one if there is none.
func (x *Index) firstFrom(r fsm.Reader, g shard.GroupID, q *TimeQuery) (chat.Seq, error) {
	texts, err := reads.OpenTexts(r, uint32(g), q.Conv, q.User)
	if err != nil {
		return 0, err
	}
	first, err := texts.FirstFrom(q.TimeMS)
	if err != nil || q.TimeMS == 0 { // 0 is not a date, but the start of the history
		return first, err
	}
	at := reads.PlaceOf(q.Conv)
	spans, err := x.lateSpans(r, g, at)
	if err != nil || len(spans) == 0 || first > spans[len(spans)-1].To {
		return first, err
	}
	firstMS, err := reads.TimeOf(r, uint32(g), at, first)
	for _, sp := range spans {
		if err != nil || sp.newestMS < q.TimeMS || max(sp.oldestMS, q.TimeMS) >= firstMS {
			continue
		}
		err = texts.Descend(sp.Interval, func(m *reads.Text) (bool, error) {
			if ms := cmp.Or(m.OriginalTimeMS(), m.TimeMS); ms >= q.TimeMS && (ms < firstMS || ms == firstMS && m.Seq < first) {
				first, firstMS = m.Seq, ms
			}
			return true, nil
		})
	}
	return first, err
}
