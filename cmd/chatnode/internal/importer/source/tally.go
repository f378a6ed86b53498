package source

import (
	"cmp"
	"maps"
	"slices"
	"sync"
)

// Reason explains why something was omitted or changed.
type Reason struct {
	What    string `json:"what"` // a plural noun, such as "messages"
	Why     string `json:"why"`
	Changed bool   `json:"-"` // imported in a changed form, and not omitted
}

// Omitted returns the reason for an omission.
func Omitted(what, why string) Reason { return Reason{What: what, Why: why} }

// Changed returns the reason for a change.
func Changed(what, why string) Reason { return Reason{What: what, Why: why, Changed: true} }

// Count is the number of things that were omitted or changed for one reason.
type Count struct {
	Reason
	Count   int    `json:"count"`
	Example string `json:"example,omitempty"` // a file, line or conversation in which it occurred
}

// Tally counts omissions and changes. The zero value is empty. It is safe for concurrent use.
type Tally struct {
	mu     sync.Mutex
	counts map[Reason]Count
}

// Add counts n things. Of all examples, it keeps the first in alphabetical order, so that concurrency does not affect the result.
func (t *Tally) Add(r Reason, n int, example string) {
	if n <= 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.counts == nil {
		t.counts = map[Reason]Count{}
	}
	c := t.counts[r]
	t.counts[r] = Count{r, c.Count + n, min(cmp.Or(c.Example, example), example)}
}

// Counts returns the omissions and the changes, each sorted by kind and by descending count.
func (t *Tally) Counts() (omitted, changed []Count) {
	t.mu.Lock()
	defer t.mu.Unlock()
	omitted, changed = []Count{}, []Count{}
	for _, c := range slices.SortedFunc(maps.Values(t.counts), func(a, b Count) int {
		return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(b.Count, a.Count), cmp.Compare(a.Why, b.Why))
	}) {
		if c.Changed {
			changed = append(changed, c)
		} else {
			omitted = append(omitted, c)
		}
	}
	return omitted, changed
}
