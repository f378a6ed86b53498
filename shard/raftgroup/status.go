package raftgroup

import (
	"cmp"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// GroupStatus is a sample of the local replica.
type GroupStatus struct {
	Group          shard.GroupID
	State          string // "leader", "follower", "candidate", "stopped"
	Leader         shard.NodeID
	Term           uint64
	First          uint64 // of the log
	Last           uint64
	Durable        uint64
	Commit         uint64
	Due            uint64 // was applied here five to ten seconds ago
	Applied        uint64 // with the entries after it that no machine sees
	Level          uint32 // of commands that the group takes
	LogBytes       int64  // of the entries in the log
	Queued         int    // commands that wait for the proposer
	Ready          bool   // leads and takes proposals and reads
	PeersCommitted bool   // Peers is the committed configuration, as far as a ready leader knows
	Peers          []Server
	Copy           Copy
}

// Status samples the local replica of g; ok is false when there is none.
func (h *Host) Status(g shard.GroupID) (s GroupStatus, ok bool) {
	gr := h.group(g)
	if gr == nil {
		return GroupStatus{}, false
	}
	s = GroupStatus{
		Group: g, State: "stopped", Leader: gr.leader(), Ready: gr.leads(),
		First: gr.logs.log.FirstIndex(), Last: gr.logs.log.LastIndex(), Durable: gr.logs.log.DurableIndex(),
		Applied: gr.machine.applied.Load(), Level: gr.machine.level.Load(), Due: gr.due.Load(),
	}
	s.LogBytes, _ = gr.logs.size.held()
	s.Queued, s.Copy = gr.proposer.depth(), gr.arriving.Load().progress()
	r := gr.raft.Load()
	if r == nil {
		return s, true
	}
	s.Term, s.Commit = r.CurrentTerm(), r.CommitIndex()
	switch r.State() {
	case raft.Leader:
		s.State = "leader"
	case raft.Candidate:
		s.State = "candidate"
	case raft.Follower:
		s.State = "follower"
	}
	s.Last = max(s.Last, r.LastIndex())
	s.Applied = gr.logs.skipNoops(s.Applied, r.AppliedIndex())
	s.Peers = serversOf(r)
	// In this order, or one that was appended meanwhile would pass for committed. All
	// that earlier leaders appended is committed when a leader is ready.
	changed := gr.logs.changed.Load()
	s.PeersCommitted = changed <= r.CommitIndex()
	return s, true
}

// Configuration lists the members of g, as the local replica knows them.
func (h *Host) Configuration(g shard.GroupID) ([]Server, error) {
	gr := h.group(g)
	if gr == nil {
		return nil, errNoGroup
	}
	r := gr.raft.Load()
	if r == nil {
		return nil, errStopping
	}
	out := serversOf(r)
	slices.SortFunc(out, func(a, b Server) int { return cmp.Compare(a.ID, b.ID) })
	return out, nil
}

func serversOf(r *raft.Raft) (out []Server) {
	for _, s := range members(r) {
		out = append(out, Server{ID: shard.NodeID(s.ID), Voter: s.Suffrage == raft.Voter})
	}
	return out
}

// LogStats returns the statistics of the Raft logs. SyncRunning includes writes that are still waiting for their sync to begin.
func (h *Host) LogStats() store.LogStats {
	stats := h.deps.Logs.Stats()
	for g := range h.running {
		stats.SyncRunning = max(stats.SyncRunning, g.logs.waiting())
	}
	return stats
}

// ProbeDisk makes the Raft log sync within a second, which shows in [Host.LogStats].
func (h *Host) ProbeDisk() {
	for g := range h.running {
		g.historyDirty.Store(true)
		break
	}
}
