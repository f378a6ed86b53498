package bench

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// Permanent measures how long SDK clients pause during a fault that nobody repairs. Unlike [Failover], it also has clients on the faulty
// server, and they have the SDK's default settings.
type Permanent struct {
	Fault       string // a key of PermanentFaults
	Repetitions int
	Interval    time.Duration // between two requests of one client in one conversation
	Calm        time.Duration // of load before the fault
	Observe     time.Duration // of load during the fault; the last requests get as long again to complete
	SyncDelay   time.Duration // of a slow disk
	Recovery    time.Duration // longest wait for a healthy cluster between repetitions
}

// PermanentFault describes a fault of the node that leads the most Raft groups, or of a front-end.
type PermanentFault struct {
	Help     string // empty if FailoverFaults describes it
	frontend bool
	in, out  bool // the directions in which the faulty server's packets are dropped
	oneLink  bool // they are dropped only on the link to one node
}

// PermanentFaults lists the faults of [Permanent] by name.
var PermanentFaults = map[string]PermanentFault{
	"kill":                 {},
	"pause":                {},
	"partition":            {in: true, out: true},
	"one-way":              {in: true},
	"one-way-out":          {Help: "block traffic from that node to all other servers", out: true},
	"link":                 {Help: "block traffic between that node and one other node", in: true, out: true, oneLink: true},
	"frontend-partition":   {Help: "block traffic between a front-end and all nodes", frontend: true, in: true, out: true},
	"frontend-one-way":     {Help: "block traffic from all nodes to a front-end", frontend: true, in: true},
	"frontend-one-way-out": {Help: "block traffic from a front-end to all nodes", frontend: true, out: true},
	"frontend-link":        {Help: "block traffic between a front-end and that node", frontend: true, in: true, out: true, oneLink: true},
	"slow-disk":            {Help: "delay every sync of that node's files by --sync-delay"},
}

// DefaultPermanent returns a light load, under which the pauses show timeouts instead of queues.
func DefaultPermanent() Permanent {
	return Permanent{
		Fault: "kill", Repetitions: 3, Interval: 500 * time.Millisecond, Calm: 5 * time.Second, Observe: 15 * time.Second,
		SyncDelay: 800 * time.Millisecond, Recovery: time.Minute,
	}
}

// Validate reports all invalid settings.
func (w Permanent) Validate() error {
	var errs valid.Errors
	if _, ok := PermanentFaults[w.Fault]; !ok {
		errs.Addf("fault: %q is not one of the permanent faults: %s", w.Fault, strings.Join(slices.Sorted(maps.Keys(PermanentFaults)), ", "))
	}
	errs.Within("repetitions", w.Repetitions, 1, 10_000)
	if w.Interval < time.Millisecond || min(w.Calm, w.Observe) < w.Interval {
		errs.Addf("interval must be at least 1ms, and no longer than calm and observe")
	}
	if w.SyncDelay <= 0 || w.Recovery <= 0 {
		errs.Addf("sync-delay and recovery must be positive")
	}
	return errs.Err()
}

// Require adds what the fault needs to the configuration of a cluster.
func (w Permanent) Require(cfg *target.Config) {
	f := PermanentFaults[w.Fault]
	cfg.Network = cfg.Network || f.in || f.out
	cfg.SlowDisks = cfg.SlowDisks || w.Fault == "slow-disk"
	cfg.Frontends = max(cfg.Frontends, 1)
}

// Run repeats the fault and reports one result. The cluster must have been spawned as [Permanent.Require] specifies.
func (w Permanent) Run(ctx context.Context, r *Run) error {
	if len(r.Target.Nodes) < 3 {
		return errors.New("failover: needs at least three nodes")
	}
	convs, err := r.conversationPerGroup(ctx)
	if err != nil {
		return err
	}
	res := r.result(ctx, "failover", "permanent "+w.Fault, map[string]any{
		"fault": w.Fault, "permanent": true, "repetitions": w.Repetitions, "conversations": len(convs),
		"interval_ms": w.Interval.Milliseconds(), "observe_ms": w.Observe.Milliseconds(),
	})
	if w.Fault == "slow-disk" {
		res.Config["sync_delay_ms"] = w.SyncDelay.Milliseconds()
	}
	var failures tally
	latencies := make(map[string]*Histogram)
	for i := range w.Repetitions {
		load := &pauseLoad{convs: convs, errors: &failures}
		values, err := w.repeat(ctx, r, load)
		if err != nil {
			return fmt.Errorf("%s, repetition %d: %w", w.Fault, i+1, err)
		}
		load.summarize(latencies, values)
		for name, v := range values {
			res.Values[name] = max(res.Values[name], v)
		}
		r.say("%s %d of %d: %.0f requests and deliveries are incomplete", w.Fault, i+1, w.Repetitions, values["incomplete"])
	}
	for name, h := range latencies {
		res.Latency[name] = h.Latency()
	}
	res.Errors = failures.counts()
	return r.Sink.Add(res)
}

