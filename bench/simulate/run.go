package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
)

// The rules that the simulator checks in addition to those of the packages check and workload.
const (
	ruleSetup       check.Rule = "setup"       // the cluster or the workload does not start
	ruleExit        check.Rule = "exit"        // a process exits although no fault explains it
	ruleFault       check.Rule = "fault"       // the cluster does not react to a fault as documented
	ruleOverwritten check.Rule = "overwritten" // an applied log entry changes
	ruleState       check.Rule = "state"       // replicas with the same applied index have different rows
	ruleHealth      check.Rule = "health"      // the status is not healthy after the faults, or is healthy although messages are missing
	ruleCheck       check.Rule = "check"       // chatnode check rejects the data directories
	ruleHistories   check.Rule = "histories"   // running nodes serve two histories
	ruleRecover     check.Rule = "recover"     // chatnode recover fails, or omits a message that a data directory contains
	ruleCrash       check.Rule = "crash"       // a goroutine panics, or virtual time stops

	ruleAvailability check.Rule = "availability" // a client pauses for too long although a majority is healthy
	ruleTolerance    check.Rule = "tolerance"    // the cluster does not survive a loss that its status allows
	ruleDurable      check.Rule = "durable"      // a power cut would lose a committed entry, a term or a vote
	ruleBackup       check.Rule = "backup"       // a backup fails without a fault, or a restore differs from the history
	ruleDelivery     check.Rule = "delivery"     // a webhook or a push notification does not arrive
)

const (
	violationsMax = 10
	settleMax     = 3 * time.Minute
	porcupineMax  = 20 * time.Second // of real time
)

// result is what one seed found.
type result struct {
	Injected   map[string]int
	Violations []check.Violation
	Simulated  time.Duration

	Operations, Acknowledged int
	Compared                 int // pairs of replicas whose states or histories were compared
	Decided, Undecided       int // conversations, by Porcupine
	Copies                   copyCounts
	Rebuilds                 rebuildCounts
}

// run is the state of one seed.
type run struct {
	plan             plan
	cluster          *sim.Cluster
	nodes, frontends []*place
	spare            *place // joins and leaves
	stopSupervisors  func()

	load         *workload.Workload // nil beyond the fault model
	history      bytes.Buffer
	acknowledged chan struct{}      // wakes a fault that is waiting for the next acknowledgment
	backups      *backup.Repository // may be nil
	receiver     *receiver          // may be nil
	lackedSpace  atomic.Bool        // a fault has filled a disk, or failed a write with ENOSPC

	inspecting wake.Mutex
	checked    map[replica]uint64       // the last index that checkLogs has read
	recent     map[replica][]sighting   // beyond the fault model, the applied indexes that checkLogs has seen
	terms      map[shard.GroupID]uint64 // the highest applied ones

	mu        sync.Mutex // guards what follows
	result    result
	acks      []ack
	exclusive map[*injection]needs // of the active faults; see [injection.take]
}

// ack is an acknowledgment that a client has received.
type ack struct {
	conv string
	seq  uint64
	at   time.Time
}

func (r *run) recordAck(conv string, seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.acks = append(r.acks, ack{conv, seq, time.Now()})
	select {
	case r.acknowledged <- struct{}{}:
	default:
	}
}

// headsAt returns the highest seq of each conversation that was acknowledged before a time.
func (r *run) headsAt(t time.Time) map[string]uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	heads := map[string]uint64{}
	for _, a := range r.acks {
		if a.at.Before(t) {
			heads[a.conv] = max(heads[a.conv], a.seq)
		}
	}
	return heads
}

// require reports err as a violation, and returns whether it is nil.
func (r *run) require(rule check.Rule, err error) bool {
	if err != nil {
		r.violate(rule, "%v", err)
	}
	return err == nil
}

func (r *run) violate(rule check.Rule, format string, args ...any) {
	r.report(check.Violation{Rule: rule, Text: fmt.Sprintf(format, args...)})
}

