package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// StepOptions configure a workload that runs named steps on one or two clusters with a long history: [Maintenance] or [Scale].
type StepOptions struct {
	Steps       []string      // the measurements to take
	Window      time.Duration // of each measurement of continuous work
	EraseWithin time.Duration // storage.erase_within in the steps that wait for a purge
	Wait        time.Duration // the time limit of each step
}

// step is a measurement or a part of one. The clusters run it at once or take turns, so that the machine's state affects them equally.
type step[S any] struct {
	name  string
	turns int // of each cluster, or together
	run   func(S, context.Context) error
}

const together = 0

// steps lists the steps of a workload in order. The first one prepares the clusters, and always runs.
type steps[S interface{ endTurn(context.Context) error }] []step[S]

func (all steps[S]) validate(errs *valid.Errors, o StepOptions) {
	if min(o.Window, o.EraseWithin, o.Wait) < time.Second {
		errs.Addf("window, erase-within and wait must each be at least 1s")
	}
	for _, name := range o.Steps {
		if !slices.Contains(all.names(), name) {
			errs.Addf("steps: %q is not one of %s", name, strings.Join(all.names(), ", "))
		}
	}
}

func (all steps[S]) names() (names []string) {
	for _, s := range all[1:] {
		names = append(names, s.name)
	}
	return slices.Compact(names)
}

func (all steps[S]) run(ctx context.Context, r *Run, o StepOptions, clusters ...S) error {
	for i, s := range all {
		if i > 0 && !slices.Contains(o.Steps, s.name) {
			continue
		}
		r.say("%s", s.name)
		limited, cancel := context.WithTimeoutCause(ctx, o.Wait, fmt.Errorf("not finished after %v: increase --wait", o.Wait))
		turn := func(n int) error {
			c := clusters[n%len(clusters)]
			if err := s.run(c, limited); err != nil {
				return errors.Join(context.Cause(limited), err)
			}
			return c.endTurn(limited)
		}
		var err error
		if s.turns == together {
			err = each(len(clusters), len(clusters), turn)
		}
		for n := 0; n < s.turns*len(clusters) && err == nil; n++ {
			err = turn(n)
		}
		cancel()
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}

// subject is a cluster that the steps measure.
type subject struct {
	*Run
	texts []string
	res   Result
}

func (*subject) endTurn(context.Context) error { return nil }

// cpu returns the CPU seconds that the nodes use during a call.
func (s *subject) cpu(work func() error) (float64, error) {
	before := s.Target.Usage()
	err := work()
	return s.Target.Usage().Sub(before).CPU.Seconds(), errors.Join(err, s.Target.Alive())
}

// awaitPurge returns the bytes that the nodes write until they have purged all deleted messages, and their CPU seconds.
func (s *subject) awaitPurge(ctx context.Context) (bytes, seconds float64, err error) {
	written := launch.CountWrites(s.Target.PIDs())
	seconds, err = s.cpu(func() error { return poll(ctx, func() (bool, error) { return s.purged(ctx) }) })
	return float64(written()), seconds, err
}

// report writes the result of base, and then its own, which also has each value relative to that of base.
func (s *subject) report(base *subject) error {
	if base == s {
		return s.Sink.Add(s.res)
	}
	for name, value := range base.res.Values {
		if own, ok := s.res.Values[name]; ok && value > 0 {
			s.res.Values[name+"_ratio"] = own / value
		}
	}
	return errors.Join(s.Sink.Add(base.res), s.Sink.Add(s.res))
}
