package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// rebuildCounts counts the restores and recoveries on waiting nodes.
type rebuildCounts struct {
	Restores, Recoveries int
	Interruptions        map[sim.Stage]int
}

func (c *rebuildCounts) add(more rebuildCounts) {
	c.Restores += more.Restores
	c.Recoveries += more.Recoveries
	if c.Interruptions == nil {
		c.Interruptions = map[sim.Stage]int{}
	}
	for stage, n := range more.Interruptions {
		c.Interruptions[stage] += n
	}
}

func (c *rebuildCounts) String() string {
	var stages []string
	total := 0
	for _, stage := range slices.Sorted(maps.Keys(c.Interruptions)) {
		stages = append(stages, fmt.Sprintf(", %s %d", stage, c.Interruptions[stage]))
		total += c.Interruptions[stage]
	}
	return fmt.Sprintf("Restores onto waiting nodes: %d. Recoveries in place: %d. Interruptions: %d%s.",
		c.Restores, c.Recoveries, total, strings.Join(stages, ""))
}

// restoreOnNodes returns which of a run's restores goes through waiting nodes, or -1. A cluster costs more CPU time than one directory, so
// it is at most one.
func (p *plan) restoreOnNodes(restores int) int {
	rnd := rand.New(rand.NewPCG(p.seed, 20))
	if rnd.IntN(3) == 0 {
		return -1
	}
	return rnd.IntN(restores)
}

func (p *plan) recoversInPlace() bool { return rand.New(rand.NewPCG(p.seed, 21)).IntN(2) == 0 }

// verifier checks the content of a new cluster through one of its nodes.
type verifier func(context.Context, *sim.Machine) error

// restoreOnNodes restores a backup onto one to five new machines.
func (r *run) restoreOnNodes(ctx context.Context, spec rebuild.Spec, verify verifier) error {
	rnd := rand.New(rand.NewPCG(r.plan.seed, 22))
	nodes := make([]*sim.Machine, pick(rnd, 1, 2, 3, 3, 3, 4, 5))
	for i := range nodes {
		nodes[i] = r.cluster.AddMachine()
	}
	return r.rebuildOn(ctx, sim.Restoration{Spec: spec, Nodes: nodes, Seed: rnd.Uint64()}, verify)
}

func (r *run) machines() (all []*sim.Machine) {
	for _, p := range r.nodes {
		all = append(all, p.Machine)
	}
	return all
}

// recoverWithLostDisks destroys the disks of some stopped nodes, but not all replicas of a Raft group, and recovers in place. A node
// without its disk returns empty, or stays away if enough others are left.
func (r *run) recoverWithLostDisks(ctx context.Context, verify verifier) error {
	rnd := rand.New(rand.NewPCG(r.plan.seed, 23))
	nodes, lost := shuffled(rnd, r.machines()), min(pick(rnd, 0, 1, 1, 2, 2), r.cluster.Replicas()-1)
	spec := rebuild.Spec{RolledBack: len(nodes)-lost > 1 || lost == 0} // otherwise the nodes may have a quorum, and would refuse
	for _, m := range nodes[len(nodes)-lost:] {
		r.cluster.Note("RESTORE", "%s has lost its disk", m.ID())
		m.Install(m.ID(), simdisk.New())
	}
	if lost > 0 && len(nodes) > 3 && rnd.IntN(2) == 0 {
		nodes = nodes[:len(nodes)-1]
	}
	return r.recoverInPlace(ctx, spec, nodes, verify)
}

// recoverInPlace makes the stopped nodes abandon their cluster, and recovers it on them.
func (r *run) recoverInPlace(ctx context.Context, spec rebuild.Spec, nodes []*sim.Machine, verify verifier) error {
	r.spare.Kill()
	spec.Recover, spec.AcceptLoss = true, true
	return r.rebuildOn(ctx, sim.Restoration{Spec: spec, Nodes: nodes, Seed: rand.New(rand.NewPCG(r.plan.seed, 24)).Uint64()}, verify)
}

func (r *run) rebuildOn(ctx context.Context, how sim.Restoration, verify verifier) error {
	how.Verify = verify
	how.Configure = func(cfg *node.Config) { cfg.ListIndex.Nodes = min(cfg.ListIndex.Nodes, 1) }
	done, err := r.cluster.Restore(ctx, how)
	counts := rebuildCounts{Restores: 1, Interruptions: done.Interruptions}
	if how.Spec.Recover {
		counts.Restores, counts.Recoveries = 0, 1
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result.Rebuilds.add(counts)
	if err != nil {
		return fmt.Errorf("on %d waiting nodes: %w", len(how.Nodes), err)
	}
	return nil
}
