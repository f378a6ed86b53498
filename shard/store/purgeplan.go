package store

import (
	"bytes"
	"cmp"
	"iter"
	"slices"
	"sort"
)

// rewriteBytesMax is the size at which a rewrite is no longer joined with the next one. A compaction needs free disk space for all its input,
// and separate rewrites can run in parallel.
const rewriteBytesMax = 64 << 20

// levels has the tables of one Raft group by LSM level, sorted by their first key. Only those of level 0 overlap each other.
type levels [lastLevel + 1][]tableSpan

func byLevel(all []tableSpan) *levels {
	var l levels
	for _, t := range all {
		l[t.level] = append(l[t.level], t)
	}
	return &l
}

// overlapping yields the tables that overlap the span of a rewrite, down to its level.
func (l *levels) overlapping(r rewrite) iter.Seq[*tableSpan] {
	return func(yield func(*tableSpan) bool) {
		for level, tables := range l[:r.level+1] {
			i := 0
			if level > 0 {
				i = sort.Search(len(tables), func(i int) bool { return bytes.Compare(tables[i].last, r.first) >= 0 })
			}
			for ; i < len(tables) && bytes.Compare(tables[i].first, r.last) <= 0; i++ {
				if bytes.Compare(tables[i].last, r.first) >= 0 && !yield(&tables[i]) {
					return
				}
			}
		}
	}
}

// bytesWithin returns the size of the tables that lie between the two ends of a span.
func (l *levels) bytesWithin(span keySpan) (n uint64) {
	for t := range l.overlapping(rewrite{span, lastLevel}) {
		if bytes.Compare(t.first, span.first) >= 0 && bytes.Compare(t.last, span.last) <= 0 {
			n += t.bytes
		}
	}
	return n
}

// plan returns the rewrites that purge the given ranges of the group with the given key prefix, sorted by their first key.
func (l *levels) plan(targets []target, group []byte) (all []rewrite) {
	for _, t := range targets {
		all = append(all, t.rewrite)
	}
	all = l.join(all)
	if l.overlapsMost(all) { // a mass deletion also leaves deleted rows outside its ranges, such as those of indexes
		for _, t := range slices.Concat(l[:]...) {
			if bytes.HasPrefix(t.first, group) {
				all = append(all, rewrite{keySpan{t.first, t.first}, lastLevel})
			}
		}
		for i := range all {
			all[i].level = lastLevel
		}
		all = l.join(all)
	}
	slices.SortFunc(all, func(a, b rewrite) int { return bytes.Compare(a.first, b.first) })
	return all
}

// overlapsMost reports whether the rewrites replace more than half of all bytes.
func (l *levels) overlapsMost(all []rewrite) bool {
	replaced := map[*tableSpan]bool{}
	for _, r := range all {
		for t := range l.overlapping(r) {
			replaced[t] = true
		}
	}
	var hit, total uint64
	for _, tables := range l {
		for i := range tables {
			total += tables[i].bytes
			if replaced[&tables[i]] {
				hit += tables[i].bytes
			}
		}
	}
	return 2*hit > total
}

// join combines the rewrites of one level that overlap or are cheaper together. It sorts its argument.
func (l *levels) join(all []rewrite) (joined []rewrite) {
	slices.SortFunc(all, func(a, b rewrite) int { return cmp.Or(a.level-b.level, bytes.Compare(a.first, b.first)) })
	for _, next := range all {
		n := len(joined) - 1
		if n < 0 || joined[n].level != next.level || bytes.Compare(next.first, joined[n].last) > 0 && !l.cheaperTogether(joined[n], next) {
			joined = append(joined, next)
		} else if bytes.Compare(next.last, joined[n].last) > 0 {
			joined[n].last = next.last
		}
	}
	return joined
}

// cheaperTogether compares the tables between two rewrites, which joining would replace needlessly, with the table that they share in their
// deepest level, which would otherwise be replaced twice.
func (l *levels) cheaperTogether(a, b rewrite) bool {
	var within, between, shared uint64
	for t := range l.overlapping(rewrite{keySpan{a.first, b.first}, a.level}) {
		afterA, beforeB := bytes.Compare(t.first, a.last) > 0, bytes.Compare(t.last, b.first) < 0
		switch {
		case afterA && beforeB:
			between += t.bytes
		case beforeB:
			within += t.bytes
		case !afterA && t.level == a.level:
			shared += t.bytes
		}
	}
	return between <= shared && within < rewriteBytesMax
}
