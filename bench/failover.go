package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/internal/mono"
)

// Failover breaks a node again and again and measures, per conversation, how
// long appends were not acknowledged.
//
// Every probe conversation gets a message at a fixed interval, by a client on a
// node that is not broken. The gap of a conversation is the longest time from
// the fault, or from a later send, to that send's acknowledgement.
type Failover struct {
	Fault         string // one of FailoverFaults
	Repetitions   int
	Conversations int
	Interval      time.Duration // between two messages of a probe
	Calm          time.Duration // before each fault
	Pause         time.Duration // of a paused node, a partition, a storm of transfers
	Recovery      time.Duration // longest wait for the cluster to be whole again
}

// FailoverFaults are the faults with what they do.
var FailoverFaults = map[string]string{
	"kill":      "kill the node that leads the most Raft groups (SIGKILL), then restart it",
	"pause":     "suspend that node (SIGSTOP), and resume it after --pause",
	"stop":      "stop that node gracefully, then restart it",
	"partition": "block all traffic between that node and the others for --pause (requires root)",
	"one-way":   "block traffic from the other nodes to that node for --pause (requires root)",
	"replace":   "add a new node, and remove that node from the cluster",
	"transfer":  "transfer leadership repeatedly for --pause",
	"rolling":   "restart all nodes gracefully, one at a time",
	"manual":    "ask you to stop, kill or disconnect a node, and wait for that (requires --target)",
}

// CutsNetwork reports whether the fault needs a cluster with a network of its
// own.
func (w Failover) CutsNetwork() bool { return w.Fault == "partition" || w.Fault == "one-way" }

// Harmless reports whether the fault may be given to a cluster that was not made
// for the run.
func (w Failover) Harmless() bool { return w.Fault == "transfer" || w.Manual() }

// Manual reports whether the operator causes the fault.
func (w Failover) Manual() bool { return w.Fault == "manual" }

// ErrNotSpawned says that a fault is not for a cluster that others may use.
var ErrNotSpawned = errors.New("failover: this fault can be injected only into a spawned cluster; use --spawn, " +
	"or measure a running cluster with --fault transfer or --fault manual")

// DefaultFailover kills a leader twenty times.
func DefaultFailover() Failover {
	return Failover{
		Fault: "kill", Repetitions: 20, Conversations: 40, Interval: 10 * time.Millisecond,
		Calm: time.Second, Pause: 3 * time.Second, Recovery: time.Minute,
	}
}

// Validate reports every fault at once.
func (w Failover) Validate() error {
	var errs valid.Errors
	if PermanentFaults[w.Fault].Help != "" {
		errs.Addf("fault: %q requires --permanent", w.Fault)
	} else if _, ok := FailoverFaults[w.Fault]; !ok {
		errs.Addf("fault: %q is not one of %s", w.Fault,
			strings.Join(slices.Sorted(maps.Keys(FailoverFaults)), ", "))
	}
	errs.Within("repetitions", w.Repetitions, 1, 10_000)
	errs.Within("conversations", w.Conversations, 1, 10_000)
	if w.Interval < time.Millisecond || w.Calm <= 0 || w.Pause <= 0 || w.Recovery <= 0 {
		errs.Addf("interval (at least 1ms), calm, pause and recovery must be positive")
	}
	return errs.Err()
}

// shortestGap is the shortest gap that is called one. A conversation whose gap
// is below it, or below the longest of the calm time before, did not notice the
// fault.
const shortestGap = 10 * time.Millisecond

// Suits returns an error unless the fault is for a temporary cluster of that many nodes, or with 0 for an existing cluster.
func (w Failover) Suits(spawned int) error {
	switch {
	case spawned == 0 && !w.Harmless():
		return ErrNotSpawned
	case spawned > 0 && w.Manual():
		return errors.New("failover: the fault manual requires --target; use --fault kill for a temporary cluster")
	case spawned > 0 && spawned < 3:
		return errors.New("failover: needs at least three nodes")
	}
	return nil
}

