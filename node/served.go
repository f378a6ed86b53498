package node

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const servedPoll = 100 * time.Millisecond

// AwaitsUpgrade reports whether the cluster's feature level is below [fsm.LevelServed]. The process is then not ready, and serves only
// probes and operators. It still takes part in Raft and answers its peers, because nodes of the previous release may be serving users.
func (n *base) AwaitsUpgrade() bool {
	m := n.view.Map()
	return m == nil || fsm.Level(m.Level) < fsm.LevelServed
}

// stepsAside reports whether the other nodes should take over this node's clients and the Raft groups that it leads: it is draining, or it
// awaits the upgrade while nodes of the previous release are serving users.
func (n *Node) stepsAside() bool {
	servesUsers := func(other shard.Node) bool {
		return fsm.Level(other.Level) == fsm.LevelServed && other.ID != n.self && n.pool.Up(other.ID)
	}
	m := n.view.Map()
	othersServe := m != nil && n.AwaitsUpgrade() && slices.ContainsFunc(m.Nodes, servesUsers)
	return n.draining.Load() || othersServe
}

// whenServed is like [base.background], for work that must wait until users are served. Package leaderjob waits by itself.
func (n *base) whenServed(name string, fn func(ctx context.Context)) {
	n.background(name, func(ctx context.Context) {
		for n.AwaitsUpgrade() {
			if !mono.Sleep(ctx, servedPoll) {
				return
			}
		}
		fn(ctx)
	})
}

var errNotRaised = &chat.Error{
	Op: "propose", Code: chat.Busy, Reason: chat.ReasonUpgradeRequired, RetryAfter: time.Second,
	Msg: "the Raft group is still switching to the cluster's feature level: try again shortly",
}

// awaitsRaise reports whether a Raft group has yet to follow the cluster to the served level. Groups are raised after the cluster, and new
// ones start at level 1.
func (n *Node) awaitsRaise(g shard.GroupID) bool {
	return n.host.Level(g) < fsm.LevelServed && g != shard.Meta && !n.AwaitsUpgrade()
}

// refusesUntilRaised reports whether a user's command must wait for the raise of its Raft group. Commands for a whole group need not,
// such as those of a slot move, which blocks the raise.
func (n *Node) refusesUntilRaised(g shard.GroupID, cmd []byte) bool {
	if !n.awaitsRaise(g) {
		return false
	}
	_, forUser, _ := fsm.KeyOf(cmd) // a malformed command is rejected later
	return forUser && n.host.IsLeader(g)
}
