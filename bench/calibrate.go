package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/chatnode/chatnode/bench/plan"
)

// Calibration measures the CPU figures of the capacity model, and checks the model's predictions. The check uses its own clusters, with
// other numbers of Raft groups and other rates than the measurement.
type Calibration struct {
	Binary   string
	Duration time.Duration // of each sample
	Progress Progress
}

// term pairs a figure with the sample that depends on it most.
type term struct {
	figure *float64
	sample sample
}

// Measure returns the built-in figures, with those for CPU time replaced by measurements.
func (c Calibration) Measure(ctx context.Context) (plan.Figures, error) {
	f, err := plan.Measured()
	if err != nil {
		return f, err
	}
	if c.Duration < time.Second || c.Duration > time.Minute {
		return f, fmt.Errorf("--duration: %v must be between 1s and 1m", c.Duration)
	}
	var terms []term
	add := func(figure *float64, s sample) { terms = append(terms, term{figure, s}) }
	err = c.on(ctx, 3, 12, func(s *sampler) {
		add(&f.ListMicros, s.lists(ctx, 200))
		add(&f.IdleNodeMicros, s.idle(ctx))
		add(&f.HeartbeatMicros, s.heartbeats(ctx, 2000))
		add(&f.MarkMicros, s.marks(ctx, 1000))
		light := s.sends(ctx, 100) // as in the following samples, whose costs add to this one
		f.CommitMillis = rounded(light.millis)
		add(&f.RoundMicros, light)
		add(&f.DeliveryCPUMicros, s.deliveries(ctx, 100))
		add(&f.ListUpdateMicros, s.mixed(ctx, only(func(b *Behavior) { b.SendEvery = sampleEvery }), sampleActive))
		add(&f.OpenMicros, s.mixed(ctx, only(func(b *Behavior) { b.OpenEvery = sampleEvery / 2 }), sampleActive))
		add(&f.PushMicros, s.mixed(ctx, only(func(b *Behavior) {
			b.SendEvery, b.Offline, b.Memberships = sampleEvery, 9, []Membership{{Count: 1, Members: 10}}
		}), sampleActive/2))
		// Full load comes last, because it leaves indexing and compaction to do.
		add(&f.AppendCPUMicros, s.full(ctx, s.convs))
		f.GroupAppendsMax = rounded(s.full(ctx, s.convs[:1]).Commands)
	})
	if err == nil {
		err = c.on(ctx, 3, 128, func(s *sampler) {
			add(&f.ListGroupMicros, s.lists(ctx, 100))
			add(&f.IdleReplicaMicros, s.idle(ctx))
			add(&f.EntryMicros, s.full(ctx, s.convs))
		})
	}
	if err == nil {
		err = c.on(ctx, 6, 12, func(s *sampler) { add(&f.ListNodeMicros, s.lists(ctx, 200)) })
	}
	fit(&f, terms)
	m := ThisMachine()
	f.Machine, f.Command = fmt.Sprintf("%d cores of %s, shared by the nodes and the load", m.Cores, m.CPU), "chatbench calibrate"
	return f, err
}

// The users of a sample of the mixed workload, and how often each of them acts.
const (
	sampleActive = 400
	sampleEvery  = 6 * time.Second
)

// only returns the behavior of users who do nothing but what `set` enables, and have no offline partners.
func only(set func(*Behavior)) Behavior {
	const never = 1000 * time.Hour
	b := DefaultBehavior()
	b.SendEvery, b.OpenEvery, b.ScrollEvery, b.ReconnectEvery, b.Offline = never, never, never, never, 0
	set(&b)
	return b
}

// fit sets the figures so that the model reproduces each term's sample. It solves the linear equations by Gauss-Seidel iteration. Noise
// can make a small cost appear negative, so a figure is at least 1 µs.
func fit(f *plan.Figures, terms []term) {
	for range 1000 {
		for _, t := range terms {
			*t.figure = 0
			without := t.sample.modeled(*f)
			*t.figure = 1
			*t.figure = max(1, (t.sample.cores-without)/(t.sample.modeled(*f)-without))
		}
	}
	for _, t := range terms {
		*t.figure = rounded(*t.figure)
	}
}

// rounded returns a positive number with three significant digits.
func rounded(v float64) float64 {
	exponent := int(math.Floor(math.Log10(v))) - 2
	if exponent < 0 {
		return math.Round(v*math.Pow10(-exponent)) / math.Pow10(-exponent)
	}
	return math.Round(v/math.Pow10(exponent)) * math.Pow10(exponent)
}

// The factors by which a prediction may differ from the measurement.
const (
	errorMax      = 2
	mixedErrorMax = 1.3
)

// Check compares the model's predictions with new runs, and writes a table of the results.
//
// At full load, the model grows the batches until the work fits the cores, which makes its prediction hard to miss. The last column
// therefore tests the costs alone, by giving the model the measured number of Raft log entries.
func (c Calibration) Check(ctx context.Context, f plan.Figures, w io.Writer) error {
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tw, "run\tRaft groups\tmessages/s\tpredicted cores\tmeasured cores\tratio\tratio with the measured batches")
	var wrong []string
	for _, groups := range []int{8, 64} {
		err := c.on(ctx, 3, groups, func(s *sampler) {
			check := func(name string, m sample, limit float64) {
				if s.err != nil {
					return
				}
				m.Cores = float64(runtime.NumCPU()) - m.loadCores
				p := f.Predict(m.Traffic)
				ratio, batched := (p.Store+p.Front)/m.cores, m.modeled(f)/m.cores
				fmt.Fprintf(tw, "%s\t%d\t%.0f\t%.3f\t%.3f\t%.2f\t%.2f\n", name, groups, m.Commands, p.Store+p.Front, m.cores, ratio, batched)
				if !(max(ratio, 1/ratio, batched, 1/batched) <= limit) {
					wrong = append(wrong, fmt.Sprintf("%s with %d Raft groups (limit: a factor of %g)", name, groups, limit))
				}
			}
			check("lists", s.lists(ctx, 150), errorMax)
			check("light load", s.sends(ctx, 150), errorMax)
			if groups == 8 {
				check("mixed", s.mixed(ctx, DefaultBehavior(), 2000), mixedErrorMax)
			}
			check("full load", s.full(ctx, s.convs), errorMax)
		})
		if err != nil {
			return errors.Join(err, tw.Flush())
		}
	}
	if err := tw.Flush(); err != nil || len(wrong) == 0 {
		return err
	}
	return fmt.Errorf("the model is wrong for %s; if the machine was busy, run again", strings.Join(wrong, ", "))
}
