package obs

import (
	"sync"
	"time"
)

// Rarely bounds how often something is logged that others can cause: a few times at
// once, then once in a while. The zero value is ready.
type Rarely struct {
	mu   sync.Mutex // guards what follows
	at   time.Time  // of the last line
	left int        // lines that may follow at once
	held int        // lines left out since
}

// How often [Rarely] lets something be said.
const (
	rarelyAtOnce = 5
	rarelyEvery  = 10 * time.Second
)

// Now reports whether it is to be said now, and how often it was not since the last time.
func (r *Rarely) Now(now time.Time) (held int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at.IsZero() {
		r.left = rarelyAtOnce
	} else {
		r.left = min(r.left+int(min(now.Sub(r.at).Abs()/rarelyEvery, rarelyAtOnce)), rarelyAtOnce)
	}
	if r.left <= 0 {
		r.held++
		return 0, false
	}
	held, r.held = r.held, 0
	r.left--
	r.at = now
	return held, true
}
