package raftgroup

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// divergedKey is the stable value that holds the reason why a replica has diverged. Such a replica never runs again (ADR 0122).
var divergedKey = []byte("chatnode/diverged")

// The first byte of a memo between replicas. Memos of other kinds are ignored.
const (
	memoHistory = 'h' // from the leader, before it sends entries or a snapshot
	memoSpans   = 's' // from every replica that has applied entries
	memoAppend  = 'a' // from a follower that must purge its last entry, with that entry's index
)

// tieAuditsMax is how many audits a follower waits for a majority to settle a difference between its digest and the leader's.
const tieAuditsMax = 5

// Diverged lists the local replicas that have stopped because they differ from the others.
func (h *Host) Diverged() (all []shard.Divergence) {
	for g := range h.diverged {
		if reason := h.diverged[g].Load(); reason != nil {
			all = append(all, shard.Divergence{Group: shard.GroupID(g), Reason: *reason})
		}
	}
	return all
}

// hasDiverged reports whether the local replica of g has diverged, possibly before the node was restarted.
func (h *Host) hasDiverged(g shard.GroupID) bool {
	if h.diverged[g].Load() == nil && slices.Contains(h.deps.Logs.Groups(), g) {
		if log, err := h.deps.Logs.Group(g); err == nil { // the caller opens or drops the log next, and reports the error
			if reason := Divergence(log); reason != "" {
				h.diverged[g].Store(&reason)
				h.logDivergence(g, reason)
			}
		}
	}
	return h.diverged[g].Load() != nil
}

// Divergence returns the reason why a replica has stopped as diverged, or "" if it has not.
func Divergence(log store.GroupLog) string {
	reason, _ := log.Get(divergedKey) // an unreadable log fails the caller's next read too
	return string(reason)
}

func (h *Host) logDivergence(g shard.GroupID, reason string) {
	h.log.Error("this node's replica has diverged from its Raft group; it is stopped, and its data is kept",
		"group", uint32(g), "reason", reason, "advice", "run chatnode status")
}

// diverge cuts the replica off from its peers and readers at once, and stops it in the background. It does not block.
func (g *group) diverge(reason string) {
	h := g.host
	if !h.diverged[g.id].CompareAndSwap(nil, &reason) {
		return
	}
	if t := g.trans.Load(); t != nil {
		t.Detach()
	}
	h.logDivergence(g.id, reason)
	h.wg.Go(func() {
		h.Stop(g.id)
		if err := g.logs.log.Set(divergedKey, []byte(reason)); err != nil {
			h.fatal.fail(err)
		}
	})
}

// historyMemo encodes the history that a leader sends to a follower ahead of entries or a snapshot.
func (g *group) historyMemo() []byte {
	h := g.logs.history.get()
	return h.encode([]byte{memoHistory})
}

// hear handles a memo from another replica.
func (g *group) hear(from shard.NodeID, memo []byte) {
	switch {
	case len(memo) == 0:
	case memo[0] == memoSpans:
		if spans, ok := decodeList[span](memo[1:], spansMax); ok {
			g.machine.digests.hear(from, spans)
		}
	case memo[0] == memoAppend && len(memo) == 1+8:
		g.appendAfter(binary.BigEndian.Uint64(memo[1:]))
	case memo[0] == memoHistory:
		own := g.logs.history.get()
		if leaders, ok := decodeHistory(memo[1:]); ok && own.conflict(&leaders) != "" {
			g.diverge(fmt.Sprintf("its log conflicts with that of node %s, because %s", from, own.conflict(&leaders)))
		} else if ok && g.logs.history.follow(leaders) {
			g.historyDirty.Store(true)
		}
	}
}

// audit publishes and stores what the replica has applied since the last call, and compares it with the other replicas. Only upkeep
// calls it, and it does not wait for the disk or the network.
func (g *group) audit() {
	r, trans := g.raft.Load(), g.trans.Load()
	if r == nil || trans == nil {
		return
	}
	if memo, changed := g.machine.digests.takeUnsent([]byte{memoSpans}); changed {
		for _, s := range members(r) {
			if s.ID != g.host.id {
				trans.Tell(shard.NodeID(s.ID), memo)
			}
		}
	}
	if (g.logs.history.committed() > g.historySaved.Load() || g.historyDirty.Load()) && g.savingHistory.CompareAndSwap(false, true) {
		g.host.wg.Go(g.saveHistory)
	}
	tied := false
	for _, d := range g.machine.digests.disputes() {
		outvoted, tie := d.judge(g.host.deps.NodeID, g.leader(), voters(r))
		if outvoted || tie && g.tieAudits >= tieAuditsMax {
			g.diverge(fmt.Sprintf("its conversations differ from those of node %s after log entry %d", slices.Min(d.differ), d.Last))
		}
		tied = tied || tie
	}
	g.tieAudits++
	if !tied {
		g.tieAudits = 0
	}
}

// judge reports whether a majority of the voters differs from this replica, or else whether the leader differs while no majority agrees.
func (d dispute) judge(self, leader shard.NodeID, voters []shard.NodeID) (outvoted, tie bool) {
	majority := func(nodes []shard.NodeID) bool {
		others := slices.DeleteFunc(slices.Clone(voters), func(id shard.NodeID) bool { return slices.Contains(nodes, id) })
		return 2*len(others) < len(voters)
	}
	return majority(d.differ), slices.Contains(d.differ, leader) && !majority(append(d.agree, self))
}

// saveHistory stores the committed part of the history. The writes of all groups share an fsync.
func (g *group) saveHistory() {
	defer g.savingHistory.Store(false)
	g.life.Lock() // a write after the replica's removal would create its log again
	defer g.life.Unlock()
	if g.stopped {
		return
	}
	g.historyDirty.Store(false)
	h := g.logs.history.get()
	h.truncate(0)
	if err := g.logs.log.Set(historyKey, h.encode(nil)); err != nil {
		g.host.fatal.fail(err)
	}
	g.historySaved.Store(h.committed)
}
