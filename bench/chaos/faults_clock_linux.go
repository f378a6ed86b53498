package chaos

import (
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/clock"
)

const year = 365 * 24 * time.Hour

// clockOffset returns the error of the next wrong clock. A run takes the offsets in turn, and its seed selects the first one.
func (x *env) clockOffset() time.Duration {
	offsets := []time.Duration{-time.Hour, 2 * year, -2 * year, time.Hour, 20 * year, -20 * year}
	x.mu.Lock()
	defer x.mu.Unlock()
	return offsets[(x.cfg.Seed+uint64(x.done[x.name]))%uint64(len(offsets))]
}

// timekeeper reserves a process whose clock matters: a leader, which timestamps and expires entries, or a front-end, which checks tokens.
func (x *env) timekeeper() *node {
	if len(x.c.fronts) > 0 && x.rnd.IntN(3) == 0 {
		return x.front()
	}
	return x.leader()
}

func jump(x *env, n *node) error {
	p := n.process()
	if p == nil {
		return errIdle
	}
	offset := x.clockOffset()
	x.note("clock of %s jumps by %v", n.ID(), offset)
	if err := clock.Jump(p.PID(), offset); err != nil {
		return err
	}
	return x.correctClock(n)
}

// restartWithWrongClock differs from jump in that the process cannot notice a step against its monotonic clock.
func restartWithWrongClock(x *env, n *node) error {
	n.clockOffset = x.clockOffset()
	defer func() { n.clockOffset = 0 }()
	x.note("clock of %s is off by %v at its next start", n.ID(), n.clockOffset)
	err := kill(x, n)
	return errors.Join(err, x.correctClock(n)) // also if the process did not become ready
}

// correctClock ends a clock fault after the retention job has run at least once, which it does every eraseWithin/4.
func (x *env) correctClock(n *node) error {
	x.hold(eraseWithin/3, 8*time.Second)
	p := n.process()
	if p == nil {
		return fmt.Errorf("%s ended while its clock was wrong", n.ID())
	}
	x.note("clock of %s is right again", n.ID())
	return clock.Jump(p.PID(), 0)
}
