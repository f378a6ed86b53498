package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	turnMax      = 100 * time.Millisecond
	suspendedMax = 300 * time.Millisecond // per round; a longer suspension could cause Raft elections
)

// Turns compares the append rates of several clusters on a machine whose speed varies. The clusters take short turns and are suspended in
// between, so the machine's state affects them equally. A second cluster of the main binary is the control, which shows the method's error.
//
// Timers keep running during a suspension, so work that is paced by the clock, such as search indexing, weighs more than it usually does.
type Turns struct {
	Against   string // another chatnode binary
	JetStream string // nats-server, which runs with and without syncing each message
	PeerBench string // drives JetStream

	Outstanding      []int // requests in flight; each number is a separate measurement
	Pipelined        bool  // over a few connections, instead of one request on each
	Conversations    int
	Bytes            int           // of a message
	Warmup, Duration time.Duration // for which each cluster runs
}

// DefaultTurns returns the workload used for the published ratios.
func DefaultTurns() Turns {
	t := DefaultThroughput()
	return Turns{
		PeerBench: "peerbench", Outstanding: []int{1, 64, 1024}, Conversations: t.Conversations, Bytes: t.Bytes, Warmup: time.Second, Duration: 8 * time.Second,
	}
}

// load returns the closed loop that each cluster serves.
func (w Turns) load() Throughput {
	t := Throughput{Outstanding: w.Outstanding, Conversations: w.Conversations, Bytes: w.Bytes, Warmup: w.Warmup, Duration: w.Duration}
	if !w.Pipelined {
		t.Connections = math.MaxInt
	}
	return t
}

// Validate reports every fault at once.
func (w Turns) Validate() error {
	var errs valid.Errors
	if w.JetStream != "" && w.Pipelined {
		errs.Addf("pipelined: JetStream is compared only with one request per connection; use chatbench compare for other workloads")
	}
	return errors.Join(errs.Err(), w.load().Validate())
}

// contender is a cluster whose clients keep a fixed number of appends in flight.
type contender struct {
	name   string
	pids   []int
	start  func() error
	counts func() (acknowledged, failed int64, err error)
	stop   func() error
	finish func(*Result) // adds what only this kind of cluster reports

	ran time.Duration
}

// Run reports one result per cluster and number of requests. The last is that of the main binary. Its values are its ratios to the others.
func (w Turns) Run(ctx context.Context, r *Run) (err error) {
	runs, binaries := map[string]*Run{"binary": r}, map[string]string{"control": ""}
	if w.Against != "" {
		binaries["against"] = w.Against
	}
	var starting errgroup.Group // a new cluster mostly waits for its leaders to be spread
	for name, binary := range binaries {
		run := &Run{Seed: r.Seed}
		runs[name] = run
		starting.Go(func() (failed error) {
			if run.Target, failed = r.Target.Twin(ctx, binary); failed != nil {
				return fmt.Errorf("start the cluster %q: %w", name, failed)
			}
			return nil
		})
		defer func() {
			if run.Target != nil {
				err = errors.Join(err, run.Target.Close())
			}
		}()
	}
	if err := starting.Wait(); err != nil {
		return err
	}
	for _, n := range w.Outstanding {
		r.say("%d outstanding", n)
		if err := w.point(ctx, r, runs, n); err != nil {
			return err
		}
	}
	return nil
}