func (r *run) report(violations ...check.Violation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range violations[:min(len(violations), violationsMax-len(r.result.Violations))] {
		r.result.Violations = append(r.result.Violations, v)
		r.cluster.Note("VIOLATION", "%s", describe(v))
	}
}

func describe(v check.Violation) string {
	return strings.ReplaceAll(fmt.Sprintf("%s: %s", v.Rule, strings.TrimPrefix(v.Conv+": "+v.Text, ": ")), "\n", "; ")
}

func (r *run) failed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.result.Violations) > 0
}

func (r *run) countComparison() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result.Compared++
}

func (r *run) injected(fault string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.result.Injected[fault]
}

// simulate runs a plan. Call it in a bubble, and then call [run.judge] outside.
func simulate(ctx context.Context, p plan, timeline io.Writer, level slog.Level) *run {
	r := &run{plan: p, result: result{Injected: map[string]int{}}, exclusive: map[*injection]needs{}, terms: map[shard.GroupID]uint64{}}
	r.cluster = sim.New(sim.Config{
		Seed: p.seed, Nodes: p.nodes, Frontends: p.frontends, Groups: p.groups, Level: p.level, Configure: p.configure, Timeline: timeline, LogLevel: level,
		Sizes: p.sizes, Regions: p.regions,
	})
	r.acknowledged = make(chan struct{})
	began := time.Now()
	r.cluster.Note("PLAN", "%s", &p)
	if err := r.cluster.Start(ctx); err != nil {
		r.violate(ruleSetup, "%v", err)
		return r
	}
	if p.regions && !r.require(ruleSetup, r.cluster.PreferZone(ctx, launch.Region(0))) {
		return r
	}
	r.startSupervisors(ctx)
	if p.beyondModel {
		r.runBeyondModel(ctx)
	} else {
		r.runWithinModel(ctx)
	}
	r.stopSupervisors()
	r.result.Simulated = time.Since(began)
	return r
}

func (r *run) startSupervisors(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	r.stopSupervisors = func() { cancel(); running.Wait() }
	shared := newMemory()
	newPlace := func(m *sim.Machine) *place {
		if r.plan.beyondModel {
			return &place{Machine: m, changed: wake.New(), memory: newMemory()}
		}
		return &place{Machine: m, changed: wake.New(), memory: shared}
	}
	for _, m := range r.cluster.Nodes {
		r.nodes = append(r.nodes, newPlace(m))
	}
	for _, m := range r.cluster.Frontends {
		r.frontends = append(r.frontends, newPlace(m))
	}
	r.spare = newPlace(r.cluster.AddMachine())
	r.spare.keepDown()
	for _, p := range slices.Concat(r.nodes, r.frontends, []*place{r.spare}) {
		stopCounting := r.countCopies(p)
		running.Go(func() {
			defer stopCounting()
			r.supervise(ctx, p)
		})
	}
	running.Go(func() { r.inspect(ctx) })
}

func (r *run) runWithinModel(ctx context.Context) {
	recorder := check.NewRecorder(&r.history)
	defer recorder.Flush() //nolint:errcheck // writing to a buffer cannot fail
	if r.plan.webhooks && !r.require(ruleSetup, r.startWebhook(ctx)) {
		return
	}
	var err error
	r.load, err = workload.Start(ctx, r.plan.workload(), workload.Cluster{
		Dial: r.cluster.Dial, Secret: []byte(sim.Secret), Replicas: r.cluster.Replicas(), Nodes: locate(r.nodes), Frontends: locate(r.frontends),
		Deposed: r.deposed, ListIndex: r.plan.listIndexNodes > 0, Acknowledged: r.recordAck,
	}, recorder)
	if !r.require(ruleSetup, err) || r.plan.webhooks && !r.require(ruleSetup, r.subscribeToPush(ctx)) {
		return
	}
	finishBackup, err := r.startBackup(ctx)
	if !r.require(ruleSetup, err) {
		return
	}
	r.cluster.Note("PHASE", "start the load and the faults; the history counts from %.4f s before this line", time.Duration(r.load.Now()).Seconds())
	r.runSchedule(ctx)
	r.cluster.Note("PHASE", "require progress")
	if !r.failed() {
		r.awaitHealth(ctx)
	}
	r.report(r.load.Settle(ctx)...)
	if !r.failed() {
		r.runIdle(ctx)
		r.runDrills(ctx)
	}
	r.cluster.Note("PHASE", "final reads")
	r.report(r.load.FinalReads(ctx, !r.failed())...)
	if !r.failed() {
		r.require(check.FeedLost, r.load.CheckPages(ctx))
	}
	r.load.Close()
	r.require(ruleBackup, finishBackup())
	if !r.failed() && r.plan.webhooks {
		r.require(ruleDelivery, r.awaitDeliveries(ctx))
	}
	if !r.failed() && r.backups == nil {
		r.require(ruleBackup, r.backUpDuringMoves(ctx))
	}
	r.runLiveness(ctx)
	r.checkLogs()
	r.compareStates()
	if !r.failed() {
		r.checkDirectories(ctx)
	}
	if !r.failed() && r.backups != nil {
		r.require(ruleBackup, r.checkBackups(ctx))
	}
}

