package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
)

const (
	eraseWithin = 20 * time.Second
	scrubEvery  = 5 * time.Second
)

// plan is everything that a seed determines before the run begins. Each seed enables a different subset of faults and features (swarm
// testing), because some bugs need the absence of a fault that would hide them.
type plan struct {
	seed uint64

	// beyondModel selects a run that restores old disk images of any nodes at any time. Messages may then be lost, so it has its own
	// workload and rules.
	beyondModel bool

	nodes, frontends, groups int
	zones, tls               bool
	regions                  bool // the zones are far apart, and one is preferred
	logStore                 string
	level                    fsm.Level
	listIndexNodes           int             // the setting list_index.nodes
	electionTimeouts         []time.Duration // the machines take them in turn

	features []workload.Feature
	faults   []fault
	duration time.Duration
	gap      time.Duration // the mean time between the starts of two faults
	patience float64       // scales how long faults last

	// These are 0 if the faults were chosen by name.
	burstTime time.Duration // restarts pause and occur in turn for this long, or no process would live long enough for a purge or a backup
	moveGap   time.Duration // the least time between two slot moves, which take much CPU time
	drills    float64       // the probability of each [drill]

	duringPurge []fault // follow the final deletions
	lasting     []fault // of the liveness phase

	sizes           store.Sizes
	webhooks        bool          // and push notifications, with the feature Sleepers
	fullBackupEvery time.Duration // 0 for no backups
	backupDir       string        // on the real disk
}

func pick[T any](rnd *rand.Rand, from ...T) T { return from[rnd.IntN(len(from))] }

func subset[T any](rnd *rand.Rand, from []T, fraction float64) []T {
	return slices.DeleteFunc(slices.Clone(from), func(T) bool { return rnd.Float64() >= fraction })
}

// newPlan draws a plan. If only is not empty, it replaces the drawn subset of faults. A third of the seeds use the list index, unless
// all must.
func newPlan(seed uint64, only []fault, listIndex bool) plan {
	rnd := rand.New(rand.NewPCG(seed, 1))
	p := plan{
		seed: seed, nodes: pick(rnd, 3, 3, 3, 3, 3, 3, 4, 5), frontends: pick(rnd, 0, 0, 0, 1, 2), groups: pick(rnd, 1, 2, 2, 3),
		zones: rnd.IntN(2) == 0, tls: seed%10 == 9, logStore: "segment", level: pick(rnd, fsm.LevelServed, fsm.LevelMax, fsm.LevelMax),
		electionTimeouts: []time.Duration{time.Second},
		features:         subset(rnd, workload.Features(), pick(rnd, 0.2, 0.4)),
		faults:           subset(rnd, slices.DeleteFunc(faults(), func(f fault) bool { return f.needs&(tableCopies|regions) != 0 }), pick(rnd, 0.15, 0.3, 0.6)),
		duration:         60 * time.Second, gap: pick(rnd, 150*time.Millisecond, 250*time.Millisecond, 600*time.Millisecond),
		beyondModel: seed%4 == 0,
	}
	p.patience = p.gap.Seconds() * pick(rnd, 0.5, 0.75, 1.25) // about two faults are active at a time, so the cluster also makes progress
	if rnd.IntN(8) == 0 {
		p.logStore = "pebble"
	}
	if rnd.IntN(3) == 0 { // a leader then outlasts the election of its successor, as after a pause of its process
		p.electionTimeouts = []time.Duration{1600 * time.Millisecond, 700 * time.Millisecond, 700 * time.Millisecond}
	}
	if len(only) > 0 {
		p.faults, p.logStore = slices.Clone(only), "segment"
		p.beyondModel = p.needs(beyondModel)
		if p.needs(frontends) {
			p.frontends = max(p.frontends, 1)
		}
	} else {
		p.addFocus(rnd)
		p.burstTime, p.moveGap, p.drills = 10*time.Second, 1500*time.Millisecond, 0.6
	}
	p.addFinalFaults(only)
	p.remove(func(f fault) bool { return !p.allows(f) })
	if p.needs(slotMoves) {
		p.groups = max(p.groups, 2)
	}
	if p.beyondModel {
		p.nodes, p.frontends, p.groups, p.features = 3, 0, pick(rnd, 1, 1, 2), nil
		p.duringPurge, p.lasting = nil, nil
		p.faults, p.patience = named("kill", "restart", "power", "isolate"), 1e6 // each lasts until the end of its round
	}
	if listIndex || seed%3 == 1 {
		p.addListIndex(len(only) == 0)
	}
	p.addCopies(len(only) == 0)
	p.addRegions(len(only) == 0)
	p.addSizesAndServices()
	return p
}

