package backup

import (
	"slices"
	"time"
)

// pauseLimitFloor is the least that a long pause between full backups counts toward the retention period.
const pauseLimitFloor = 24 * time.Hour

// windowStart returns the beginning of the retention period `keep` that ends now.
//
// A clock that has jumped ahead looks like a long pause between two full backups, or after the last one, and would make all earlier backups
// expire at once. A pause therefore counts for at most twice the usual interval.
func (c *Catalog) windowStart(now time.Time, keep time.Duration) time.Time {
	times := []time.Time{now}
	for _, f := range c.Fulls {
		if f.Complete() && f.Ended.Before(now) {
			times = append(times, f.Ended)
		}
	}
	slices.SortFunc(times, func(a, b time.Time) int { return b.Compare(a) })
	var pauses []time.Duration // latest first
	for i, t := range times[1:] {
		pauses = append(pauses, times[i].Sub(t))
	}
	limit := pauseLimitFloor
	if len(pauses) > 1 {
		intervals := slices.Sorted(slices.Values(pauses[1:]))
		limit = max(limit, 2*intervals[(len(intervals)-1)/2])
	}
	for i, pause := range pauses {
		if keep <= min(pause, limit) {
			return times[i].Add(-keep)
		}
		keep -= min(pause, limit)
	}
	return times[len(pauses)].Add(-keep)
}
