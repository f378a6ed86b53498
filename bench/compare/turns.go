package compare

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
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
	Config             // only JetStream, PeerBench, Bytes, Conversations and Duration apply
	Against     string // another chatnode binary
	Outstanding []int  // requests in flight; each number is a separate measurement
	Pipelined   bool   // over a few connections, instead of one request on each
	Warmup      time.Duration
}

// DefaultTurns returns the workload used for the published ratios.
func DefaultTurns() Turns {
	w := Turns{Config: DefaultConfig(), Outstanding: []int{1, 64, 1024}, Warmup: time.Second}
	w.Duration = 8 * time.Second
	return w
}

// load returns the closed loop that each cluster serves.
func (w Turns) load() bench.Throughput {
	load := w.closedLoop(w.Pipelined, w.Outstanding...)
	load.Warmup = w.Warmup
	return load
}

// Validate reports every fault at once.
func (w Turns) Validate() error {
	var errs valid.Errors
	if w.JetStream != "" && w.Pipelined {
		errs.Addf("pipelined: JetStream is compared only with one request per connection; use chatbench compare for other workloads")
	}
	return errors.Join(errs.Err(), w.load().Validate())
}

// contender is a cluster that takes turns.
type contender struct {
	*bench.Contender
	name string
	ran  time.Duration
}

// Run reports one result per cluster and number of requests. The last is that of the main binary. Its values are its ratios to the others.
func (w Turns) Run(ctx context.Context, r *bench.Run) (err error) {
	runs, binaries := map[string]*bench.Run{"binary": r}, map[string]string{"control": ""}
	if w.Against != "" {
		binaries["against"] = w.Against
	}
	var starting errgroup.Group // a new cluster mostly waits for its leaders to be spread
	for name, binary := range binaries {
		run := &bench.Run{Seed: r.Seed}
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
		if r.Progress != nil {
			r.Progress("%d outstanding", n)
		}
		if err := w.point(ctx, r, runs, n); err != nil {
			return err
		}
	}
	return nil
}

func (w Turns) point(ctx context.Context, r *bench.Run, runs map[string]*bench.Run, n int) (err error) {
	var all []*contender
	defer func() {
		for _, c := range all {
			err = errors.Join(err, c.signal(syscall.SIGCONT), c.Stop())
		}
	}()
	status, err := r.Target.Status(ctx)
	if err != nil {
		return err
	}
	peers, work := DefaultConfig(), Work{Kind: "clients", Outstanding: n}
	peers.PeerBench, peers.JetStream, peers.Bytes, peers.Groups = w.PeerBench, w.JetStream, w.Bytes, len(status.Groups)-1
	systems := peers.systems(work)[1:]
	for _, name := range []string{"against", "control", "binary"} {
		if run := runs[name]; run != nil {
			contend := func(ctx context.Context, _ Work) (*bench.Contender, error) { return w.load().Contend(ctx, run, n) }
			systems = append(systems, system{name: name, contend: contend})
		}
	}
	for _, s := range systems {
		c, err := s.contend(ctx, work)
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		all = append(all, &contender{Contender: c, name: strings.ReplaceAll(s.name, "-", "_")})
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

// measure runs the warm-up and the measurement, and resumes all clusters.
func (w Turns) measure(ctx context.Context, r *bench.Run, all []*contender, n int) ([]bench.Result, error) {
	results := make([]bench.Result, len(all))
	for i, c := range all { // this may ask a node, so it precedes the suspension
		results[i] = r.NewResult(ctx, "turns", fmt.Sprintf("%d outstanding, %s", n, c.name), map[string]any{
			"cluster": c.name, "outstanding": n, "pipelined": w.Pipelined, "conversations": w.Conversations, "payload_bytes": min(w.Bytes, 4*chat.TextRunesMax),
		})
	}
	for _, c := range all {
		if err := errors.Join(c.signal(syscall.SIGSTOP), c.Start()); err != nil {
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
		res.Count, res.Seconds = appends, (after[i].ran - before[i].ran).Seconds()
		res.Rate = float64(appends) / res.Seconds
		res.Resources = bench.Resources{NodeCPUSeconds: used.CPU.Seconds(), NodeCPUPerOpUS: used.CPU.Seconds() * 1e6 / float64(appends), NodeRSSBytes: used.RSS}
		all[i].Finish(res)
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
		appends, failed, err := c.Counts()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		totals[i] = turnTotals{appends, failed, c.ran, launch.Used(c.PIDs, "")}
	}
	return totals, nil
}

func (c *contender) signal(s syscall.Signal) (err error) {
	for _, pid := range c.PIDs {
		err = errors.Join(err, syscall.Kill(pid, s))
	}
	return err
}

// addRatios adds to the last result its ratios to the others. For the control, it adds the ratio's distance from 1.
func addRatios(results []bench.Result) {
	main := &results[len(results)-1]
	for name, of := range map[string]func(*bench.Result) float64{
		"rate":   func(r *bench.Result) float64 { return r.Rate },
		"cpu":    func(r *bench.Result) float64 { return r.Resources.NodeCPUPerOpUS },
		"memory": func(r *bench.Result) float64 { return float64(r.Resources.NodeRSSBytes) },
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