// addFinalFaults chooses the faults that follow the schedule.
func (p *plan) addFinalFaults(only []fault) {
	isLasting := func(f fault) bool { return f.needs&lasting != 0 }
	p.faults = slices.DeleteFunc(p.faults, isLasting)
	if len(only) > 0 {
		p.lasting = slices.DeleteFunc(slices.Clone(only), func(f fault) bool { return !isLasting(f) })
		return
	}
	rnd := rand.New(rand.NewPCG(p.seed, 8))
	p.duringPurge = subset(rnd, named("restart", "power", "read-error"), 0.2)
	if p.nodes > 1 {
		partial := slices.DeleteFunc(named("stay-cut", "stay-cut-front", "stay-link", "stay-link-front", "stay-slow", "stay-lossy", "stay-rate", "stay-read",
			"stay-quorum", "stay-behind", "stay-rollout"), func(f fault) bool { return !p.allows(f) })
		p.lasting = slices.Concat(named("glitches"), subset(rnd, named("stay-down", "stay-silent"), 0.25), []fault{pick(rnd, partial...)})
	}
}

// remove takes faults out of all phases.
func (p *plan) remove(unwanted func(fault) bool) {
	for _, list := range []*[]fault{&p.faults, &p.duringPurge, &p.lasting} {
		*list = slices.DeleteFunc(*list, unwanted)
	}
}

func (p *plan) addSizesAndServices() {
	rnd := rand.New(rand.NewPCG(p.seed, 11))
	p.fullBackupEvery, p.webhooks = pick(rnd, 0, 25*time.Second, time.Hour), rnd.IntN(4) == 0
	kib := func(from ...int64) int64 { return pick(rnd, from...) << 10 }
	if rnd.IntN(10) > 0 { // a segment begins with up to 2 KiB per Raft group, and is cleaned forever if that is half of it
		p.sizes = store.Sizes{
			Log: kib(4, 16, 0), Segment: kib(48, 64, 256), Cache: kib(32, 1024), Buffer: kib(128, 1024) * int64(p.groups+1), Level: kib(1, 4, 16), Table: kib(4, 16),
		}
	}
	// With the change stream, each start and each slot move seeks to every slot, which is slow in many small tables.
	if p.webhooks || slices.Contains(p.features, workload.Changes) {
		p.sizes = store.Sizes{Segment: p.sizes.Segment, Table: 1 << 20}
		p.moveGap *= 3
	}
	if p.needs(coldReads) {
		p.sizes.Cache = 32 << 10
	}
	if p.beyondModel { // its rules need to see every entry in a log
		p.sizes.Log, p.fullBackupEvery, p.webhooks = 0, 0, false
	}
}

// scaled extends a time limit in proportion to the longest election timeout.
func (p *plan) scaled(limit time.Duration) time.Duration {
	return time.Duration(float64(limit) * slices.Max(p.electionTimeouts).Seconds())
}

// addScheduled adds scheduled messages to the workload.
func (p *plan) addScheduled() {
	if !p.beyondModel && !slices.Contains(p.features, workload.Scheduled) {
		p.features = append(p.features, workload.Scheduled)
	}
}

// addFocus gives some seeds a subject that random subsets seldom reach.
func (p *plan) addFocus(rnd *rand.Rand) {
	outages := named("kill", "kill-two", "kill-all", "restart", "power", "isolate", "isolate-leader", "bridge")
	p.faults = append(p.faults, pick(rnd, outages...), pick(rnd, outages...)) // many other faults are rare, and need company
	switch p.seed % 10 {
	case 3: // under many outages, hardly a slot move would begin
		p.faults = append(subset(rnd, p.faults, 3/float64(len(p.faults))), named("move", "move-kill", "move-cancel", "transfer")...)
	case 5: // no other replica can hide what a single node loses
		p.nodes, p.frontends, p.logStore = 1, 0, "segment"
		p.faults = append(named("power", "crash-point"), subset(rnd, named("kill", "restart", "crash-start", "reset", "late", "fsync", "torn", "enospc",
			"power-ack", "read-error", "full", "slow-disk", "stall-disk", "move", "move-kill", "move-cancel", "add-groups", "finalize"), 0.5)...)
	case 7: // purges create the tables that can be corrupted
		p.faults, p.features = append(p.faults, named("corrupt", "rot", "transfer")...), append(p.features, workload.Amend)
	}
}

