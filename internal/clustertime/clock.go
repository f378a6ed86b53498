package clustertime

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
)

// Clock keeps the cluster time of one node or front-end. Its methods are safe for concurrent use.
type Clock struct {
	system   func(time.Time) offset // the machine's wall clock
	inUse    atomic.Bool            // see [Clock.Use]
	state    atomic.Pointer[state]
	recheck  atomic.Bool // see [Clock.Recheck]
	wake     wake.Signal
	compared atomic.Pointer[chan struct{}] // closed after the next comparison that has not begun yet
	neededAt atomic.Int64                  // the monotonic time of the first wait for an unknown time, or 0
}

// Saved is what a node stores in order to notice a step across a restart. Only [Saved.After] can tell an outage from a step.
type Saved struct {
	TrustedMS int64 `json:"trusted_ms"`           // Unix time
	StepToMS  int64 `json:"step_to_ms,omitempty"` // Unix time
	WaitMS    int64 `json:"wait_ms,omitempty"`    // until the step is trusted

	Uptime Uptime `json:"uptime,omitzero"`
}

func monoMS(t time.Time) int64 { return mono.Of(t) / int64(time.Millisecond) }

func systemAt(t time.Time) offset { return offset(t.UnixMilli() - monoMS(t)) }

// New returns a clock that knows only the system time. wall maps a result of [time.Now] to the machine's wall clock, and may be nil.
func New(wall func(time.Time) time.Time) *Clock {
	c := &Clock{system: systemAt, wake: wake.New()}
	if wall != nil {
		c.system = func(t time.Time) offset { return offset(wall(t).UnixMilli() - monoMS(t)) }
	}
	c.compared.Store(new(make(chan struct{})))
	c.state.Store(&state{trusted: never})
	return c
}

// Restore continues from what an earlier process saved. Call it before [Clock.Run].
func (c *Clock) Restore(saved Saved) {
	t := time.Now()
	system, nowMS := c.system(t), monoMS(t)
	s := &state{atMS: nowMS, system: system, agreed: system, trusted: offset(saved.TrustedMS - nowMS)}
	if int64(system-s.trusted) <= LargeStep.Milliseconds() {
		s.staleUntilMS = nowMS + staleMax.Milliseconds()
	}
	if system.within(LargeStep, s.trusted) {
		s.trusted = system
	} else if saved.WaitMS > 0 {
		s.step = step{to: offset(saved.StepToMS - nowMS), endsMS: nowMS + saved.WaitMS}
	}
	c.state.Store(s)
}

func (s *state) saved(nowMS int64) Saved {
	saved := Saved{TrustedMS: nowMS + int64(s.trusted)}
	if s.step != (step{}) {
		saved.StepToMS, saved.WaitMS = nowMS+int64(s.step.to), max(s.step.endsMS-nowMS, 1)
	}
	return saved
}

// look returns the state, and the system clock at t. If that has stepped, it starts a comparison.
func (c *Clock) look(t time.Time) (s *state, system offset) {
	s, system = c.state.Load(), c.system(t)
	if !system.within(Tolerance, s.system) {
		c.wake.Notify()
	}
	return s, system
}

// read converts t to the clock that choose selects.
func (c *Clock) read(t time.Time, choose func(s *state, system offset) offset) time.Time {
	return time.UnixMilli(monoMS(t) + int64(choose(c.look(t))))
}

// Wake starts a comparison, because the voters may have changed.
func (c *Clock) Wake() { c.wake.Notify() }

// Recheck reports that peers have become reachable. If the time rests on this process's clock alone, [Clock.Await] then waits for a new
// comparison. A nil Clock does nothing.
func (c *Clock) Recheck() {
	if c != nil && c.state.Load().unheard {
		c.recheck.Store(true)
	}
}

