// Package mono provides a monotonic clock as a number of nanoseconds. The wall clock can jump when it is set, so a deadline
// stored as wall-clock nanoseconds can suddenly be hours away.
//
// Invariants:
//
//	M1  Now never decreases within a process, whatever happens to the wall clock.
//	M2  Now is always greater than one hour, so that 0 can mean "never" and is also far in the past.
//	M3  The values are meaningless in another process.
package mono

import (
	"context"
	"iter"
	"time"
)

// begin carries Go's monotonic reading, by which the others are measured.
var begin = time.Now().Add(-time.Hour)

// Now is the present moment in nanoseconds.
func Now() int64 { return Of(time.Now()) }

// Of is a moment that [time.Now] gave, or that was computed from one by Add.
func Of(t time.Time) int64 { return int64(t.Sub(begin)) }

// Since is the time that has passed since a moment of [Now].
func Since(at int64) time.Duration { return time.Duration(Now() - at) }

// Sleep waits for d, and reports false when ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// Ticks yields the time at each interval until ctx ends.
func Ticks(ctx context.Context, every time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		for tick := time.Tick(every); ; {
			select {
			case <-ctx.Done():
				return
			case now := <-tick:
				if !yield(now) {
					return
				}
			}
		}
	}
}
