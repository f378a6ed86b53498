package reads

import (
	"container/heap"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

const (
	followedMax = 50_000 // the index rows that one [threadOrder] reads
	threadsStep = 16     // the index rows, and the entries, that one step of a [threadSearch] reads
)

// threadCandidate is a position that a thread may have. Only its messages show whether it is visible and unread, and those are read only
// for one page. A thread with a [rows.Behind] row is therefore a candidate twice.
type threadCandidate struct {
	ThreadPlace
	of      *Listed
	replies uint64

	// If search is set, the candidate stands for the threads that it has yet to find, none of which has a reply after TimeMS. Conv is
	// then empty, so that it precedes the known threads of the same time.
	search *threadSearch
}

// threadQueue is a heap with the first position at its top.
type threadQueue []*threadCandidate

func (q threadQueue) Len() int           { return len(q) }
func (q threadQueue) Less(i, j int) bool { return q[i].Compare(q[j].ThreadPlace) < 0 }
func (q threadQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *threadQueue) Push(c any)        { *q = append(*q, c.(*threadCandidate)) }

func (q *threadQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

// threadOrder yields the candidates for either the unread or the read part of a user's list, latest reply first. It searches a
// conversation only once, and as far as, that conversation may have the next thread.
type threadOrder struct {
	r      fsm.Reader
	group  uint32
	user   chat.UserID
	unread bool
	after  ThreadPlace // zero, or a position in the same part

	convs []*Listed // those that have not been searched, as from [List.Items]
	queue threadQueue
	room  int // what is left of followedMax
}

// next returns the next candidate, or nil at the end.
func (o *threadOrder) next() (_ *threadCandidate, err error) {
	for err == nil {
		convIsNext := len(o.convs) > 0 && (len(o.queue) == 0 || o.convs[0].TimeMS >= o.queue[0].TimeMS)
		switch {
		case convIsNext:
			c := o.convs[0]
			o.convs = o.convs[1:]
			if c.listsThreads() && (c.behind || !o.unread) {
				err = o.step(&threadSearch{of: c, prefix: rows.PrefixAt(o.group, c.At[:]), unwalked: c.Head})
			}
		case len(o.queue) == 0:
			return nil, nil
		default:
			c := heap.Pop(&o.queue).(*threadCandidate)
			if c.search == nil {
				return c, nil
			}
			err = o.step(c.search)
		}
	}
	return nil, err
}

// threadSearch finds the user's threads in one conversation. No row orders them by time, so it advances in two ways at the same pace. The
// user's index rows are in no useful order, and help only once all are read. The entries lead to the threads in the right order, but may
// concern other things. The cost is therefore bounded both by the user's threads and by the entries of the period that a page covers.
type threadSearch struct {
	of       *Listed
	prefix   *rows.Prefix
	indexed  []chat.Seq        // the threads of the index rows so far, descending
	unwalked chat.Seq          // the latest entry that has not been examined
	seen     map[chat.Seq]bool // the messages whose thread the entries have led to; nil before the first entry
}

// key returns the key of the index row that makes a thread a candidate.
func (o *threadOrder) key(s *threadSearch, thread chat.Seq) []byte {
	if o.unread {
		return rows.BehindKey(s.prefix, thread, o.user)
	}
	return rows.FollowedKey(s.prefix, thread, o.user)
}

// step advances a search. It queues the threads that it finds, and the search itself unless that is complete.
func (o *threadOrder) step(s *threadSearch) error {
	if o.room <= 0 {
		return nil
	}
	below, known := rows.End, len(s.indexed)
	if known > 0 {
		below = s.indexed[known-1]
	}
	err := o.r.Scan(o.key(s, 0), o.key(s, below), true, func(key, _ []byte) (bool, error) {
		s.indexed = append(s.indexed, rows.LastSeq(key))
		return len(s.indexed) < known+threadsStep, nil
	})
	if err != nil {
		return err
	}
	o.room -= len(s.indexed) - known
	if len(s.indexed) == known+threadsStep && o.room > 0 {
		return o.walk(s)
	}
	for _, thread := range s.indexed {
		if s.seen[thread] {
			continue
		}
		note, err := rows.ReadNote(o.r, s.prefix, thread)
		if err != nil {
			return err
		}
		o.add(s, thread, &note)
	}
	return nil
}

// walk examines the next entries of a search.
func (o *threadOrder) walk(s *threadSearch) (err error) {
	if s.seen == nil {
		s.seen = make(map[chat.Seq]bool)
		if o.after.Conv != "" && o.after.TimeMS < s.of.TimeMS {
			newer, err := firstFrom(o.r, s.prefix, s.of.Head, o.after.TimeMS+1)
			if err != nil || newer == 1 {
				return err
			}
			s.unwalked = newer - 1
		}
	}
	var targets []chat.Seq
	rest := threadCandidate{ThreadPlace: ThreadPlace{Unread: o.unread}, search: s}
	first := s.unwalked - min(s.unwalked, threadsStep) + 1
	err = rows.ScanEntries(o.r, s.prefix, first, s.unwalked, true, func(e *rows.Stored) (bool, error) {
		rest.TimeMS = e.TimeMS
		if e.Type == chat.Message && e.Target != 0 {
			targets = append(targets, e.Target)
		}
		return true, nil
	})
	for i := 0; i < len(targets) && err == nil; i++ {
		err = o.addThreadOf(s, targets[i])
	}
	if s.unwalked = first - 1; s.unwalked > 0 {
		heap.Push(&o.queue, &rest)
	}
	return err
}

// addThreadOf queues the thread of a message that has a reply, if the user has an index row for it.
func (o *threadOrder) addThreadOf(s *threadSearch, seq chat.Seq) error {
	if s.seen[seq] {
		return nil
	}
	s.seen[seq] = true
	note, err := rows.ReadNote(o.r, s.prefix, seq)
	if err != nil {
		return err
	}
	if note.Thread != 0 {
		return o.addThreadOf(s, note.Thread)
	}
	_, indexed, err := o.r.Get(o.key(s, seq))
	if indexed {
		o.add(s, seq, &note)
	}
	return err
}

func (o *threadOrder) add(s *threadSearch, thread chat.Seq, note *rows.Note) {
	place := ThreadPlace{o.unread, note.RepliedMS, s.of.Conv, thread}
	if note.Replies > 0 && (o.after.Conv == "" || place.Compare(o.after) > 0) {
		heap.Push(&o.queue, &threadCandidate{ThreadPlace: place, of: s.of, replies: note.Replies})
	}
}