func (w Turns) point(ctx context.Context, r *Run, runs map[string]*Run, n int) (err error) {
	var all []*contender
	defer func() {
		for _, c := range all {
			err = errors.Join(err, c.signal(syscall.SIGCONT), c.stop())
		}
	}()
	for _, name := range []string{"jetstream_always", "jetstream_default", "against", "control", "binary"} {
		var c *contender
		if run := runs[name]; run != nil {
			c, err = w.chatnode(ctx, run, n)
		} else if sync, ok := jetStreamSyncs[name]; ok && w.JetStream != "" {
			c, err = w.jetStream(ctx, r, sync, n)
		} else {
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		c.name, all = name, append(all, c)
	}
	results, err := w.measure(ctx, r, all, n)
	if err != nil {
		return err
	}
	addRatios(results)
	for _, res := range results {
		err = errors.Join(err, r.Sink.Add(res))
	}
	return err
}

func (w Turns) chatnode(ctx context.Context, r *Run, n int) (*contender, error) {
	load := w.load()
	convs, err := r.prepare(ctx, load.Conversations)
	if err != nil {
		return nil, err
	}
	clients, err := r.dial(ctx, load.connections(len(r.Target.Nodes), n), inFlight(n+1))
	if err != nil {
		return nil, err
	}
	l := newLoop(ctx, load, convs, clients, n, r.Seed)
	l.phase.Store(measuring)
	elections := r.elections(ctx)
	return &contender{
		pids:   r.Target.PIDs(),
		start:  func() error { l.start(); return nil },
		counts: func() (int64, int64, error) { return l.done.Load(), l.errors.total.Load(), r.Target.Alive() },
		stop:   func() error { l.phase.Store(stopping); l.drain(ctx); return nil },
		finish: func(res *Result) {
			res.Versions.System = r.systemVersion(ctx)
			elections(res)
			if lags, err := r.Target.Metric(ctx, indexLagMetric); err == nil && len(lags) > 0 {
				res.Values["index_lag_max_seconds"] = slices.Max(lags)
			}
		},
	}, nil
}

// measure runs the warm-up and the measurement, and resumes all clusters.
func (w Turns) measure(ctx context.Context, r *Run, all []*contender, n int) ([]Result, error) {
	results := make([]Result, len(all))
	for i, c := range all { // this may ask a node, so it precedes the suspension
		results[i] = r.result(ctx, "turns", fmt.Sprintf("%d outstanding, %s", n, c.name), map[string]any{
			"cluster": c.name, "outstanding": n, "pipelined": w.Pipelined, "conversations": w.Conversations, "payload_bytes": textBytes(w.Bytes),
		})
	}
	for _, c := range all {
		if err := errors.Join(c.signal(syscall.SIGSTOP), c.start()); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
	}
	before, err := takeTurns(ctx, all, w.Warmup)
	if err != nil {
		return nil, err
	}
	after, err := takeTurns(ctx, all, w.Duration)
	for _, c := range all {
		err = errors.Join(err, c.signal(syscall.SIGCONT))
	}
	for i := 0; i < len(all) && err == nil; i++ {
		res, appends, used := &results[i], after[i].appends-before[i].appends, after[i].used.Sub(before[i].used)
		if appends == 0 || after[i].failed > 0 {
			return nil, fmt.Errorf("%s acknowledged %d appends, and %d failed: try a longer --duration on an idle machine", all[i].name, appends, after[i].failed)
		}
		res.count(appends, after[i].ran-before[i].ran)
		res.Resources = Resources{NodeCPUSeconds: used.CPU.Seconds(), NodeCPUPerOpUS: used.CPU.Seconds() * 1e6 / float64(appends), NodeRSSBytes: used.RSS}
		all[i].finish(res)
	}
	return results, err
}

// turnTotals is what a contender has done in all its turns.
type turnTotals struct {
	appends, failed int64
	ran             time.Duration
	used            launch.Usage
}

// takeTurns lets each of the suspended contenders run for the duration d in total, and returns their totals.
func takeTurns(ctx context.Context, all []*contender, d time.Duration) ([]turnTotals, error) {
	turn := min(turnMax, suspendedMax/time.Duration(len(all)-1))
	for ; d > 0; d -= turn {
		for _, c := range all {
			began := time.Now()
			err := c.signal(syscall.SIGCONT)
			mono.Sleep(ctx, turn)
			if err = errors.Join(err, c.signal(syscall.SIGSTOP), ctx.Err()); err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}
			c.ran += time.Since(began)
		}
	}
	totals := make([]turnTotals, len(all))
	for i, c := range all {
		appends, failed, err := c.counts()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		totals[i] = turnTotals{appends, failed, c.ran, launch.Used(c.pids, "")}
	}
	return totals, nil
}

func (c *contender) signal(s syscall.Signal) (err error) {
	for _, pid := range c.pids {
		err = errors.Join(err, syscall.Kill(pid, s))
	}
	return err
}

// addRatios adds to the last result its ratios to the others. For the control, it adds the ratio's distance from 1.
func addRatios(results []Result) {
	main := &results[len(results)-1]
	for name, of := range map[string]func(*Result) float64{
		"rate":   func(r *Result) float64 { return r.Rate },
		"cpu":    func(r *Result) float64 { return r.Resources.NodeCPUPerOpUS },
		"memory": func(r *Result) float64 { return float64(r.Resources.NodeRSSBytes) },
	} {
		for i := range results[:len(results)-1] {
			switch other := &results[i]; {
			case of(other) == 0: // only Linux reports the CPU time and memory of other processes
			case other.Config["cluster"] == "control":
				main.Values[name+"_control_error"] = math.Abs(of(main)/of(other) - 1)
			default:
				main.Values[fmt.Sprintf("%s_ratio_%s", name, other.Config["cluster"])] = of(main) / of(other)
			}
		}
	}
}
