package admin

import (
	"math"
)

// growth is a time series that is divided into equal time steps. For each step, it holds the increase of each counter
// during the step and the value of each gauge at the end of the step.
type growth struct {
	steps  []step
	bounds []float64
}

type step struct {
	known     bool
	appends   float64
	commits   []uint64 // cumulative count for each histogram bound
	clients   float64
	syncs     float64
	syncTime  float64
	freeBytes float64
	elections float64
}

func newGrowth(steps int) growth { return growth{steps: make([]step, steps)} }

// growthOf converts a node's samples into the time steps of a series. The argument `every` is the number of sampling
// intervals ([SampleEvery]) between two samples, and `end` is the number of the last sample. A step is left as a gap
// unless there is a sample at both its start and its end.
func growthOf(r Recent, every, end int64) growth {
	g := newGrowth(samplesMax - 1)
	g.bounds = r.Bounds
	for i := 1; i < len(r.Samples); i++ {
		a, b := &r.Samples[i-1], &r.Samples[i]
		at := int64(len(g.steps)) - 1 - (end - b.Tick/every)
		if b.Tick-a.Tick != every || at < 0 || at >= int64(len(g.steps)) || len(a.Commits) != len(b.Commits) {
			continue
		}
		s := step{
			known: true, appends: b.Appends - a.Appends, clients: b.Clients, syncs: b.Syncs - a.Syncs,
			syncTime: b.SyncTime - a.SyncTime, freeBytes: b.FreeBytes, elections: b.Elections - a.Elections,
			commits: make([]uint64, len(b.Commits)),
		}
		for j := range b.Commits {
			s.commits[j] = b.Commits[j] - a.Commits[j]
		}
		g.steps[at] = s
	}
	return g
}

// add merges another node's series into g. Values are summed, except for free space, which is the minimum over all
// nodes.
func (g *growth) add(o growth) {
	if len(g.bounds) == 0 {
		g.bounds = o.bounds
	}
	for i := range g.steps {
		a, b := &g.steps[i], &o.steps[i]
		if !b.known {
			continue
		}
		if !a.known {
			a.freeBytes, a.commits = b.freeBytes, make([]uint64, len(b.commits))
		}
		a.known = true
		a.appends += b.appends
		a.clients += b.clients
		a.syncs += b.syncs
		a.syncTime += b.syncTime
		a.elections += b.elections
		a.freeBytes = min(a.freeBytes, b.freeBytes)
		for j := range min(len(a.commits), len(b.commits)) {
			a.commits[j] += b.commits[j]
		}
	}
}

func (g *growth) series(every int64) Series {
	seconds := SampleEvery.Seconds() * float64(every)
	line := func(value func(s *step) float64) points {
		p := make(points, len(g.steps))
		for i := range g.steps {
			p[i] = math.NaN()
			if g.steps[i].known {
				p[i] = value(&g.steps[i])
			}
		}
		return p
	}
	const ms = 1000
	return Series{
		Appends:   line(func(s *step) float64 { return s.appends / seconds }),
		CommitMS:  line(func(s *step) float64 { return quantile(.99, g.bounds, s.commits) * ms }),
		Clients:   line(func(s *step) float64 { return s.clients }),
		SyncMS:    line(func(s *step) float64 { return s.syncTime / s.syncs * ms }),
		FreeBytes: line(func(s *step) float64 { return s.freeBytes }),
		Elections: line(func(s *step) float64 { return s.elections }),
	}
}

// quantile estimates a quantile from a histogram by linear interpolation within a bucket, as Prometheus does. It
// returns NaN for an empty histogram. The result never exceeds the histogram's last bucket bound.
func quantile(q float64, bounds []float64, upTo []uint64) float64 {
	if len(upTo) == 0 || len(bounds) != len(upTo) || upTo[len(upTo)-1] == 0 {
		return math.NaN()
	}
	rank := q * float64(upTo[len(upTo)-1])
	low, before := 0.0, 0.0
	for i, n := range upTo {
		if float64(n) >= rank {
			return low + (bounds[i]-low)*(rank-before)/(float64(n)-before)
		}
		low, before = bounds[i], float64(n)
	}
	return bounds[len(bounds)-1]
}
