package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const servedPoll = 100 * time.Millisecond

// AwaitsUpgrade reports whether the cluster's feature level is below [fsm.LevelServed]. The process is then not ready, and serves only
// probes and operators. It still takes part in Raft and answers its peers, because nodes of the previous release may be serving users.
func (n *base) AwaitsUpgrade() bool { return n.router.Level() < fsm.LevelServed }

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

// awaitsRaise reports whether a command would be applied by the rules of a level that is not served, although the cluster serves users.
// Raft groups are raised after the cluster, and new ones start at level 1. Commands for a whole group continue, such as those of a slot
// move, which blocks the raise.
func (h guarded) awaitsRaise(g shard.GroupID, cmd []byte) bool {
	if h.Level(g) >= fsm.LevelServed || g == shard.Meta {
		return false
	}
	_, forUsers, _ := fsm.KeyOf(cmd) // a malformed command is rejected later
	return forUsers && h.agent.Level() >= fsm.LevelServed && h.IsLeader(g)
}