// check returns an error unless the cluster can take the fault.
func (w Failover) check(ctx context.Context, t *target.Target) error {
	if t.Spawned() {
		return w.Suits(len(t.Nodes))
	}
	if err := w.Suits(0); err != nil {
		return err
	}
	// People may depend on this cluster, so it must have a replica to spare in every Raft group.
	s, err := t.Status(ctx)
	if err != nil {
		return fmt.Errorf("failover: cannot read the cluster's status, which requires the auth secret or an administrator's token: %w", err)
	}
	if s.Health != "healthy" {
		return fmt.Errorf("failover: the cluster is %s, so a fault could cause an outage; repair it first: %s", s.Health, strings.Join(s.Reasons, "; "))
	}
	for _, g := range s.Groups {
		if n := g.RunningVoters(); n < 3 {
			return fmt.Errorf("failover: needs at least three nodes with a replica of each Raft group, but Raft group %d has %d", g.Group, n)
		}
	}
	return nil
}

// Run repeats the fault and gives one result.
func (w Failover) Run(ctx context.Context, r *Run) error {
	if err := w.check(ctx, r.Target); err != nil {
		return err
	}
	p, err := w.open(ctx, r)
	if err != nil {
		return err
	}
	defer p.close()
	gaps, worst, calm := NewHistogram(), NewHistogram(), NewHistogram()
	rnd := rand.New(rand.NewPCG(r.Seed, 5))
	for i := range w.Repetitions {
		quiet := NewHistogram()
		one, err := p.repeat(ctx, rnd, quiet)
		if err != nil {
			return fmt.Errorf("repetition %d: %w", i+1, err)
		}
		calm.Merge(quiet)
		most, before := time.Duration(0), gaps.Count()
		least := max(shortestGap, quiet.At(100))
		for _, g := range one {
			most = max(most, g)
			if g >= least {
				gaps.Record(g)
			}
		}
		worst.Record(most)
		r.say("%s %d of %d: %d of %d conversations affected, longest gap %v", w.Fault, i+1, w.Repetitions,
			gaps.Count()-before, len(one), most.Round(time.Millisecond))
	}
	res := r.result(ctx, "failover", w.Fault, map[string]any{
		"fault": w.Fault, "repetitions": w.Repetitions, "conversations": w.Conversations,
		"interval_ms": float64(w.Interval) / 1e6, "pause_ms": float64(w.Pause) / 1e6,
	})
	res.count(p.acked.Load(), time.Since(p.begin))
	res.Latency["gap"], res.Latency["worst_gap"], res.Latency["calm"] = gaps.Latency(), worst.Latency(), calm.Latency()
	res.Values["affected_per_repetition"] = float64(gaps.Count()) / float64(w.Repetitions)
	res.Series, res.Marks = p.series(), p.marks
	res.Errors = p.errors.counts()
	return r.Sink.Add(res)
}

// repeat waits for a whole cluster, measures a calm time, breaks it and gives
// the gap of every conversation.
func (p *probes) repeat(ctx context.Context, rnd *rand.Rand, calm *Histogram) ([]time.Duration, error) {
	healthy, cancel := context.WithTimeout(ctx, p.w.Recovery)
	defer cancel()
	if err := p.r.Target.WaitHealthy(healthy); err != nil {
		return nil, err
	}
	victim, err := p.r.Target.Leader(ctx)
	if err != nil {
		return nil, err
	}
	if p.r.Target.Spawned() { // the addresses of a running cluster do not tell which node is which
		p.avoid.Store(int32(victim))
	}
	start := time.Now()
	if err := p.recovered(ctx, start); err != nil {
		return nil, err
	}
	p.measure(time.Now())
	// The moment of the fault is drawn, so that it does not fall into step
	// with anything periodic.
	if !mono.Sleep(ctx, p.w.Calm+time.Duration(rnd.Int64N(int64(p.w.Calm)))) {
		return nil, ctx.Err()
	}
	for _, g := range p.gaps() {
		calm.Record(g)
	}
	if err := p.breakNode(ctx, victim, rnd); err != nil {
		return nil, err
	}
	gaps := p.gaps()
	p.avoid.Store(-1)
	return gaps, nil
}

