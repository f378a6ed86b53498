package raftgroup

import (
	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard/raftgroup/transport"
)

// Raft discards the votes that arrive after its election timeout, so a majority with a slow disk or network would never elect a leader.
// The code in this file keeps a round open while it waits for voters that are alive. The timeout of a follower never changes, and neither
// does that of a candidate whose majority is down, so a crash or the end of a partition is handled as quickly as ever.

// campaigning reports whether the replica is a candidate that is storing its term or its own vote.
func (g *group) campaigning() bool {
	r := g.raft.Load()
	return r != nil && r.State() == raft.Candidate && g.logs.setting.Load() != 0
}

// electing reports whether the replica is a candidate that has no reason to start over. A round that a majority has refused or split
// does not wait for the other voters, because one of them may be the leader that hangs.
func (g *group) electing(r *raft.Raft, p transport.Poll) bool {
	if r.State() != raft.Candidate {
		return false
	}
	needed, responded := len(voters(r))/2, p.Granted+p.Refused
	waits := responded < needed && responded+p.Open >= needed && !p.Returned
	return waits || p.Granted >= needed || g.campaigning()
}

// paceElection sets Raft's election timeout according to the state of the election, if there is one. It does not block.
func (g *group) paceElection() {
	g.reloading.Lock()
	defer g.reloading.Unlock()
	r, trans := g.raft.Load(), g.trans.Load()
	if r == nil || trans == nil {
		return
	}
	timeout, poll, candidate := g.host.cfg.Heartbeat, trans.Poll(), r.State() == raft.Candidate
	switch {
	case g.electing(r, poll):
		timeout += transport.AnswerTimeout
	case candidate:
		timeout += poll.Slack // the random pause must exceed the network's delay, or the candidates split the vote again
	}
	if c := r.ReloadableConfig(); c.ElectionTimeout != timeout {
		c.ElectionTimeout = timeout
		g.reload(r, c, candidate)
	}
}

// reload changes Raft's configuration. With notify, a follower also checks its last contact, and a candidate restarts its timer if the
// election timeout has changed. The library has no call for that, but does it whenever the heartbeat timeout gets shorter. The caller
// holds reloading.
func (g *group) reload(r *raft.Raft, c raft.ReloadableConfig, notify bool) {
	steps := []raft.ReloadableConfig{c}
	if notify {
		longer := c
		longer.HeartbeatTimeout++
		longer.ElectionTimeout++
		steps = []raft.ReloadableConfig{longer, c}
	}
	for _, step := range steps {
		if err := r.ReloadConfig(step); err != nil {
			g.host.log.Warn("cannot change the timeouts of an election", "group", g.id, "err", err)
		}
	}
}