// Await waits until the time is known. If no majority responds within a few seconds, the clocks that do respond decide.
// While all peers refuse connections, or the process has only its own evidence for a large step, each call asks them again.
// A nil Clock does not wait.
func (c *Clock) Await() {
	if c == nil {
		return
	}
	if s := c.state.Load(); s.isolated || s.jumpedAlone() || c.recheck.Load() {
		// Raft may reach the peers a moment before the comparison does.
		for began, again := mono.Now(), true; again; {
			again = c.awaitComparison() && c.recheck.Load() && c.state.Load().unheard && mono.Since(began) < majorityWait
		}
		c.recheck.Store(false)
	}
	for !c.state.Load().known {
		c.neededAt.CompareAndSwap(0, mono.Now())
		if !c.awaitComparison() {
			return
		}
	}
}

// awaitComparison waits for a new comparison. It returns false if [Clock.Run] is not running.
func (c *Clock) awaitComparison() bool {
	compared := *c.compared.Load()
	c.wake.Notify()
	select {
	case <-compared:
		return true
	case <-time.After(3 * askTimeout):
		return false
	}
}

// InDoubt reports whether the current time may be wrong.
func (c *Clock) InDoubt() bool {
	s, system := c.look(time.Now())
	return s.inDoubt(system)
}

// WasBehind compares the clocks now, and reports whether that advanced the time. A virtual machine that was paused together with its
// monotonic clock has no other way to notice.
func (c *Clock) WasBehind() bool {
	before := c.state.Load()
	if before.vote == alone || !c.awaitComparison() {
		return false
	}
	return int64(c.state.Load().agreed-before.agreed) > Tolerance.Milliseconds()
}

// Reading is the time that a node reports to its peers. Its fields are Unix times.
type Reading struct {
	SystemMS   int64 `json:"system_ms"`
	TrustedMS  int64 `json:"trusted_ms,omitempty"` // 0 while the node does not know the time
	AgreedMS   int64 `json:"agreed_ms,omitempty"`
	Unverified bool  `json:"unverified,omitempty"`
	MayBeStale bool  `json:"may_be_stale,omitempty"`
}

// opinion converts a reading that was taken at the monotonic time atMS.
func (r Reading) opinion(atMS int64) opinion {
	o := opinion{system: offset(r.SystemMS - atMS), agreed: never, trusted: never, mayBeStale: r.MayBeStale}
	if r.TrustedMS != 0 {
		o.agreed, o.trusted, o.verified = offset(cmp.Or(r.AgreedMS, r.TrustedMS)-atMS), offset(r.TrustedMS-atMS), !r.Unverified
	}
	return o
}

// Reading returns the time to report to a peer.
func (c *Clock) Reading() Reading {
	t := time.Now()
	s, system := c.look(t)
	r := Reading{SystemMS: monoMS(t) + int64(system), Unverified: !s.verified, MayBeStale: s.mayBeStale(system, monoMS(t))}
	if s.known {
		r.TrustedMS, r.AgreedMS = monoMS(t)+int64(s.trusted), monoMS(t)+int64(s.agreed)
	}
	return r
}

// Status describes what is wrong with the time. It is zero if nothing is.
type Status struct {
	OffsetMS int64 // how far the system clock is ahead of the agreed time, if that exceeds [Tolerance] in either direction
	Disputed bool  // the clocks disagree, and no majority decides
	Outvoted bool  // a majority shows that the system clock is off by more than [LargeStep]
	StepMS   int64 // the size of a step of the agreed time that is not trusted yet; negative for a step back
	WaitMS   int64 // until that step is trusted
}

// Status returns the current status.
func (c *Clock) Status() Status {
	t := time.Now()
	s, system := c.look(t)
	out := Status{OffsetMS: int64(system - s.current(system)), Disputed: s.vote == disputed}
	if s.step != (step{}) {
		out.StepMS, out.WaitMS = int64(s.agreed-s.trusted), max(s.step.endsMS-monoMS(t), 0)
	}
	// A clock that did not take the majority's step may be the only right one.
	out.Outvoted = s.vote == confirmed && !s.system.within(LargeStep, s.agreed) && !s.system.within(LargeStep, s.trusted)
	return out
}
