package textindex

import (
	"slices"
	"sort"
	"sync"
	"sync/atomic"
)

const (
	recentMax  = 32 // a merge is due when there are more unindexed entries
	sizeRatio  = 8  // a merge leaves each segment at least this many times larger than the next
	staleShare = 16 // all segments are merged when the outdated entries exceed 1/staleShare of the current ones
)

// Table is a sorted set of entries that can be searched by substrings and changed in constant time.
//
// It is log-structured. New entries go to a short list that every search scans, and [Table.Merge] moves them to immutable segments, each
// of which has a trigram index. A replaced entry is only marked as outdated until its segment is merged. Searches are correct without
// merges, but become slower.
//
// The owner must guard all calls with one lock.
type Table[K, E comparable] struct {
	compare func(a, b *E) int
	text    func(*E) string

	current  map[K]*item[E]
	segments []*segment[E] // largest first
	recent   []*item[E]
}

type item[E any] struct {
	entry E
	stale atomic.Bool // a merge reads it without the owner's lock
}

type segment[E any] struct {
	items    []*item[E] // sorted
	trigrams Index
}

// NewTable returns an empty table whose entries are ordered by compare, and are found by substrings of text.
func NewTable[K, E comparable](compare func(a, b *E) int, text func(*E) string) *Table[K, E] {
	return &Table[K, E]{compare: compare, text: text, current: make(map[K]*item[E])}
}

// Len returns the number of entries.
func (t *Table[K, E]) Len() int { return len(t.current) }

// Get returns the entry for a key, or nil. The caller must not modify it.
func (t *Table[K, E]) Get(key K) *E {
	if it := t.current[key]; it != nil {
		return &it.entry
	}
	return nil
}

// Put stores a copy of e under a key, or removes the key if e is nil.
func (t *Table[K, E]) Put(key K, e *E) {
	if old := t.current[key]; old != nil {
		if e != nil && old.entry == *e {
			return
		}
		old.stale.Store(true)
	}
	if e == nil {
		delete(t.current, key)
		return
	}
	it := &item[E]{entry: *e}
	t.current[key], t.recent = it, append(t.recent, it)
}

// Search selects entries of a [Table].
type Search[E any] struct {
	Needles []string      // substrings of the text of every match; they only narrow the candidates
	Matches func(*E) bool // decides whether a candidate matches
	After   *E            // if set, only greater entries match
	Limit   int
}

// Find returns the first matches in sort order. The caller must not modify them.
func (t *Table[K, E]) Find(q Search[E]) (found []*E) {
	follows := func(it *item[E]) bool { return q.After == nil || t.compare(&it.entry, q.After) > 0 }
	// offer reports whether the entry sorts early enough to be a result.
	offer := func(it *item[E]) bool {
		if len(found) == q.Limit && (q.Limit == 0 || t.compare(&it.entry, found[q.Limit-1]) > 0) {
			return false
		}
		if !it.stale.Load() && q.Matches(&it.entry) {
			at, _ := slices.BinarySearchFunc(found, &it.entry, t.compare)
			found = slices.Insert(found[:min(len(found), q.Limit-1)], at, &it.entry)
		}
		return true
	}
	for _, s := range t.segments {
		from := 0
		if q.After != nil {
			from = sort.Search(len(s.items), func(i int) bool { return follows(s.items[i]) })
		}
		candidates, _ := s.trigrams.Candidates(q.Needles, from)
		for i := range candidates {
			if !offer(s.items[i]) {
				break
			}
		}
	}
	for _, it := range t.recent {
		if follows(it) {
			offer(it)
		}
	}
	return found
}

// Candidates returns an upper bound on the number of entries that a search for the needles examines.
func (t *Table[K, E]) Candidates(needles []string) int {
	n := len(t.recent)
	for _, s := range t.segments {
		_, most := s.trigrams.Candidates(needles, 0)
		n += most
	}
	return n
}

// MergeDue reports whether [Table.Merge] has work to do.
func (t *Table[K, E]) MergeDue() bool { return len(t.recent) > recentMax || t.tooStale() }

func (t *Table[K, E]) tooStale() bool {
	stale := len(t.recent) - len(t.current)
	for _, s := range t.segments {
		stale += len(s.items)
	}
	return stale > recentMax+len(t.current)/staleShare
}

// Merge indexes the recent entries together with the smallest segments, if that is due. The caller must not hold the owner's lock, which
// Merge acquires only to start and to finish, so searches and changes continue meanwhile. Merges of one table must not overlap.
func (t *Table[K, E]) Merge(owner sync.Locker) {
	owner.Lock()
	if !t.MergeDue() {
		owner.Unlock()
		return
	}
	keep, recent, all := len(t.segments), len(t.recent), t.tooStale()
	sources := [][]*item[E]{t.recent}
	for size := recent; keep > 0 && (all || len(t.segments[keep-1].items) < sizeRatio*size); keep-- {
		items := t.segments[keep-1].items
		sources, size = append(sources, items), size+len(items)
	}
	owner.Unlock()

	merged := &segment[E]{items: slices.DeleteFunc(slices.Concat(sources...), func(it *item[E]) bool { return it.stale.Load() })}
	slices.SortFunc(merged.items, func(a, b *item[E]) int { return t.compare(&a.entry, &b.entry) })
	for _, it := range merged.items {
		merged.trigrams.Add(t.text(&it.entry))
	}

	owner.Lock()
	defer owner.Unlock()
	t.segments, t.recent = append(t.segments[:keep:keep], merged), append([]*item[E](nil), t.recent[recent:]...)
}