// repeat runs the load through one fault, and counts leader changes and disconnections. It repairs the cluster after the load has ended.
func (w Permanent) repeat(ctx context.Context, r *Run, load *pauseLoad) (map[string]float64, error) {
	t := r.Target
	setup, cancel := context.WithTimeout(ctx, w.Recovery)
	defer cancel()
	if err := t.WaitHealthy(setup); err != nil {
		return nil, err
	}
	if err := t.WaitAnswers(setup); err != nil {
		return nil, err
	}
	t.WaitSpread(setup)
	place, err := t.Leader(setup)
	if err != nil {
		return nil, err
	}
	nodes := slices.Concat(t.Nodes[place:], t.Nodes[:place])
	witness := nodes[2] // no fault involves it
	defer load.close()
	if err := load.open(setup, r, w.Interval); err != nil {
		return nil, err
	}
	mono.Sleep(ctx, w.Calm)
	before, err := t.StatusFrom(ctx, witness.URL)
	if err != nil {
		return nil, err
	}
	load.fault = time.Since(load.begin)
	repair, err := w.inject(ctx, t, nodes)
	if err != nil {
		return nil, err
	}
	mono.Sleep(ctx, w.Observe)
	disconnections := load.finish(ctx, w.Observe)
	after, err := t.StatusFrom(ctx, witness.URL)
	if err != nil {
		return nil, err
	}
	return map[string]float64{"leader_changes": float64(after.Terms()) - float64(before.Terms()), "disconnections": float64(disconnections)}, repair()
}

// inject starts the fault. The first of the nodes leads the most Raft groups.
func (w Permanent) inject(ctx context.Context, t *target.Target, nodes []*target.Node) (repair func() error, _ error) {
	victim, peers := nodes[0], slices.Concat(nodes[1:], t.Frontends)
	restart := func() error { return errors.Join(victim.Kill(), whole(ctx, t, victim, w.Recovery)) }
	switch w.Fault {
	case "kill":
		return restart, victim.Kill()
	case "pause":
		return restart, victim.Signal(syscall.SIGSTOP) // older releases can exit when they resume after a long pause
	case "slow-disk":
		return func() error { return victim.DelaySyncs(0) }, victim.DelaySyncs(w.SyncDelay)
	}
	f := PermanentFaults[w.Fault]
	if f.frontend {
		victim, peers = t.Frontends[0], nodes
	}
	if f.oneLink {
		peers = peers[:1]
	}
	return t.Heal, t.Cut(victim, peers, f.in, f.out)
}

// conversationPerGroup creates conversations until each Raft group that has slots has one, and returns one per Raft group.
func (r *Run) conversationPerGroup(ctx context.Context) ([]chat.ConvID, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	status, err := r.Target.Status(ctx)
	if err != nil {
		return nil, err
	}
	found := make(map[int]chat.ConvID)
	for _, g := range status.Groups {
		for g.Slots > 0 && found[g.Group] == "" {
			ids, err := r.prepare(ctx, len(status.Groups))
			if err != nil {
				return nil, err
			}
			for _, id := range ids {
				group, err := r.Target.GroupOf(ctx, string(id))
				if err != nil {
					return nil, err
				}
				found[group] = id
			}
		}
	}
	if len(found) == 0 {
		return nil, errors.New("the cluster's status lists no Raft group with slots; use a newer chatnode binary")
	}
	return slices.Collect(maps.Values(found)), nil
}
