package main

import (
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/mono"
)

const year = 365 * 24 * time.Hour

func (x *injection) clockError() time.Duration {
	size := pick(x.rnd, time.Minute, time.Hour, 2*year, 20*year)
	return pick(x.rnd, size, -size)
}

// keepClockWrong sets a clock, calls then, and corrects the clock after a while.
func (x *injection) keepClockWrong(p *place, offset time.Duration, then func()) error {
	x.note("the clock of %s is off by %v", p.ID(), offset)
	p.SetClock(offset)
	recently := time.Now().Add(-5 * time.Second)
	then()
	mono.Sleep(x.active, x.between(2*time.Second, 15*time.Second))
	x.note("the clock of %s is right again", p.ID())
	p.SetClock(0)
	mono.Sleep(x.repair, 6*time.Second) // until the others have compared it, one more wrong clock would be a majority
	// To restarted nodes, one clock that is ahead looks like others that were stopped during an outage, so they choose the later one (T1).
	if offset > 0 && offset <= clustertime.OutageMax && 2*x.restartedSince(recently) > len(x.nodes) {
		x.load.AllowLateTimestamps(offset)
	}
	return nil
}

func (x *injection) restartedSince(t time.Time) (nodes int) {
	for _, p := range x.nodes {
		if process := p.Process(); process == nil || process.Began.After(t) {
			nodes++
		}
	}
	return nodes
}

func jumpClock(x *injection, p *place) error { return x.keepClockWrong(p, x.clockError(), func() {}) }

// restartWithWrongClock differs from jumpClock in that the process cannot notice a step against its monotonic clock.
func restartWithWrongClock(x *injection, p *place) error {
	boot := x.cutPower(p)
	x.last(downtimeMax)
	return x.keepClockWrong(p, x.clockError(), boot)
}

// bootWithStaleClock acts like a machine without a clock battery.
func bootWithStaleClock(x *injection, p *place) error {
	boot, off := x.cutPower(p), time.Now()
	mono.Sleep(x.active, x.between(7*time.Second, 20*time.Second))
	return x.keepClockWrong(p, -time.Since(off), boot)
}
