package client

import (
	"sync/atomic"
	"time"
)

// clock estimates the server's time from the last timestamp that a node reported and the monotonic time since
// then. The device's wall clock can be wrong by days or change at any moment, and the server rejects IDs with
// such timestamps.
type clock struct {
	ms int64 // Unix milliseconds
	at time.Time
}

// clockMSMax is the largest timestamp that fits in a UUIDv7.
const clockMSMax = 1<<48 - 1

// set records a timestamp from a node. It ignores 0, which means that the node sent none.
func (c *clock) set(ms int64, at time.Time) {
	if ms > 0 && ms <= clockMSMax {
		*c = clock{ms: ms, at: at}
		newestClock.Store(&clock{ms: ms, at: at})
	}
}

func (c *clock) now(at time.Time) int64 { return c.ms + at.Sub(c.at).Milliseconds() }

// newestClock is the latest server time that any client in this process has received. NewID uses this time because it
// has no client to ask, and the local clock may be wrong.
var newestClock atomic.Pointer[clock]

// deviceClock returns the local time, for use until a node has reported its time.
func deviceClock() clock {
	at := time.Now()
	return clock{ms: at.UnixMilli(), at: at}
}
