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
		light := s.sends(ctx, 300)
		f.CommitMillis = rounded(light.millis)
		add(&f.RoundMicros, light)
		add(&f.DeliveryCPUMicros, s.deliveries(ctx, 100))
		add(&f.ListUpdateMicros, s.listUpdates(ctx, 100))
		add(&f.PushMicros, s.mixed(ctx, pushesOnly(), 200))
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

// pushesOnly returns the behavior of users who do nothing but write to offline users.
func pushesOnly() Behavior {
	const never = 1000 * time.Hour
	b := DefaultBehavior()
	b.SendEvery, b.OpenEvery, b.ScrollEvery, b.ReconnectEvery = 10*time.Second, never, never, never
	b.Offline, b.Memberships = 5, []Membership{{Count: 1, Members: 6}}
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

// errorMax is the factor by which a prediction may differ from the measurement.
const errorMax = 2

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
			check := func(name string, m sample) {
				if s.err != nil {
					return
				}
				m.Cores = float64(runtime.NumCPU()) - m.loadCores
				p := f.Predict(m.Traffic)
				ratio, batched := (p.Store+p.Front)/m.cores, m.modeled(f)/m.cores
				fmt.Fprintf(tw, "%s\t%d\t%.0f\t%.3f\t%.3f\t%.2f\t%.2f\n", name, groups, m.Commands, p.Store+p.Front, m.cores, ratio, batched)
				if !(max(ratio, 1/ratio, batched, 1/batched) <= errorMax) {
					wrong = append(wrong, fmt.Sprintf("%s with %d Raft groups", name, groups))
				}
			}
			check("lists", s.lists(ctx, 150))
			check("light load", s.sends(ctx, 150))
			if groups == 8 {
				check("mixed", s.mixed(ctx, DefaultBehavior(), 500))
			}
			check("full load", s.full(ctx, s.convs))
		})
		if err != nil {
			return errors.Join(err, tw.Flush())
		}
	}
	if err := tw.Flush(); err != nil || len(wrong) == 0 {
		return err
	}
	return fmt.Errorf("the model is wrong by more than a factor of %d for %s; if the machine was busy, run again", errorMax, strings.Join(wrong, ", "))
}
