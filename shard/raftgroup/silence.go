package raftgroup

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
)

// A leader that hangs or is cut off closes no connection, so only its silence reveals the failure. hashicorp/raft compares the time of
// the last contact with the election timeout only every one to two timeouts, and an election needs a majority to have done so. The code in
// this file makes each follower compare them as soon as the timeout has passed. The election still begins with a pre-vote, so a follower
// that is cut off by itself disturbs nobody.

// silenceTurn is the delay between two followers giving up on a silent leader, which keeps them from splitting the vote. The first
// follower's pre-vote fails, because the second follower still has a leader. The second follower's pre-vote then succeeds.
const silenceTurn = 100 * time.Millisecond

// watchLeaders checks the Raft groups' leaders for silence until the host is closed.
func (h *Host) watchLeaders() {
	for wait := h.cfg.Heartbeat; mono.Sleep(h.ctx, wait); {
		wait = h.cfg.Heartbeat
		for g := range h.running {
			wait = min(wait, g.checkLeaderContact())
		}
	}
}

// checkLeaderContact gives up on the leader if it has been silent for too long, and returns the time until the next check.
func (g *group) checkLeaderContact() time.Duration {
	r, timeout, leader := g.raft.Load(), g.host.cfg.Heartbeat, g.leader()
	if r == nil || leader == "" || r.State() != raft.Follower {
		return timeout
	}
	silent := time.Since(r.LastContact())
	if silent < timeout {
		return timeout - silent
	}
	rank := electionRank(voters(r), g.id, leader, g.host.deps.NodeID)
	if rank < 0 {
		return timeout
	}
	if left := timeout + time.Duration(rank)*silenceTurn - silent; left > 0 {
		return left
	}
	g.reloading.Lock()
	defer g.reloading.Unlock()
	g.reload(r, r.ReloadableConfig(), true)
	return timeout
}

// preVoteRefused is called when this replica has refused a pre-vote. If both have given up on the leader, but the requester's log is
// shorter, neither can win until this replica's election timer expires. With up to three voters, the two are a majority that has lost the
// leader, so this replica can safely skip that wait.
func (g *group) preVoteRefused(requester transport.Candidate) {
	r, trans := g.raft.Load(), g.trans.Load()
	if r == nil || trans == nil || r.State() != raft.Candidate || g.host.avoidsLeading() || g.electing(r, trans.Poll()) {
		return
	}
	if all := voters(r); len(all) > 3 || !slices.Contains(all, requester.ID) {
		return
	}
	if term := r.CurrentTerm(); requester.Term == term+1 && g.hasLongerLog(r, requester) {
		trans.ElectAgain(term)
	}
}
