package clustertime

import (
	"cmp"
	"slices"
)

// opinion is a [Reading] in terms of this process's monotonic time.
type opinion struct {
	system          offset
	agreed, trusted offset // never if the node does not know the time
	verified        bool
	mayBeStale      bool
}

// comparison holds the responses of the nodes whose clocks decide the time.
type comparison struct {
	peers     []opinion
	silent    int  // nodes that did not respond
	self      bool // this process's clock decides too
	timedOut  bool // a node was silent for the whole timeout, so asking again is slow
	impatient bool // the time has been needed for so long that the clocks that responded must decide
}

// next returns the state after a comparison that ended at the monotonic time nowMS.
func (s *state) next(c comparison, system offset, nowMS int64) *state {
	n := *s
	if !s.mayBeStale(system, nowMS) {
		n.staleUntilMS = 0
	}
	n.atMS, n.system = nowMS, system
	n.adopt(c.peers)
	if !n.count(c) {
		return &n
	}
	n.known, n.unheard = true, !n.verified && len(c.peers) == 0 && c.silent > 0
	n.isolated = n.unheard && !c.timedOut

	// A peer that trusts the majority's time saw no step, so it was this process that was wrong. An operator who deletes the saved time of
	// one node therefore ends the wait of all. A peer whose clock may be stale cannot vouch for an earlier time.
	vouches := func(p opinion) bool {
		return p.trusted.within(Tolerance, n.agreed) && (n.agreed > n.trusted || !p.mayBeStale)
	}
	stepped := !n.agreed.within(LargeStep, n.trusted)
	switch {
	case s.trusted == never && n.vote != noMajority:
		n.trusted, n.verified = n.agreed, n.verified || !c.impatient
	case stepped && n.vote == confirmed && slices.ContainsFunc(c.peers, vouches):
		n.trusted = n.agreed
	}
	elapsedMS := max(nowMS-s.atMS, 0)
	if n.step != (step{}) && n.agreed > n.trusted && n.vote != confirmed && n.vote != alone {
		n.step.endsMS += elapsedMS // deletions need a majority
	}
	n.trust(nowMS, offset(elapsedMS/slewRatio))
	return &n
}

// adopt takes the time from verified peers, unless this process is verified itself. They know better than its clock and its saved time.
func (s *state) adopt(peers []opinion) {
	if s.verified {
		return
	}
	for _, p := range peers {
		if p.verified && (!s.verified || p.trusted < s.trusted) {
			s.known, s.verified, s.agreed, s.trusted, s.step = true, true, p.agreed, p.trusted, step{}
		}
	}
}

// count sets the vote and the agreed time. It returns false if the time remains unknown.
func (s *state) count(c comparison) (known bool) {
	all := slices.Clone(c.peers)
	if c.self || c.impatient {
		all = append(all, opinion{system: s.system, mayBeStale: s.staleUntilMS != 0})
	}
	majority := (len(all)+c.silent)/2 + 1
	if c.impatient {
		majority = len(all)/2 + 1
	}
	all = s.withoutStale(all, c.silent)
	s.vote = noMajority
	switch {
	case len(c.peers)+c.silent == 0:
		s.vote, s.agreed, s.verified = alone, s.system, true
		return true
	case len(all) < majority:
		return s.known
	}
	// A majority of the clocks has reached the first candidate, and a majority has not passed the last. If all respond, that is the median.
	slices.SortFunc(all, func(a, b opinion) int { return cmp.Compare(a.system, b.system) })
	candidates := all[len(all)-majority : majority]
	first, last := candidates[0], candidates[len(candidates)-1]
	s.vote, s.agreed, s.lead = disputed, s.expected(c.peers).nearest(candidates), 0
	switch {
	case first.system.within(Tolerance, last.system):
		// Stale clocks can agree with each other, so they verify the time only if no running node can be missing.
		supports := func(o opinion) bool { return !o.mayBeStale && o.system.within(Tolerance, s.agreed) }
		s.vote, s.verified = confirmed, s.verified || !c.impatient && (c.silent == 0 || slices.ContainsFunc(all, supports))
	case !s.verified && first.mayBeStale && first.system.within(OutageMax, last.system):
		// After an outage of all nodes, either clock may be right. The later one does less harm, because deletions wait for a majority.
		s.agreed, s.lead = last.system, last.system-first.system
		return s.known || c.impatient
	}
	return true
}

// withoutStale removes the clocks that have not kept up with the verified time since their machines were off. If that is true of every
// clock, nothing supports that time any more, and they all remain.
func (s *state) withoutStale(all []opinion, silent int) []opinion {
	reached := s.agreed
	if !s.agreed.within(OutageMax, s.trusted) {
		reached = min(s.agreed, s.trusted)
	}
	behind := func(o opinion) bool { return o.system < reached && !o.system.within(Tolerance, reached) }
	if !s.verified || silent == 0 && !slices.ContainsFunc(all, func(o opinion) bool { return !behind(o) }) {
		return all
	}
	return slices.DeleteFunc(all, func(o opinion) bool { return o.mayBeStale && behind(o) })
}

// expected returns the time that decides between clocks that disagree. It is the latest verified one, because a paused virtual machine
// loses time on its monotonic clock too.
func (s *state) expected(peers []opinion) offset {
	expected := opinion{agreed: s.agreed, trusted: s.trusted, verified: s.verified}.expected()
	for _, p := range peers {
		if p.verified || s.trusted == never {
			expected = max(expected, p.expected())
		}
	}
	return expected
}

// expected returns the agreed time, unless it is unverified or has taken a large step. The trusted time follows a small step only slowly,
// so it may still be that of the wrong clock with which the process started.
func (o opinion) expected() offset {
	if o.verified && o.agreed.within(LargeStep, o.trusted) {
		return o.agreed
	}
	return o.trusted
}

// nearest returns the clock that differs least from o.
func (o offset) nearest(clocks []opinion) offset {
	return slices.MinFunc(clocks, func(a, b opinion) int { return cmp.Compare(o.distance(a.system), o.distance(b.system)) }).system
}
