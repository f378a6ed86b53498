package clustertime

import (
	"math"
	"time"
)

const (
	// Tolerance is the largest difference between two clocks that agree.
	Tolerance = 5 * time.Second
	// LargeStep is the largest change of the agreed time that is trusted immediately.
	LargeStep = 5 * time.Minute
	// OutageMax is the largest step forward that is more likely an outage or a sleeping machine than a wrong clock.
	OutageMax = 30 * 24 * time.Hour

	// staleMax is how long after a start the system clock may count as stale. After that, a majority of such clocks prevails.
	staleMax = 24 * time.Hour

	// A large step is trusted after a time that equals its size, up to these limits. Waiting after a step forward only postpones deletions.
	// Waiting after a step back keeps the later time in use, which does harm if the step was a correction.
	forwardWaitMax  = 24 * time.Hour
	backwardWaitMax = 15 * time.Minute

	// The trusted time needs this many seconds to follow a small step of one second. Steps that come faster add up to a large step.
	slewRatio = 10
)

// offset describes a clock by its Unix time minus this process's monotonic time, in milliseconds. It is constant until that clock steps.
type offset int64

// never is earlier than every real clock.
const never offset = math.MinInt64 / 2

func (o offset) distance(p offset) int64 { return int64(max(o-p, p-o)) }

func (o offset) within(d time.Duration, p offset) bool { return o.distance(p) <= d.Milliseconds() }

// vote is the outcome of the latest comparison of clocks.
type vote uint8

const (
	noMajority vote = iota // too few nodes responded
	disputed               // a majority responded, but the missing responses could change the result
	confirmed              // the result does not depend on missing responses
	alone                  // there is no other clock to ask
)

// state is what a process knows about the time. A published state is never modified.
type state struct {
	known    bool // agreed rests on more than the system clock at startup, or nothing more is available
	verified bool // a majority has confirmed the time, to this process or to a peer that passed it on
	unheard  bool // the time is not verified, and no peer responded to the latest comparison
	isolated bool // they all refused it at once

	staleUntilMS int64 // monotonic; see [state.mayBeStale]

	vote   vote
	atMS   int64  // the monotonic time of the latest comparison
	system offset // the system clock at that time
	agreed offset // the time of the majority
	lead   offset // how far agreed may be ahead, because it is the later of two disputed clocks; ignored once the time is verified

	// trusted follows agreed: gradually after a small step, and after a wait otherwise. It is never while an unknown time has no saved predecessor.
	trusted offset
	step    step // zero unless trusted is waiting
}

// step is a large change of the agreed time that is not trusted yet.
type step struct {
	to     offset
	endsMS int64 // monotonic
}

// current returns the agreed time. The system clock is more precise than a comparison over the network, so it is used while it agrees.
func (s *state) current(system offset) offset {
	if !s.known || s.vote == alone || system.within(Tolerance, s.agreed) {
		return system
	}
	return s.agreed
}

// bounds returns the two times that may be right after a large step. Without such a step, they are equal.
func (s *state) bounds(system offset) (earlier, later offset) {
	current := s.current(system)
	if s.trusted == never || current.within(LargeStep, s.trusted) {
		return current, current
	}
	return min(current, s.trusted), max(current, s.trusted)
}

// now is the later bound, because data with a timestamp that is too early would expire too early.
func (s *state) now(system offset) offset {
	_, later := s.bounds(system)
	return later
}

func (s *state) expiry(system offset) offset {
	earlier, _ := s.bounds(system)
	if s.lead > 0 && !s.verified {
		return min(earlier, s.agreed-s.lead)
	}
	return earlier
}

// inDoubt reports whether now may be wrong.
func (s *state) inDoubt(system offset) bool {
	switch now := s.now(system); {
	case !s.known, s.unchecked(), s.jumpedAlone(), now != s.current(system):
		return true
	default:
		return now != system && (s.vote != confirmed || !system.within(Tolerance, s.system))
	}
}

// unchecked reports whether the process uses its own clock only because too few others have responded.
func (s *state) unchecked() bool { return s.unheard || !s.verified && s.vote == noMajority }

// jumpedAlone reports whether the process has started far from its saved time, and uses its own clock because too few others responded.
func (s *state) jumpedAlone() bool {
	return s.known && !s.verified && s.vote != disputed && s.step != (step{})
}

// mayBeStale reports whether the system clock may have been stopped while the machine was off. A machine without a clock battery boots with
// the time of its shutdown or an earlier one, which looks like a quick restart until a peer shows otherwise or the clock is set.
func (s *state) mayBeStale(system offset, nowMS int64) bool {
	return nowMS < s.staleUntilMS && system.within(Tolerance, s.system)
}

// trust lets the trusted time follow the agreed time. Further steps do not prolong a wait, so a laptop that sleeps every night still deletes.
// They are not trusted at the end of that wait either, but get their own.
func (s *state) trust(nowMS int64, slew offset) {
	if s.step != (step{}) {
		lasted := min(max(s.step.to, min(s.trusted, s.agreed)), max(s.trusted, s.agreed)) // the part of the step that has not been undone
		if nowMS >= s.step.endsMS || lasted == s.trusted {
			s.trusted, s.step = lasted, step{}
		}
	}
	if s.agreed.within(LargeStep, s.trusted) {
		s.trusted, s.step = min(max(s.agreed, s.trusted-slew), s.trusted+slew), step{}
		return
	}
	limit := forwardWaitMax
	if s.agreed < s.trusted {
		limit = backwardWaitMax
	}
	fresh := step{to: s.agreed, endsMS: nowMS + min(s.agreed.distance(s.trusted), limit.Milliseconds())}
	if s.step == (step{}) || fresh.endsMS < s.step.endsMS {
		s.step = fresh
	}
}
