package node

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/shard"
)

const (
	unreachedAfter = 5 * time.Second // the leader of the meta group asks every node for its status more often than this
	unreachedEvery = time.Minute     // between two warnings
)

// warnIfUnreached logs a warning for as long as this node reaches others, but none has ever sent it a request. Such a node still becomes
// ready, because it forwards its clients' requests. This covers what the check before a join cannot: a restart with a wrong address, and
// a cluster of an earlier release.
func (n *Node) warnIfUnreached(ctx context.Context) {
	var warned time.Time
	for reached := n.reachesOthers(); mono.Sleep(ctx, unreachedAfter); {
		if n.hasReceivedRequests() {
			if !warned.IsZero() {
				n.log.Info("the other nodes can now reach this node", "peer", n.addrs.Peer)
			}
			return
		}
		// A node that has only just come up needs time to connect in return.
		reachedBefore := reached
		reached = n.reachesOthers()
		if reached && reachedBefore && time.Since(warned) >= unreachedEvery {
			warned = time.Now()
			n.log.Warn("no other node has been able to reach this node, so it receives no data", "peer", n.addrs.Peer,
				"advice", membership.AddressAdvice+", and check the firewall")
		}
	}
}

func (n *Node) hasReceivedRequests() bool {
	for _, count := range n.peers.Requests() {
		if count() > 0 {
			return true
		}
	}
	return false
}

func (n *Node) reachesOthers() bool {
	m := n.agent.Map()
	return m != nil && slices.ContainsFunc(m.Nodes, func(other shard.Node) bool { return other.ID != n.self && n.pool.Up(other.ID) })
}
