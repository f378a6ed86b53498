package search

import (
	"container/heap"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// What one request reads at most of a group, to some hundredths of a second.
const (
	readMessagesMax = 16 << 10
	readBlocksMax   = 32 << 10 // of the index, for each word
	readBytes       = 4 << 10  // of a text count as one message more
	openCost        = 16       // messages that going to another place counts as
)

const partLeast = 8 // entries of a conversation that are read first

// Answer reads what an encoded request asks for, and appends the encoded answer to dst.
func (x *Index) Answer(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	v, ok := r.(reads.FeedView)
	if !ok {
		return dst, fsm.ErrRead()
	}
	if h.Options[0] == timeOption {
		return answerTime(dst, v, g, chat.ConvID(h.Key), rest)
	}
	q, err := fsm.Read[Query](rest)
	if err != nil {
		return dst, err
	}
	found, err := x.Find(v, g, q)
	if err != nil {
		return dst, err
	}
	return fsm.Write(dst, found), nil
}

// Find searches a group. A nil index is one that has nothing yet.
func (x *Index) Find(v reads.FeedView, g shard.GroupID, q Query) (Found, error) {
	if q.Mentions {
		return findMentions(v, g, q)
	}
	m, err := q.compile()
	if err != nil {
		return Found{}, err
	}
	index, free := x.lookup(g)
	defer free()
	s := searching{matcher: m, query: &q, view: v, group: g, index: index, messages: readMessagesMax, blocks: readBlocksMax, window: windowFirst}
	if err := s.begin(); err != nil {
		return Found{}, err
	}
	for len(s.open) > 0 && s.messages > 0 && s.blocks > 0 && !s.enough() {
		w := s.open[0]
		if err := s.step(w); err != nil {
			return Found{}, err
		}
		if w.next == 0 || w.timeMS < q.AfterMS {
			heap.Pop(&s.open)
		} else {
			heap.Fix(&s.open, 0)
		}
		s.admit()
	}
	return s.result(), nil
}

// searching is one request to one group. It goes through the conversations at the same time,
// always on in the one whose next message may be the newest of all.
type searching struct {
	*matcher
	query *Query
	view  reads.FeedView
	group shard.GroupID
	index *lookup

	waiting []*reads.Listed // conversations without a walk yet, the newest first
	long    bool            // there are enough to use summaries

	open     walks
	hits     []chat.Hit
	messages int // that may still be read
	blocks   int

	window uint64 // blocks of the index that are looked at at once
}

// walk is how far a conversation has been searched.
type walk struct {
	conv  chat.ConvID
	at    reads.Place
	texts *reads.Texts // nil before the first message is read
	later bool         // it has newer messages than those to search
	part  chat.Seq     // entries that were read at once

	entered   bool
	low, seen chat.Seq            // the entries between are indexed,
	high      chat.Seq            // and those behind this one are in the tail
	changed   map[uint64]struct{} // blocks for which the index is out of date
	looked    chat.Seq            // the index was looked at down to here
	found     []chat.Seq          // and what may be hits there, the newest first

	head   chat.Seq // the newest that the user may see
	next   chat.Seq // all above has been searched
	timeMS int64    // nothing from next on down is newer
}

func (w *walk) place() Place { return Place{w.timeMS, w.conv, w.next} }

// walks are in the order of their next places.
type walks []*walk

func (w walks) Len() int           { return len(w) }
func (w walks) Less(i, j int) bool { return w[i].place().Compare(w[j].place()) < 0 }
func (w walks) Swap(i, j int)      { w[i], w[j] = w[j], w[i] }
func (w *walks) Push(x any)        { *w = append(*w, x.(*walk)) }
func (w *walks) Pop() any {
	n := len(*w) - 1
	last := (*w)[n]
	*w = (*w)[:n]
	return last
}

// begin lists the conversations.
func (s *searching) begin() error {
	q := s.query
	if q.Conv != "" {
		w := &walk{conv: q.Conv, at: reads.PlaceOf(q.Conv), next: math.MaxInt64, timeMS: math.MaxInt64}
		if err := s.openTexts(w); err != nil {
			return err
		}
		if w.next > 0 {
			s.open = append(s.open, w)
		}
		return nil
	}
	list, err := reads.ListOf(s.view, uint32(s.group), q.User)
	if err != nil {
		return err
	}
	s.waiting, s.long = list.Items(), list.Long()
	s.admit()
	return nil
}

// admit begins walks until no waiting conversation can have a newer message than the first walk.
func (s *searching) admit() {
	for ; len(s.waiting) > 0; s.waiting = s.waiting[1:] {
		c := s.waiting[0]
		if c.TimeMS < s.query.AfterMS || len(s.open) > 0 && c.TimeMS < s.open[0].timeMS {
			return
		}
		if !c.NewAfter(0) || chat.IsPrivate(c.Conv) || s.long && s.index.rulesOut(s.clauses, c) {
			continue
		}
		timeMS := s.newest(c.TimeMS, c.Conv)
		later := timeMS < c.TimeMS || c.Conv == s.query.Behind.Conv
		heap.Push(&s.open, &walk{conv: c.Conv, at: c.At, head: c.Head, next: c.Head, timeMS: timeMS, later: later})
	}
}

// begun opens one of the conversations that were listed.
func (s *searching) begun(w *walk) error {
	err := s.openTexts(w)
	if chat.CodeOf(err) == chat.NotFound { // it is being deleted
		w.next, err = 0, nil
	}
	return err
}

// newest cuts the time of a conversation's newest message at what the query asks for.
func (s *searching) newest(timeMS int64, id chat.ConvID) int64 {
	if b := s.query.BeforeMS; b > 0 {
		timeMS = min(timeMS, b-1)
	}
	if p := s.query.Behind; p != (Place{}) {
		timeMS = min(timeMS, p.TimeMS)
		if id < p.Conv {
			timeMS = min(timeMS, p.TimeMS-1)
		}
	}
	return timeMS
}

// openTexts opens a conversation to read in it, and finds the newest message that may be a hit.
func (s *searching) openTexts(w *walk) error {
	texts, err := reads.OpenTexts(s.view, uint32(s.group), w.conv, s.query.User)
	if err != nil {
		return err
	}
	head, err := texts.Head()
	if err != nil {
		return err
	}
	w.texts, w.head, w.later = texts, head.Seq, false
	w.next, w.timeMS = min(w.next, head.Seq), min(w.timeMS, s.newest(head.TimeMS, w.conv))
	if p := s.query.Behind; w.conv == p.Conv {
		w.next = min(w.next, p.Seq-1)
	}
	if w.timeMS < head.TimeMS {
		first, err := texts.FirstFrom(w.timeMS + 1)
		if err != nil {
			return err
		}
		w.next = min(w.next, first-1)
	}
	return nil
}

// step takes a conversation on: through some blocks of the index, or some messages. A conversation is
// opened when the index has something, or does not know.
func (s *searching) step(w *walk) error {
	if w.later {
		return s.begun(w)
	}
	if !w.entered {
		return s.index.enter(s, w)
	}
	indexed := w.low < w.next && w.next <= w.seen
	for indexed && len(w.found) > 0 && w.found[0] > w.next {
		w.found = w.found[1:]
	}
	switch {
	case indexed && len(w.found) == 0 && w.looked < w.next:
		return s.pass(w)
	case indexed && len(w.found) == 0:
		return s.index.look(s, w)
	case w.texts == nil:
		return s.begun(w)
	}
	// Others may have newer messages than all but the first of these, so it begins with few.
	w.part = min(max(2*w.part, partLeast), blockEntries)
	if indexed {
		w.next = w.found[0]
		return s.read(w, w.run())
	}
	from := w.next - min(w.next, w.part)
	if w.next > w.seen {
		from = max(from, w.seen)
	}
	return s.read(w, from+1)
}

// nearEntries are read with what may be hits on both sides of them: it takes less time than to go there again.
const nearEntries = 8

// run gives the last of the messages found that are read at once with the first.
func (w *walk) run() (from chat.Seq) {
	from = w.found[0]
	for _, seq := range w.found[1:] {
		if from-seq > nearEntries || w.next-seq >= w.part {
			break
		}
		from = seq
	}
	return from
}

// pass goes on behind the blocks that were looked at.
func (s *searching) pass(w *walk) error {
	if w.next = w.looked; w.next == 0 {
		return nil
	}
	s.messages -= openCost
	timeMS, err := reads.TimeOf(s.view, uint32(s.group), w.at, w.next)
	w.timeMS = min(w.timeMS, timeMS)
	return err
}

// read compares the messages from w.next down to an entry.
func (s *searching) read(w *walk, from chat.Seq) error {
	hits := 0
	s.messages -= int(w.next-from) + 1 + openCost
	last := w.next
	w.next = from - 1
	return w.texts.Descend(rows.Interval{From: from, To: last}, func(m *reads.Text) (bool, error) {
		w.timeMS = min(w.timeMS, m.TimeMS)
		s.messages -= len(m.Text) / readBytes
		if m.TimeMS < s.AfterMS {
			return false, nil
		}
		marks, ok := s.match(m.Sender, m.Text)
		if !ok {
			return true, nil
		}
		card := w.texts.Card()
		text, marks := excerpt(m.Text, marks)
		s.hits = append(s.hits, chat.Hit{
			Conv: w.conv, Kind: card.Kind, Title: card.Title, Seq: m.Seq, TimeMS: m.TimeMS, Sender: chat.UserID(m.Sender),
			Text: text, Marks: marks,
		})
		if hits++; hits == s.query.Limit {
			w.next = m.Seq - 1
			return false, nil
		}
		return true, nil
	})
}

// enough reports whether no further step can change the page.
func (s *searching) enough() bool {
	if len(s.hits) < s.query.Limit {
		return false
	}
	next := s.open[0].place()
	n := 0
	for i := range s.hits {
		if PlaceOf(&s.hits[i]).Compare(next) < 0 {
			n++
		}
	}
	return n >= s.query.Limit
}

// result is what is certain: the hits before the place from which on there may be others.
func (s *searching) result() (f Found) {
	slices.SortFunc(s.hits, func(a, b chat.Hit) int { return PlaceOf(&a).Compare(PlaceOf(&b)) })
	f.Hits = s.hits
	if len(s.open) > 0 {
		f.Next = s.open[0].place()
		f.Next.Seq++ // the place above: who goes on behind it begins with this one
		n, there := slices.BinarySearchFunc(f.Hits, f.Next, func(h chat.Hit, p Place) int { return PlaceOf(&h).Compare(p) })
		if there {
			n++
		}
		f.Hits = f.Hits[:n]
	}
	if n := s.query.Limit; len(f.Hits) > n || len(f.Hits) == n && n > 0 && len(s.open) > 0 {
		f.Hits = f.Hits[:n]
		f.Next = PlaceOf(&f.Hits[n-1])
	}
	return f
}
