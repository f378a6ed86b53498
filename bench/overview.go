package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Overview is a short series of latency and failover measurements, whose results make one report.
//
// It is safe for a cluster that others use: the rates are fixed, it causes only the faults in Faults, and it deletes its conversations.
type Overview struct {
	Rates       []float64     // messages per second; each is one latency measurement
	Duration    time.Duration // of each latency measurement
	Faults      []string      // keys of FailoverFaults; each is one failover measurement
	Repetitions int           // of each fault, except the manual one
}

// lightRate is a number of messages per second that a cluster can take in addition to its users' load.
const lightRate = 200

// DefaultOverview returns the measurements for a kind of cluster. An existing cluster gets only a light load, and no fault.
func DefaultOverview(kind ClusterKind) Overview {
	o := Overview{Rates: []float64{lightRate}, Duration: 30 * time.Second, Repetitions: 8}
	if kind == Temporary {
		o.Rates = append(o.Rates, 10*lightRate)
		o.Faults = []string{"kill", "pause", "stop"}
	}
	return o
}

// overviewStep is one measurement of an [Overview].
type overviewStep struct {
	Workload
	title    string
	expected time.Duration // on a healthy cluster
}

// Failovers returns the measurement for each fault.
func (o Overview) Failovers() []Failover {
	var all []Failover
	for _, fault := range o.Faults {
		w := DefaultFailover()
		w.Fault, w.Repetitions, w.Conversations = fault, o.Repetitions, 20
		w.Interval = time.Duration(w.Conversations) * time.Second / lightRate
		if w.Manual() {
			w.Repetitions, w.Recovery = 1, 2*time.Minute
		}
		all = append(all, w)
	}
	return all
}

func (o Overview) steps() []overviewStep {
	var steps []overviewStep
	for _, rate := range o.Rates {
		w := DefaultLatency()
		w.Rates, w.Shares, w.Conversations, w.Duration = []float64{rate}, nil, 50, o.Duration
		steps = append(steps, overviewStep{w, fmt.Sprintf("latency at %g messages per second", rate), w.Warmup + w.Duration})
	}
	for _, w := range o.Failovers() {
		expected := time.Duration(w.Repetitions) * 4 * time.Second
		if w.Manual() {
			expected = time.Minute
		}
		steps = append(steps, overviewStep{w, fmt.Sprintf("failover (%s)", w.Fault), expected})
	}
	return steps
}

// Validate reports the invalid settings of the first step that has any.
func (o Overview) Validate() error {
	if len(o.Rates) == 0 {
		return errors.New("rate: at least one number is required")
	}
	for _, step := range o.steps() {
		if err := step.Validate(); err != nil {
			return err
		}
	}
	return nil
}

// Run takes the measurements in order, until one fails or ctx is canceled. In any case, it then cleans up and passes on the finished
// results. The first result has the warnings and notes of the run.
func (o Overview) Run(ctx context.Context, r *Run) error {
	for _, w := range o.Failovers() {
		if err := w.check(ctx, r.Target); err != nil {
			return err
		}
	}
	var warnings []string
	if s, err := r.Target.Status(ctx); err == nil && s.Health != "healthy" {
		warnings = append(warnings, fmt.Sprintf("The cluster was %s when the run began: %s.", s.Health, strings.Join(s.Reasons, "; ")))
		r.notify("%s", warnings[0])
	}

	var results []Result
	sink := r.Sink
	r.Sink = SinkFunc(func(res Result) error {
		if res.Count == 0 {
			return fmt.Errorf("the cluster acknowledged no message; errors by code: %v", res.Errors)
		}
		results = append(results, res)
		return nil
	})
	unfinished, err := o.measure(ctx, r)
	r.Sink = sink
	if err != nil {
		warnings = append(warnings, incompleteWarning(ctx, unfinished, err))
	}

	leftBehind, cleanupErr := r.cleanUp(ctx)
	err = errors.Join(err, cleanupErr)
	if len(results) > 0 {
		results[0].Warnings, results[0].Notes = warnings, append(o.limits(r), leftBehind)
	}
	for _, res := range results {
		err = errors.Join(err, sink.Add(res))
	}
	return err
}

// measure runs the steps. After an error, it returns those that have no result.
func (o Overview) measure(ctx context.Context, r *Run) (unfinished []overviewStep, _ error) {
	steps := o.steps()
	var left time.Duration
	for _, step := range steps {
		left += step.expected
	}
	for i, step := range steps {
		r.say("Step %d of %d: %s. About %v to go.", i+1, len(steps), step.title, left.Round(time.Second))
		left -= step.expected
		// Clients retry for as long as they may, so a cluster that fails midway would otherwise stall the run.
		limit := 3*step.expected + 3*time.Minute
		limited, cancel := context.WithTimeout(ctx, limit)
		err := step.Run(limited, r)
		if err != nil && errors.Is(limited.Err(), context.DeadlineExceeded) {
			err = fmt.Errorf("no result within %v: %w", limit, err)
		}
		cancel()
		if err != nil {
			return steps[i:], fmt.Errorf("%s: %w", step.title, err)
		}
	}
	return nil, nil
}

func incompleteWarning(ctx context.Context, unfinished []overviewStep, cause error) string {
	var titles []string
	for _, step := range unfinished {
		titles = append(titles, step.title)
	}
	missing := strings.Join(titles, ", ")
	if ctx.Err() != nil {
		return fmt.Sprintf("The run was interrupted, and did not measure %s.", missing)
	}
	firstLine, _, _ := strings.Cut(cause.Error(), "\n") // the rest may be a node's log
	return fmt.Sprintf("The run failed, and did not measure %s. The error was: %s", missing, firstLine)
}

// limits returns sentences about what the measurements do not show.
func (o Overview) limits(r *Run) []string {
	var notes []string
	switch {
	case len(o.Faults) == 0 && !r.Target.Spawned():
		notes = append(notes, "Failover was not measured, because chatbench disturbs an existing cluster only on request. "+
			"Add --fault manual to stop a node yourself, or --fault transfer to measure planned changes of leader.")
	case len(o.Faults) == 0 && len(r.Target.Nodes) < 3:
		notes = append(notes, "Failover was not measured, because it needs at least three nodes.")
	case len(o.Faults) == 0:
		notes = append(notes, "Failover was not measured, because the command asked for no fault.")
	case slices.Contains(o.Faults, "manual"):
		notes = append(notes, "The pause after the manual fault includes the time that the failed node's clients needed to reconnect.")
	case r.Target.Spawned():
		notes = append(notes, "The pauses are those of clients on the other nodes. Clients of the failed node must also notice the failure and "+
			"reconnect, which takes much longer after a hang. chatbench failover --permanent measures that.",
			"The other nodes notice a killed process at once, because its connections close. A machine that loses power is like a hang.")
	default:
		notes = append(notes, "No node failed in this run. A crash or a hang causes a longer pause than a transfer. Add --fault manual to measure one.")
	}
	return append(notes, "The run did not measure the cluster's capacity (see chatbench mixed), "+
		"and did not check for lost messages after a fault (see chatbench chaos).")
}
