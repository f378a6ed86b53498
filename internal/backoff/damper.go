package backoff

import (
	"cmp"
	"time"
)

var holdDown = Policy{Min: 5 * time.Second, Max: 5 * time.Minute}

// forgetAfter is how long something must work before its earlier failures stop counting.
const forgetAfter = 10 * time.Minute

// Damper decides when to trust something again that has failed. It must work for five seconds, and twice as long after each relapse, up to five
// minutes. The zero value has seen no failure.
type Damper struct {
	Least time.Duration // replaces the five seconds, unless it is 0

	failures int
	failing  bool
	last     time.Time // of a failed observation
}

// Observe records the current condition, and reports whether it has been good for long enough.
func (d *Damper) Observe(good bool) (trusted bool) {
	if time.Since(d.last) > forgetAfter {
		d.failures = 0
	}
	if !good {
		if !d.failing {
			d.failures++
		}
		d.last = time.Now()
	}
	d.failing = !good
	policy := holdDown
	policy.Min = cmp.Or(d.Least, policy.Min)
	return time.Since(d.last) >= policy.Delay(d.failures)
}
