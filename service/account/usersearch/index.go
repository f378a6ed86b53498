package usersearch

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/content/textindex"
)

// index is a trigram index of one Raft group's users. Its posting lists are in result order, so a search can stop as soon as it
// has enough matches.
type index struct {
	entries *textindex.Table[fsm.UserKey, entry]
	names   map[NameHash]Namesakes // nil in the administrators' index
}

func newIndex() *index {
	return &index{entries: textindex.NewTable[fsm.UserKey](compareEntries, func(e *entry) string { return e.text })}
}

func compareEntries(a, b *entry) int {
	if c := cmp.Compare(a.order, b.order); c != 0 {
		return c
	}
	return cmp.Compare(a.User, b.User)
}

// put replaces the entry of a user, or removes it if e is nil.
func (x *index) put(key fsm.UserKey, e *entry) {
	x.countName(x.entries.Get(key), -1)
	x.countName(e, 1)
	x.entries.Put(key, e)
}

func (x *index) find(q *Query) []Person {
	s := finder{index: x, q: q}
	for _, p := range patternsOf(q.Text) {
		s.add(&p, true)
		if !q.Within && q.Reach == Everyone {
			s.add(&p, false)
		}
	}
	return s.found
}

// denseShare decides how the users who share a conversation with the caller are searched. If they are at least one in this many candidates,
// a search in result order soon has enough of them. Otherwise it is faster to examine and sort them all.
const denseShare = 16

// finder holds the state of one search.
type finder struct {
	*index
	q     *Query
	found []Person
}

// add appends the users who best match a pattern to the results, up to the query's limit. If `shared` is true, it considers only users who
// share a conversation with the caller. Otherwise it considers only the other users.
func (s *finder) add(p *pattern, shared bool) {
	room := s.q.Limit - len(s.found)
	if room == 0 || shared && len(s.q.Circle) == 0 {
		return
	}
	var more []*entry
	matches := func(e *entry) bool { return p.matches(e) && s.shows(e, shared) }
	if shared && len(s.q.Circle)*denseShare < s.entries.Candidates(p.needles) {
		for _, key := range s.q.Circle {
			if e := s.entries.Get(key); e != nil && matches(e) {
				more = append(more, e)
			}
		}
		slices.SortFunc(more, compareEntries)
	} else {
		more = s.entries.Find(textindex.Search[entry]{Needles: p.needles, Matches: matches, Limit: room})
	}
	for _, e := range more[:min(len(more), room)] {
		person := e.Person
		person.rank, person.Shared = p.rank, shared
		s.found = append(s.found, person)
	}
}

// shows reports whether a user may appear in the caller's search results, given the visibility settings and blocks (invariant P2). It also
// excludes users who already matched with a better rank.
func (s *finder) shows(e *entry, shared bool) bool {
	if _, inCircle := slices.BinarySearch(s.q.Circle, e.key); inCircle != shared {
		return false
	}
	if !s.q.Within && !s.q.IncludeHidden {
		_, blocks := slices.BinarySearch(s.q.Blockers, e.key)
		if reach := max(s.q.Reach, e.Reach); blocks || reach >= Nobody || reach == Shared && !shared {
			return false
		}
	}
	return !slices.ContainsFunc(s.found, func(p Person) bool { return p.User == e.User })
}
