package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// A missing sync loses data only if the power fails within milliseconds, and often on two machines. These checks need no such luck: they ask
// what a power cut would leave at the worst moment, which is just before a sync completes.

// The keys of a Raft log's stable values. Both values begin with a term.
const termKey, voteKey = "CurrentTerm", "LastVote"

func storedTerm(log store.GroupLog, key string) uint64 {
	if value, err := log.Get([]byte(key)); err == nil && len(value) >= 8 {
		return binary.BigEndian.Uint64(value)
	}
	return 0
}

// watchSyncs makes some syncs slower than a round trip, and checks durability at their end, until stop is called.
func (r *run) watchSyncs(ctx context.Context) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	for _, p := range r.nodes {
		context.AfterFunc(ctx, p.beforeLogSync(func() {
			rnd := rand.New(rand.NewPCG(r.plan.seed+uint64(p.Index), uint64(mono.Now())))
			if rnd.IntN(4) > 0 || !mono.Sleep(ctx, time.Duration(rnd.Int64N(int64(10*time.Millisecond)))) || r.failed() {
				return
			}
			r.checkQuorums()
			if rnd.IntN(16) == 0 {
				r.checkDisk(p)
			}
		}))
	}
	return stop
}

// intact reports whether no fault has damaged the node's data or is failing its disk.
func (p *place) intact() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.mayFail && !p.reserved && p.fillers == 0 && (p.harmed == nil || p.harmed != p.Process())
}

// checkQuorums requires that a leader of three or more voters applies, and thus acknowledges, only entries that at least two have synced.
func (r *run) checkQuorums() {
	applied := map[shard.GroupID]uint64{}
	r.eachReplica(func(_ *place, at replica, _ store.GroupLog, state *store.GroupState) error {
		if at.node.Leads(at.group) {
			applied[at.group], _ = state.Applied()
		}
		return nil
	})
	lacking := map[shard.GroupID][]shard.NodeID{} // a node that is down or damaged gets the benefit of the doubt
	r.eachReplica(func(p *place, at replica, log store.GroupLog, state *store.GroupState) error {
		own, _ := state.Applied()
		fromSnapshot := own >= applied[at.group] && (log.LastIndex() < own || log.FirstIndex() > own)
		if log.DurableIndex() < applied[at.group] && !fromSnapshot && p.intact() {
			lacking[at.group] = append(lacking[at.group], shard.NodeID(p.ID()))
		}
		return nil
	})
	r.eachReplica(func(p *place, at replica, log store.GroupLog, state *store.GroupState) error {
		if index, _ := state.Applied(); len(lacking[at.group]) < 2 || index != applied[at.group] || !at.node.Leads(at.group) {
			return nil
		}
		found, err := raftgroup.Examine(log, state, store.Watermark{})
		if _, since := state.Configuration(); err != nil || found.Damage != nil || since == applied[at.group] || found.LastCommand != found.Index {
			return err // the voters may be changing
		}
		have := slices.DeleteFunc(slices.Clone(found.Voters), func(id shard.NodeID) bool { return slices.Contains(lacking[at.group], id) })
		if len(found.Voters) >= 3 && len(have) < 2 {
			r.violate(ruleDurable, "%s has committed entry %d of group %d, but of %v only %v have synced it", p.ID(), applied[at.group], at.group, found.Voters, have)
		}
		return nil
	})
}

// claim is what a replica relies on having stored.
type claim struct{ index, term, vote uint64 }

// checkDisk cuts the power of a copy of a running node's disk. The copy must open, and have the entries, terms and votes that the node relies on.
func (r *run) checkDisk(p *place) {
	process := p.Process()
	if process == nil || !p.intact() {
		return
	}
	claims := map[shard.GroupID]claim{}
	var disk *simdisk.Disk
	process.Inspect(func(n *node.Node) {
		eachGroup(n.Stores(), func(g shard.GroupID, log store.GroupLog, state *store.GroupState) {
			index, term := state.Applied()
			c := claim{index: min(index, log.DurableIndex()), term: term}
			if n.Leads(g) && term > 1 { // a group's first leader is not elected
				c.vote = term
			}
			claims[g] = c
		})
		disk = p.Disk().Clone()
	})
	if disk == nil {
		return
	}
	rnd := rand.New(rand.NewPCG(r.plan.seed, uint64(mono.Now())))
	disk.LosePower(rnd, pick(rnd, 0, 0, 0.5))
	if err := r.verifyClaims(disk, claims); err != nil {
		r.violate(ruleDurable, "if %s lost power now: %v", p.ID(), err)
	}
}

func (r *run) verifyClaims(disk *simdisk.Disk, claims map[shard.GroupID]claim) error {
	on := disk.Store()
	on.Sizes = r.plan.sizes
	dir, err := store.OpenDir(on, sim.DataDir)
	if err != nil {
		return err
	}
	stores, err := datadir.OpenStores(dir, datadir.Options{Kind: r.plan.logStore, CacheBytes: 1 << 20})
	if err != nil {
		return errors.Join(err, dir.Close())
	}
	var errs []error
	eachGroup(stores, func(g shard.GroupID, log store.GroupLog, state *store.GroupState) {
		want := claims[g]
		if want.index == 0 { // the replica is being created or removed
			return
		}
		promise, _ := dir.Watermark(g)
		found, err := raftgroup.Examine(log, state, promise)
		errs = append(errs, err, found.Damage)
		if got := (claim{found.Index, storedTerm(log, termKey), storedTerm(log, voteKey)}); got.index < want.index || got.term < want.term || got.vote < want.vote {
			errs = append(errs, fmt.Errorf("group %d would have %+v instead of %+v", g, got, want))
		}
	})
	return errors.Join(append(errs, stores.Close(), dir.Close())...)
}

// powerAfterAck cuts the power of all nodes at the moment when a client receives an acknowledgment, while most disks are slow.
func powerAfterAck(x *injection) error {
	slow, cancel := context.WithTimeout(x.active, 2*time.Second)
	defer cancel()
	for _, p := range subset(x.rnd, x.nodes, 0.7) {
		d := x.between(0, 200*time.Millisecond)
		defer p.beforeLogSync(func() { mono.Sleep(slow, d) })()
	}
	select {
	case <-x.acknowledged:
		return onSeveral(nodesMax, power)(x)
	case <-slow.Done():
		return errIdle
	}
}

// powerAfterVote waits for a node's next vote, and reboots it quickly enough for another candidate of the same term.
func powerAfterVote(x *injection, p *place) error {
	votes := func() (sum uint64) {
		if process := p.Process(); process != nil {
			process.Inspect(func(n *node.Node) {
				eachGroup(n.Stores(), func(_ shard.GroupID, log store.GroupLog, _ *store.GroupState) { sum += storedTerm(log, voteKey) })
			})
		}
		return sum
	}
	before, after := votes(), x.between(0, time.Millisecond)
	waiting, stop := context.WithTimeout(x.active, 2*time.Second)
	defer stop()
	defer p.beforeLogSync(func() {
		if votes() > before {
			stop()
		}
	})()
	<-waiting.Done()
	if !mono.Sleep(x.active, after) || votes() <= before || !p.available() {
		return errIdle
	}
	x.cutPower(p)()
	return nil
}
