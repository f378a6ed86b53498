// Package clustertime provides the time on which the nodes of a cluster agree, so that one wrong system clock does no harm (ADR 0113).
//
// Server code has four ways to read the time:
//
//	time.Now        for deadlines and durations, which use only its monotonic reading
//	[Clock.Now]     for times that are stored, sent to others, or compared with such times
//	[Clock.Stamp]   for the timestamps of Raft log entries, and to check tokens
//	[Clock.Expiry]  to decide that data is old enough to delete
//
// The results of this package have no monotonic reading, so they must never become deadlines.
//
// Each node and front-end has its own [Clock]. A nil Clock is the system clock.
package clustertime

import (
	"time"

	"github.com/chatnode/chatnode/internal/sabotage"
)

// Use switches [Clock.Now], [Clock.Stamp] and [Clock.Expiry] from the machine's wall clock to cluster time.
func (c *Clock) Use() { c.inUse.Store(!sabotage.OwnClock()) }

// Now returns the current cluster time.
func (c *Clock) Now() time.Time { return c.At(time.Now()) }

// At converts a recent result of [time.Now] to cluster time.
func (c *Clock) At(t time.Time) time.Time { return c.convert(t, (*state).now) }

// Since returns the time that has passed since the cluster time t.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// Stamp is like [Clock.Now], but a process that has just started first waits for [Clock.Await].
func (c *Clock) Stamp() time.Time {
	if c != nil && c.inUse.Load() {
		c.Await()
	}
	return c.Now()
}

// Expiry returns a time that has certainly been reached. It is earlier than [Clock.Now] while a large step is not trusted yet.
func (c *Clock) Expiry() time.Time { return c.convert(time.Now(), (*state).expiry) }

func (c *Clock) convert(t time.Time, choose func(s *state, system offset) offset) time.Time {
	switch {
	case c == nil:
		return t.Round(0)
	case !c.inUse.Load():
		return time.UnixMilli(monoMS(t) + int64(c.system(t)))
	}
	return c.read(t, choose)
}
