package adminclient

import (
	"context"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
)

const reprobeInterval = time.Minute

// serverClock follows a server's time in a command that may run for months, such as a continuous backup.
type serverClock struct {
	mu     sync.Mutex    // guards the fields below
	probed time.Time     // with its monotonic reading
	skew   time.Duration // how far the server was ahead of the local clock then
	failed time.Time     // the last probe that failed
}

// newServerClock takes the server's current time. The local clock is more precise than an HTTP date, so it is used if it agrees.
func newServerClock(date time.Time) *serverClock {
	c := &serverClock{probed: time.Now()}
	if skew := date.Sub(c.probed); skew.Abs() > clustertime.Tolerance {
		c.skew = skew
	}
	return c
}

// Now returns the server's time if it is known, or else the local time. The server would reject a token signed with a skewed clock.
// Now asks the server again every minute, and when the local clock has stepped: only the server can tell that from a machine that slept.
func (e Endpoint) Now() time.Time {
	c := e.clock
	if c == nil {
		return time.Now()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	step := time.Since(c.probed.Round(0)) - time.Since(c.probed)
	due := step.Abs() > clustertime.Tolerance || time.Since(c.probed) > reprobeInterval
	if due && time.Since(c.failed) > reprobeInterval {
		if fresh, err := Probe(context.Background(), e.Base); err == nil && fresh.clock != nil { // a probe has its own timeout
			c.probed, c.skew = fresh.clock.probed, fresh.clock.skew
		} else {
			c.failed = time.Now()
		}
	}
	return c.probed.Add(c.skew + time.Since(c.probed)).Round(0)
}