// breakNode injects the fault, waits until everything is served again, and
// repairs it.
func (p *probes) breakNode(ctx context.Context, victim int, rnd *rand.Rand) error {
	n := p.r.Target.Nodes[victim]
	if !p.w.Harmless() { // the other faults have no victim, and set their own marks
		p.mark(p.w.Fault + " " + n.ID)
	}
	fault := time.Now()
	p.measure(fault)
	switch p.w.Fault {
	case "manual":
		return p.manual(ctx)
	case "kill":
		return p.restart(ctx, n, n.Kill)
	case "stop":
		return p.restart(ctx, n, n.Stop)
	case "pause":
		if err := n.Signal(syscall.SIGSTOP); err != nil {
			return err
		}
		return p.repair(ctx, fault, "continue "+n.ID, func() error { return n.Signal(syscall.SIGCONT) })
	case "partition", "one-way":
		if err := p.r.Target.Cut(n, p.r.Target.Nodes, true, p.w.Fault == "partition"); err != nil {
			return err
		}
		return p.repair(ctx, fault, "heal "+n.ID, p.r.Target.Heal)
	case "replace":
		return p.replace(ctx, victim)
	case "rolling":
		return p.rolling(ctx)
	default:
		return p.storm(ctx, rnd)
	}
}

// servedAgain is how long a conversation must have been served after a fault for
// its gap to be over.
const servedAgain = 300 * time.Millisecond

func (p *probes) restart(ctx context.Context, n *target.Node, end func() error) error {
	if err := end(); err != nil {
		return err
	}
	if err := p.recovered(ctx, time.Now().Add(servedAgain)); err != nil {
		return err
	}
	p.mark("start " + n.ID)
	return whole(ctx, p.r.Target, n, p.w.Recovery)
}

// repair undoes a fault when the pause is over.
func (p *probes) repair(ctx context.Context, fault time.Time, mark string, undo func() error) error {
	mono.Sleep(ctx, p.w.Pause)
	p.mark(mark)
	if err := cmp.Or(undo(), ctx.Err()); err != nil {
		return err
	}
	return p.recovered(ctx, fault.Add(p.w.Pause+servedAgain))
}

// replace gives the place of a node to a new one.
func (p *probes) replace(ctx context.Context, victim int) error {
	ctx, cancel := context.WithTimeout(ctx, p.w.Recovery)
	defer cancel()
	n, err := p.r.Target.Replace(ctx, p.r.Target.Nodes[victim])
	if err != nil {
		return err
	}
	p.mark(n.ID + " is in its place")
	if err := p.redial(ctx, victim); err != nil {
		return err
	}
	return p.recovered(ctx, time.Now().Add(servedAgain))
}

func (p *probes) rolling(ctx context.Context) error {
	for i, n := range p.r.Target.Nodes {
		p.avoid.Store(int32(i))
		if err := p.recovered(ctx, time.Now()); err != nil { // what went by the old way is answered
			return err
		}
		p.mark("restart " + n.ID)
		if err := n.Stop(); err != nil {
			return err
		}
		if err := whole(ctx, p.r.Target, n, p.w.Recovery); err != nil {
			return err
		}
		// Its own client must be back before it is used again: the time that a
		// client takes to come back is not the cluster's.
		if _, err := p.client(i).Ping(ctx); err != nil {
			return err
		}
	}
	return p.recovered(ctx, time.Now().Add(servedAgain))
}

// stormStep is the time between two transfers of a storm.
const stormStep = 50 * time.Millisecond

func (p *probes) storm(ctx context.Context, rnd *rand.Rand) error {
	s, err := p.r.Target.Status(ctx)
	if err != nil {
		return err
	}
	p.mark("transfers")
	transferred, refusal := false, errors.New("--pause is too short")
	for end := time.Now().Add(p.w.Pause); time.Now().Before(end); {
		g := s.Groups[rnd.IntN(len(s.Groups))]
		if g.Group != 0 && len(g.Replicas) > 0 {
			// Refused while another transfer of the group is under way, or when
			// it leads already: a storm does not ask.
			refusal = p.r.Target.Transfer(ctx, g.Group, g.Replicas[rnd.IntN(len(g.Replicas))].Node)
			transferred = transferred || refusal == nil
		}
		if !mono.Sleep(ctx, stormStep) {
			return ctx.Err()
		}
	}
	if !transferred {
		return fmt.Errorf("no leadership was transferred, so there is no failover to measure: %w", refusal)
	}
	p.mark("end")
	return p.recovered(ctx, time.Now().Add(servedAgain))
}
