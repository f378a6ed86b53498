package search

import (
	"container/heap"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/content/searchtext"
	"github.com/chatnode/chatnode/shard"
)

// Limits on what one request reads from a Raft group. They keep a request within tens of milliseconds.
const (
	readMessagesMax = 16 << 10
	readBlocksMax   = 16 << 10 // maximum index blocks to read; a block counts once for each word of the query
	readBytes       = 4 << 10  // a long message counts as one more message for each readBytes of text
	openCost        = 16       // cost of a seek, in messages

	publicChannelsMax = 4096 // channels that the user has not joined
)

const partLeast = 8 // size of the first read in a conversation, in entries

// Answer executes an encoded request and appends the encoded response to dst.
func (x *Index) Answer(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	v, ok := r.(reads.FeedView)
	if !ok {
		return dst, fsm.ErrRead()
	}
	if h.Options[0] == threadsOption {
		return answerThreads(dst, v, g, rest)
	}
	if h.Options[0] == timeOption {
		return x.answerTime(dst, v, g, chat.ConvID(h.Key), rest)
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

// Find searches a Raft group. A nil Index behaves like an empty one.
func (x *Index) Find(v reads.FeedView, g shard.GroupID, q Query) (Found, error) {
	if q.Mentions {
		return x.findMentions(v, g, q)
	}
	m, err := compile(q.Terms)
	if err != nil {
		return Found{}, err
	}
	s := searching{matcher: m, query: &q, view: v, group: g, late: x, messages: readMessagesMax, blocks: readBlocksMax, window: windowFirst}
	if len(m.clauses) > 0 { // otherwise the index can rule nothing out
		index, free := x.lookup(g)
		defer free()
		s.index = index
	}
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
		if s.forked != nil {
			heap.Push(&s.open, s.forked)
			s.forked = nil
		}
		if err := s.admit(); err != nil {
			return Found{}, err
		}
	}
	return s.result(), nil
}

// searching is the state of one request to one Raft group. It merges the conversations by time, always continuing in the conversation that
// may have the most recent remaining hit.
type searching struct {
	*matcher
	query *Query
	view  reads.FeedView
	group shard.GroupID
	index *lookup
	late  *Index // caches the spans of late messages

	waiting []*reads.Listed // conversations not started yet, most recent first
	long    bool            // the user has enough conversations to make summaries worthwhile
	partial bool            // some public channels are left out

	open     walks
	forked   *walk // a walk of late messages that the last step has split off
	hits     []chat.Hit
	messages int // remaining budget of messages to read
	blocks   int

	window uint64 // number of index blocks to examine in one step
}

// walk is the search's progress in one conversation.
type walk struct {
	conv  chat.ConvID
	at    reads.Place
	texts *reads.Texts // nil until the first message is read
	later bool         // the conversation has messages newer than the range to search
	below bool         // the entry `next` is known not to be one of them
	part  chat.Seq     // number of entries in the last read

	entered   bool
	low, seen chat.Seq            // the entries in the range (low, seen] are indexed
	high      chat.Seq            // indexed entries after this one are in the tail row, not in a block
	changed   map[uint64]struct{} // blocks for which the index is out of date
	looked    chat.Seq            // the index has been examined down to this entry
	found     []chat.Seq          // candidates from the examined blocks, most recent first
	starts    []int64             // the startMS of the blocks that were examined last, oldest first

	head   chat.Seq // the latest entry that the user may see
	next   chat.Seq // all entries after this one have been searched
	timeMS int64    // upper bound on the timestamps of the entry `next` and all earlier entries

	split   bool          // the conversation has been checked for late messages
	skip    rows.Interval // the entries that belong to the conversation's walk of late messages
	spans   []span        // in that walk: the spans that remain, most recent first; `next` and timeMS describe the first
	startMS int64         // in that walk: the upper bound on timestamps with which this request began
}

func (w *walk) place() Place { return Place{w.timeMS, w.conv, w.next} }

// walks is a heap of the conversations that are being searched. The conversation whose next hit could come first in the results is on top.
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

// begin lists the conversations to search.
func (s *searching) begin() error {
	q := s.query
	if q.Conv != "" {
		w := &walk{conv: q.Conv, at: reads.PlaceOf(q.Conv), next: math.MaxInt64, timeMS: math.MaxInt64}
		if err := s.openTexts(w); err != nil {
			return err
		}
		if !s.Covers(q.Conv, w.texts.Card().Title) {
			return nil
		}
		return s.push(w)
	}
	list, err := reads.ListOf(s.view, uint32(s.group), q.User)
	if err != nil {
		return err
	}
	if q.Public {
		var complete bool
		if list, complete, err = list.WithPublicChannels(s.view, publicChannelsMax); err != nil {
			return err
		}
		s.partial = !complete
	}
	s.waiting, s.long = list.Items(), list.Long()
	return s.admit()
}

// push adds the walks of a conversation to the heap. A late message is older than its entry, so a walk that starts at the latest entry
// passes it in time. That walk looks for late messages only when it has to read one of the conversation's messages.
func (s *searching) push(w *walk) (err error) {
	var late *walk
	if w.later || w.texts != nil {
		late, err = s.lateWalk(w)
	}
	if late != nil {
		heap.Push(&s.open, late)
	}
	if w.next > 0 {
		heap.Push(&s.open, w)
	}
	return err
}

// admit starts searching further conversations. It stops when none of the conversations that are still unsearched can have a more recent
// message than the most recent one left in the conversations already being searched.
func (s *searching) admit() error {
	for ; len(s.waiting) > 0; s.waiting = s.waiting[1:] {
		c := s.waiting[0]
		if c.TimeMS < s.query.AfterMS || len(s.open) > 0 && c.TimeMS < s.open[0].timeMS {
			return nil
		}
		if !c.NewAfter(0) || chat.IsPrivate(c.Conv) || !s.Covers(c.Conv, c.Title()) || s.long && s.index.rulesOut(s.clauses, c) {
			continue
		}
		timeMS := s.newest(c.TimeMS, c.Conv)
		later := timeMS < c.TimeMS || c.Conv == s.query.Behind.Conv
		w := &walk{conv: c.Conv, at: c.At, head: c.Head, next: c.Head, timeMS: timeMS, later: later}
		if s.query.Public && c.Role == chat.NoRole { // check for a ban now, because even a cursor would reveal the channel's activity
			if err := s.begun(w); err != nil {
				return err
			}
			if w.texts == nil {
				continue
			}
		}
		if err := s.push(w); err != nil {
			return err
		}
	}
	return nil
}

// begun starts the search in one of the conversations that [searching.begin] listed.
func (s *searching) begun(w *walk) error {
	err := s.openTexts(w)
	if chat.CodeOf(err) == chat.NotFound { // the conversation is being deleted, or the user is banned from it
		w.next, err = 0, nil
	}
	return err
}

// newest clamps the timestamp of a conversation's latest message to the query's time range and cursor.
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

// openTexts opens a conversation for reading, and finds the most recent message that may be a hit.
func (s *searching) openTexts(w *walk) error {
	texts, err := s.query.openTexts(s.view, s.group, w.conv)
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
	if w.timeMS < head.TimeMS && !w.below {
		first, err := texts.FirstFrom(w.timeMS + 1)
		if err != nil {
			return err
		}
		w.next = min(w.next, first-1)
	}
	return nil
}

// step advances the search of one conversation by some index blocks or some messages. The conversation is opened only when the index finds
// a message that may match, or when the index does not cover the entries.
func (s *searching) step(w *walk) (err error) {
	switch {
	case w.spans != nil:
		return s.stepLate(w)
	case w.later:
		return s.begun(w)
	case !w.entered:
		return s.index.enter(s, w)
	case w.skip.From <= w.next && w.next <= w.skip.To:
		return s.pass(w, w.skip.From-1)
	}
	indexed := w.low < w.next && w.next <= w.seen
	for indexed && len(w.found) > 0 && w.found[0] > w.next {
		w.found = w.found[1:]
	}
	switch {
	case indexed && len(w.found) == 0 && w.looked < w.next:
		return s.pass(w, w.looked)
	case indexed && len(w.found) == 0:
		return s.index.look(s, w)
	case indexed && w.found[0] < w.next && w.timeBound(w.found[0]) != 0 && w.timeBound(w.found[0]) < w.timeMS:
		return s.pass(w, w.found[0]) // other conversations may fill the page before this candidate has to be read
	case !w.split:
		s.forked, err = s.lateWalk(w)
		return err
	case w.texts == nil:
		return s.begun(w)
	}
	// Read only a few messages at first. Perhaps only the most recent one is needed, because the next hits may be in other conversations.
	w.part = min(max(2*w.part, partLeast), blockEntries)
	if indexed {
		if w.next = w.found[0]; w.skip.From <= w.next && w.next <= w.skip.To {
			return s.pass(w, w.skip.From-1)
		}
		return s.read(w, w.run())
	}
	from := w.next - min(w.next, w.part)
	if w.next > w.seen {
		from = max(from, w.seen)
	}
	return s.read(w, from+1)
}

// nearEntries is the largest gap, in entries, between two possibly matching messages that are read from storage in one scan. Reading across
// such a gap is faster than another seek.
const nearEntries = 8

// run returns the sequence number at which the next storage scan ends. The scan starts at the most recent message that may match, and also
// covers older possible matches that are close together.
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

// pass advances the search of a conversation to the entry `to`, past entries that the index has ruled out.
func (s *searching) pass(w *walk, to chat.Seq) (err error) {
	w.next = to
	if to == 0 {
		return nil
	}
	s.messages -= openCost
	timeMS := w.timeBound(to)
	if timeMS == 0 {
		timeMS, err = reads.TimeOf(s.view, uint32(s.group), w.at, to)
	}
	w.timeMS, w.below = min(w.timeMS, timeMS), timeMS <= w.timeMS
	return err
}

// read compares messages with the query, starting at the sequence number w.next and going back to the sequence number `from`.
func (s *searching) read(w *walk, from chat.Seq) error {
	hits := 0
	if w.next > w.skip.To {
		from = max(from, w.skip.To+1)
	}
	s.messages -= int(w.next-from) + 1 + openCost
	last := w.next
	w.next = from - 1
	return w.texts.Descend(rows.Interval{From: from, To: last}, func(m *reads.Text) (bool, error) {
		w.timeMS = min(w.timeMS, m.TimeMS)
		if m.TimeMS < s.AfterMS {
			return false, nil
		}
		hit, ok := s.hit(w, m)
		if !ok {
			return true, nil
		}
		s.hits = append(s.hits, hit)
		if hits++; hits == s.query.Limit {
			w.next = m.Seq - 1
			return false, nil
		}
		return true, nil
	})
}

// hit compares a message with the query, except for its time.
func (s *searching) hit(w *walk, m *reads.Text) (chat.Hit, bool) {
	details := m.Details()
	searchable := searchtext.Of(m.Text, details.Attachments, details.Preview, details.Buttons...)
	s.messages -= len(searchable) / readBytes
	marks, ok := s.Match(m.Sender, searchable, len(details.Attachments) > 0)
	if !ok {
		return chat.Hit{}, false
	}
	card := w.texts.Card()
	text, marks := excerpt(searchtext.Shown(m.Text, searchable, marks), marks)
	return chat.Hit{
		Conv: w.conv, Kind: card.Kind, Title: card.Title, Seq: m.Seq, TimeMS: m.TimeMS, Sender: chat.UserID(m.Sender),
		Text: text, Marks: marks, OriginalTimeMS: m.OriginalTimeMS(),
	}, true
}

// enough reports whether the page of results is final, so that no further step can change it.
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

// result returns the hits whose order is final: those that come before every message that has not been searched yet.
func (s *searching) result() (f Found) {
	slices.SortFunc(s.hits, func(a, b chat.Hit) int { return PlaceOf(&a).Compare(PlaceOf(&b)) })
	f.Hits, f.Partial = s.hits, s.partial
	if len(s.open) > 0 {
		f.Next = s.open[0].place()
		f.Next.Seq++ // the cursor is exclusive, so point it just above the next entry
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
