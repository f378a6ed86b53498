package textindex

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
)

func newStringTable(text func(*string) string) *Table[int, string] {
	return NewTable[int](func(a, b *string) int { return cmp.Compare(*a, *b) }, text)
}

// TestTableAgreesWithAMap also changes and searches the table in the middle of merges, which must have released the lock.
func TestTableAgreesWithAMap(t *testing.T) {
	var mu sync.Mutex
	var table *Table[int, string]
	rng, want := rand.New(rand.NewPCG(1, 2)), map[int]string{}
	step := func() {
		if !mu.TryLock() {
			t.Fatal("a merge holds the lock while it indexes")
		}
		defer mu.Unlock()
		key := rng.IntN(800)
		if rng.IntN(5) == 0 {
			delete(want, key)
			table.Put(key, nil)
		} else {
			want[key] = fmt.Sprintf(" %04d %d", rng.IntN(10_000), key)
			table.Put(key, new(want[key]))
		}
		needle, after := fmt.Sprint(" ", rng.IntN(30)), fmt.Sprintf(" %04d", rng.IntN(5000))
		q := Search[string]{Needles: []string{needle}, After: &after, Limit: rng.IntN(9), Matches: func(s *string) bool { return strings.Contains(*s, needle) }}
		plain := slices.DeleteFunc(slices.Collect(maps.Values(want)), func(s string) bool { return s <= after || !q.Matches(&s) })
		slices.Sort(plain)
		if !slices.EqualFunc(table.Find(q), plain[:min(len(plain), q.Limit)], func(a *string, b string) bool { return *a == b }) || table.Len() != len(want) {
			t.Fatalf("a search for %q after %q does not find the first %d of %q", needle, after, q.Limit, plain)
		}
	}
	table = newStringTable(func(s *string) string {
		if rng.IntN(100) == 0 {
			step()
		}
		return *s
	})
	for range 3000 {
		step()
		table.Merge(&mu)
	}
}

func TestMergesDoNotReindexALargeTable(t *testing.T) {
	const entries, changes = 20_000, 200
	var mu sync.Mutex
	indexed := 0
	table := newStringTable(func(s *string) string { indexed++; return *s })
	for i := range entries {
		table.Put(i, new(fmt.Sprint(" old", i)))
	}
	table.Merge(&mu)
	indexed = 0
	for i := range changes {
		table.Put(i, new(fmt.Sprint(" new", i)))
		table.Merge(&mu)
	}
	if indexed > sizeRatio*changes || len(table.recent) > recentMax {
		t.Errorf("after %d changes, %d entries were indexed and %d are not", changes, indexed, len(table.recent))
	}
	for i := range entries {
		table.Put(i, nil)
	}
	table.Merge(&mu)
	if n := table.Candidates(nil); n != 0 {
		t.Errorf("an empty table retains %d entries", n)
	}
}