func (p *plan) allows(f fault) bool {
	return (f.needs&frontends == 0 || p.frontends > 0) && f.needs&beyondModel == 0 && (f.needs&segmentLog == 0 || p.logStore == "segment")
}

func (p *plan) needs(n needs) bool {
	return slices.ContainsFunc(slices.Concat(p.faults, p.lasting), func(f fault) bool { return f.needs&n != 0 })
}

func (p *plan) String() string {
	return fmt.Sprintf("seed %d: %d nodes, %d front-ends, %d Raft groups, level %d, %s log, zones %t, regions %t, TLS %t, list index from %d nodes, "+
		"election timeouts %v, features %v, faults %v, then %v and %v, sizes %+v, webhooks %t, full backups every %v",
		p.seed, p.nodes, p.frontends, p.groups, p.level, p.logStore, p.zones, p.regions, p.tls, p.listIndexNodes, p.electionTimeouts,
		p.features, p.faults, p.duringPurge, p.lasting, p.sizes, p.webhooks, p.fullBackupEvery)
}

func (p *plan) zone(m *sim.Machine) string {
	if !p.zones {
		return ""
	}
	return m.Region()
}

func (p *plan) configure(m *sim.Machine, cfg *node.Config) {
	cfg.Zone, cfg.TLS.PeerAuto, cfg.Auth.Registration = p.zone(m), p.tls, "open"
	cfg.Raft.ElectionTimeout = p.electionTimeouts[m.Index%len(p.electionTimeouts)]
	cfg.Storage.Log, cfg.Storage.EraseWithin = p.logStore, eraseWithin-time.Duration(m.Index%3)*eraseWithin/5 // replicas purge at different times
	cfg.Push.Allow = []string{sim.OutsideHost}
	p.configureListIndex(cfg)
	if p.needs(scrubbing) {
		cfg.Storage.ScrubEvery = scrubEvery
	}
}

func (p *plan) workload() workload.Config {
	cfg := workload.DefaultConfig()
	cfg.Seed, cfg.Features, cfg.Load, cfg.EraseWithin, cfg.SlotMoves = p.seed, p.features, p.duration, eraseWithin, p.needs(slotMoves)
	cfg.Clients, cfg.Conversations, cfg.Guests, cfg.Rate, cfg.Pace, cfg.FileBytesMax = 3, 3, 1, 2, 40, 16<<10
	return cfg
}

// step is one entry of the schedule. Its time does not depend on how the cluster reacts, which keeps replays close to the original.
type step struct {
	at    time.Duration
	fault fault
	seed  uint64
}

// The time before and after the start of a fault that must be the only one, during which no other fault starts.
const (
	quietBefore = 20 * time.Second
	quietAfter  = 10 * time.Second
)

func (p *plan) schedule() (steps []step) {
	rnd := rand.New(rand.NewPCG(p.seed, 2))
	var nextMove time.Duration
	for at, end := time.Duration(0), p.duration; ; {
		if at += time.Duration(rnd.ExpFloat64() * float64(p.gap)); at > end || len(p.faults) == 0 {
			return steps
		}
		next := step{at: at, fault: pick(rnd, p.faults...), seed: rnd.Uint64()}
		if next.fault.needs&bursts != 0 && p.burstTime > 0 && at/p.burstTime%2 == 0 {
			continue
		}
		if next.fault.needs&slotMoves != 0 {
			if at < nextMove {
				continue
			}
			nextMove = at + p.moveGap
		}
		if next.fault.needs&alone != 0 {
			if end > p.duration { // one per run, because the quiet time finds little
				continue
			}
			next.at += quietBefore
			at, end = next.at+quietAfter, end+quietBefore+quietAfter
		}
		steps = append(steps, next)
	}
}
