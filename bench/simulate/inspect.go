package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	inspectEvery = 250 * time.Millisecond
	compareEvery = 40 // inspections, because hashing all rows is expensive, and a difference does not go away
)

// position is an index in the Raft log of a group.
type position struct {
	group shard.GroupID
	index uint64
}

// memory records what replicas have applied. Within the fault model, all nodes share one. Beyond it, each disk has its own, which follows
// its images. It is guarded by run.inspecting.
type memory struct {
	entries map[position]entrySum
	texts   map[string]bool // matches of textPattern
}

type entrySum struct{ term, data uint64 }

var textPattern = regexp.MustCompile(`simulated \d{5}`)

func newMemory() *memory { return &memory{map[position]entrySum{}, map[string]bool{}} }

func (m *memory) clone() *memory { return &memory{maps.Clone(m.entries), maps.Clone(m.texts)} }

// replica is the replica of a Raft group in one process.
type replica struct {
	node  *node.Node
	group shard.GroupID
}

// inspect checks the running replicas until ctx is canceled. It does not rely on the nodes' own comparison.
func (r *run) inspect(ctx context.Context) {
	for round := 1; mono.Sleep(ctx, inspectEvery); round++ {
		r.checkLogs()
		if round%compareEvery == 0 && !r.plan.beyondModel {
			r.compareStates()
			r.checkDisk(r.nodes[round/compareEvery%len(r.nodes)])
		}
	}
}

func (r *run) eachNode(fn func(*place, *node.Node)) {
	for _, p := range append(slices.Clip(r.nodes), r.spare) {
		if process := p.Process(); process != nil {
			process.Inspect(func(n *node.Node) { fn(p, n) })
		}
	}
}

// eachReplica ignores the errors of fn, because a node finds and reports the same ones when it reads its data.
func (r *run) eachReplica(fn func(*place, replica, store.GroupLog, *store.GroupState) error) {
	r.inspecting.Lock()
	defer r.inspecting.Unlock()
	r.eachNode(func(p *place, n *node.Node) {
		eachGroup(n.Stores(), func(g shard.GroupID, log store.GroupLog, state *store.GroupState) {
			_ = fn(p, replica{n, g}, log, state)
		})
	})
}

func eachGroup(stores datadir.Stores, fn func(shard.GroupID, store.GroupLog, *store.GroupState)) {
	for _, g := range stores.Logs.Groups() {
		log, errLog := stores.Logs.Group(g)
		state, errState := stores.State.Group(g)
		if errors.Join(errLog, errState) == nil {
			fn(g, log, state)
		}
	}
}

// checkLogs requires that an applied entry never changes. Each time it reads the last entry that it has checked, and those applied since.
func (r *run) checkLogs() {
	checked, recent := map[replica]uint64{}, map[replica][]sighting{}
	r.eachReplica(func(p *place, at replica, log store.GroupLog, state *store.GroupState) error {
		applied, _ := state.Applied()
		if r.plan.beyondModel {
			recent[at], applied = settle(append(r.recent[at], sighting{applied, time.Now()}))
		}
		for index := max(min(r.checked[at], applied), log.FirstIndex(), 1); index <= min(applied, log.LastIndex()); index++ {
			var e store.LogEntry
			if err := log.Entry(index, &e); err != nil {
				return err
			}
			sum, key := entrySum{e.Term, xxhash.Sum64(e.Data)}, position{at.group, index}
			if before, ok := p.memory.entries[key]; ok && before != sum {
				r.violate(ruleOverwritten, "entry %d of group %d was applied with term %d, but %s now has another one with term %d",
					index, at.group, before.term, p.ID(), e.Term)
			}
			p.memory.entries[key], checked[at] = sum, index
			if r.plan.beyondModel {
				for _, text := range textPattern.FindAll(e.Data, -1) {
					p.memory.texts[string(text)] = true
				}
			}
		}
		return nil
	})
	r.inspecting.Lock()
	defer r.inspecting.Unlock()
	r.checked, r.recent = checked, recent
}

// sighting is the applied index of a replica at some time.
type sighting struct {
	applied uint64
	at      time.Time
}

// settle returns the latest applied index that a replica still knows to be committed after a crash, and the sightings from that one on. A
// replica stores that knowledge once per second, so a rolled-back majority may replace the entries of its last second (ADR 0122).
func settle(all []sighting) (rest []sighting, applied uint64) {
	const storedWithin = 1100 * time.Millisecond
	for i, s := range slices.Backward(all) {
		if time.Since(s.at) >= storedWithin {
			return all[i:], s.applied
		}
	}
	return all, 0
}

// compareStates requires that replicas with the same applied index have the same rows.
func (r *run) compareStates() {
	type observed struct {
		node string
		hash chat.Hash
	}
	first := map[position]observed{}
	r.eachReplica(func(p *place, at replica, _ store.GroupLog, state *store.GroupState) error {
		index, hash, err := fingerprint(state)
		if err != nil {
			return err
		}
		key := position{at.group, index}
		other, ok := first[key]
		if !ok {
			first[key] = observed{p.ID(), hash}
			return nil
		}
		r.countComparison()
		if other.hash != hash {
			r.violate(ruleState, "%s and %s have different rows in group %d after entry %d", other.node, p.ID(), at.group, index)
		}
		return nil
	})
}

func fingerprint(state *store.GroupState) (index uint64, hash chat.Hash, err error) {
	view, err := state.View()
	if err != nil {
		return 0, hash, fmt.Errorf("open a view: %w", err)
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	if state.ID() == shard.Meta {
		hash, err = meta.Fingerprint(view)
	} else {
		hash, err = fsm.Fingerprint(view, uint32(state.ID()))
	}
	return view.Index(), hash, err
}
