package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// addListIndex makes the cluster use the list index: from the start, or once a fault has added a node.
func (p *plan) addListIndex(ownFaults bool) {
	rnd := rand.New(rand.NewPCG(p.seed, 7))
	p.listIndexNodes = 1
	switch {
	case !ownFaults || p.beyondModel:
		p.level = fsm.LevelMax
	case p.nodes > 1 && rnd.IntN(3) == 0:
		p.listIndexNodes, p.faults = p.nodes+1, append(p.faults, named("membership")...)
	}
	if p.beyondModel {
		return
	}
	p.groups = max(p.groups, pick(rnd, 2, 3, 4))
	if !slices.Contains(p.features, workload.Sleepers) {
		p.features = append(p.features, workload.Sleepers)
	}
}

// deposed reports whether a node still acts as the leader of a Raft group in which a later leader has applied an entry. Such a node may
// serve an outdated conversation list. A node that cannot be inspected may be either of the two.
func (r *run) deposed() (found bool) {
	for _, p := range r.nodes {
		process := p.Process()
		found = found || process != nil && process.InTransition()
	}
	leading := map[shard.GroupID]uint64{} // the lowest term
	r.eachReplica(func(_ *place, at replica, _ store.GroupLog, state *store.GroupState) error {
		_, term := state.Applied()
		r.terms[at.group] = max(r.terms[at.group], term)
		if least, known := leading[at.group]; at.node.Leads(at.group) && (!known || term < least) {
			leading[at.group] = term
		}
		return nil
	})
	r.inspecting.Lock()
	defer r.inspecting.Unlock()
	for g, term := range leading {
		found = found || term < r.terms[g]
	}
	return found
}

// checkRestoredLists recovers the stopped nodes, either in place or into one directory with other Raft groups.
func (r *run) checkRestoredLists(ctx context.Context, paths []string, disks store.Disks) error {
	if r.plan.recoversInPlace() {
		return r.recoverWithLostDisks(ctx, r.checkLists)
	}
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	old, err := rebuild.OpenOldCluster(ctx, rebuild.RecoveryOptions{Dirs: paths, Disks: disks})
	if err != nil {
		return err
	}
	defer old.Close() //nolint:errcheck // the directories are not used again
	m := r.cluster.AddMachine()
	m.Install("recovered", simdisk.New())
	_, err = rebuild.Build(ctx, old, r.rebuildOptions(m, int(r.plan.seed%4)))
	if err == nil {
		err = m.Start().AwaitReady(ctx)
	}
	defer m.Kill()
	if err != nil {
		return err
	}
	return r.checkLists(ctx, m)
}

// checkLists checks the entries of a recovered cluster, and its lists before and after it has built its own index.
func (r *run) checkLists(ctx context.Context, m *sim.Machine) error {
	const buildTime = 10 * time.Second
	err := r.load.CheckCopy(ctx, m.Client(), r.headsAt(time.Now()), time.Time{})
	for i := 0; i < 2 && err == nil; i++ {
		err = r.load.CheckSleepers(ctx, "http://"+m.Client())
		mono.Sleep(ctx, buildTime)
	}
	return err
}

func (p *plan) configureListIndex(cfg *node.Config) {
	cfg.ListIndex.Quiet = workload.Quiet
	cfg.ListIndex.Nodes = p.listIndexNodes
	if cfg.NodeID == "recovered" {
		cfg.ListIndex.Nodes = min(p.listIndexNodes, 1)
	}
}