func locate(places []*place) func() []workload.Place {
	return func() (all []workload.Place) {
		for _, p := range places {
			data, _ := fs.Sub(p.Disk(), strings.TrimPrefix(sim.DataDir, "/")) // the path is valid
			all = append(all, workload.Place{Node: p.ID(), Client: p.Client(), Running: p.Serving(), Data: data})
		}
		return all
	}
}

func (r *run) awaitHealth(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	var errs []error
	for _, p := range slices.Concat(r.nodes, r.frontends) {
		errs = append(errs, launch.Until(ctx, "the start of "+p.ID(), func() error {
			if process := p.Process(); process != nil {
				return process.AwaitReady(ctx)
			}
			return errors.New("it is not running")
		}))
	}
	if err := errors.Join(append(errs, r.cluster.AwaitHealthy(ctx))...); err != nil {
		r.violate(ruleHealth, "%v", err)
	}
}

// stopNodes kills all processes. It returns the paths and disks under which the offline commands find the nodes' data directories.
func (r *run) stopNodes() (paths []string, disks store.Disks, err error) {
	r.stopSupervisors()
	for _, p := range r.frontends {
		p.Kill()
	}
	all := r.spare.Disk()
	for _, p := range r.nodes {
		p.Kill()
		paths = append(paths, "/"+p.ID())
		err = errors.Join(err, all.Copy("/"+p.ID(), p.Disk(), sim.DataDir))
	}
	return paths, func(string) store.Disk { return all.Store() }, err
}

func (r *run) checkDirectories(ctx context.Context) {
	r.cluster.Note("PHASE", "check the data directories")
	paths, disks, err := r.stopNodes()
	var c datadir.Comparison
	if err == nil {
		c, err = datadir.Compare(ctx, disks, paths, "")
	}
	if err != nil {
		r.violate(ruleCheck, "%v", err)
	} else if !c.Sound {
		r.violate(ruleCheck, "%+v", c)
	} else if r.plan.listIndexNodes > 0 {
		if err := r.checkRestoredLists(ctx, paths, disks); err != nil {
			r.violate(ruleRecover, "after a recovery, %v", err)
		}
	}
}

// judge checks the recorded history, and returns the result of the run.
func (r *run) judge(timeline io.Writer) result {
	if r.load == nil {
		return r.result
	}
	history, err := check.ReadHistory(bytes.NewReader(r.history.Bytes()))
	report := &check.Report{}
	if err != nil {
		report.Violations = []check.Violation{{Rule: ruleSetup, Text: err.Error()}}
	} else {
		report = r.load.Judge(history, nil, porcupineMax, nil)
	}
	for _, v := range report.Violations[:min(len(report.Violations), violationsMax)] {
		r.result.Violations = append(r.result.Violations, v)
		fmt.Fprintf(timeline, "%9s VIOLATION %s\n", "history", describe(v))
	}
	r.result.Operations, r.result.Acknowledged = report.Ops, report.Acked
	r.result.Decided, r.result.Undecided = report.Decided, report.Undecided
	return r.result
}
