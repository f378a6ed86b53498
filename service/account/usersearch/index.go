package usersearch

import (
	"cmp"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/textindex"
)

// recentMax is the number of user changes after which the index is rebuilt. Until then, every search scans the changed entries.
const recentMax = 128

// index is a trigram index of one Raft group's users. Its posting lists are in result order, so a search can stop as soon as it
// has enough matches.
type index struct {
	current  map[fsm.UserKey]*entry
	sorted   []*entry        // may include outdated entries
	trigrams textindex.Index // the texts of the `sorted` field
	recent   []*entry        // the entries that are not in the `sorted` field yet
	changes  int             // the number of changes since `sorted` was built
}

// put replaces the entry of a user, or removes it if e is nil.
func (x *index) put(key fsm.UserKey, e *entry) {
	old := x.current[key]
	if old == e || old != nil && e != nil && *old == *e {
		return
	}
	x.changes++
	if e == nil {
		delete(x.current, key)
		return
	}
	x.current[key] = e
	x.recent = append(x.recent, e)
}

// settle rebuilds the user search index if there have been more than recentMax changes to users since the index was built.
func (x *index) settle() {
	if x.changes <= recentMax {
		return
	}
	x.sorted = slices.SortedFunc(maps.Values(x.current), func(a, b *entry) int {
		return cmp.Or(cmp.Compare(a.order, b.order), cmp.Compare(a.User, b.User))
	})
	x.trigrams, x.recent, x.changes = textindex.Index{}, nil, 0
	for _, e := range x.sorted {
		x.trigrams.Add(e.text)
	}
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
	if room == 0 {
		return
	}
	var more []Person
	try := func(e *entry) {
		if e != nil && p.matches(e) && s.current[e.key] == e && s.shows(e, shared) {
			person := e.Person
			person.rank, person.Shared = p.rank, shared
			more = append(more, person)
		}
	}
	candidates, most := s.trigrams.Candidates(p.needles, 0)
	if shared && len(s.q.Circle) < most+len(s.recent) {
		for _, key := range s.q.Circle {
			try(s.current[key])
		}
	} else {
		for i := range candidates {
			try(s.sorted[i])
			if len(more) == room {
				break
			}
		}
		for _, e := range s.recent {
			try(e)
		}
	}
	slices.SortFunc(more, Compare)
	s.found = append(s.found, more[:min(len(more), room)]...)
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
