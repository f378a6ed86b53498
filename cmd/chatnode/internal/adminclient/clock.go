package adminclient

import (
	"context"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
)

const reprobeInterval = time.Minute

// serverClock follows a server's time in a command that may run for months, such as a continuous backup.
type serverClock struct {
	mu     sync.Mutex    // guards the fields below
	probed time.Time     // with its monotonic reading
	skew   time.Duration // how far the server was ahead of the local clock then
	failed time.Time     // the last probe that failed
	jumped bool          // a probe found an unexpected time since the last call of clockJumped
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
		c.probe(context.Background(), e.Base) // a probe has its own timeout
	}
	return c.now()
}

func (c *serverClock) now() time.Time { return c.probed.Add(c.skew + time.Since(c.probed)).Round(0) }

func (c *serverClock) probe(ctx context.Context, base string) {
	fresh, err := Probe(ctx, base)
	if err != nil || fresh.clock == nil {
		c.failed = time.Now()
		return
	}
	c.jumped = c.jumped || fresh.clock.now().Sub(c.now()).Abs() > clustertime.Tolerance
	c.probed, c.skew = fresh.clock.probed, fresh.clock.skew
}

// RetryAfterClockJump calls run, and calls it again whenever the server rejected a token after its time jumped.
// Such a token was signed with the previous time, and the next one will be accepted.
func (e Endpoint) RetryAfterClockJump(ctx context.Context, run func() error) error {
	for {
		if err := run(); chat.CodeOf(err) != chat.Unauthenticated || !e.clockJumped(ctx) {
			return err
		}
	}
}

// clockJumped probes the server, and reports whether its time has jumped since the previous call.
func (e Endpoint) clockJumped(ctx context.Context) (jumped bool) {
	if c := e.clock; c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.probe(ctx, e.Base)
		jumped, c.jumped = c.jumped, false
	}
	return jumped
}
