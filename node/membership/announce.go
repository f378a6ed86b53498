package membership

import (
	"context"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// announce updates this node's entry in the placement map if its addresses, zone or supported feature level have
// changed.
func (a *Agent) announce(ctx context.Context, m *shard.Map) {
	own := a.own
	known, ok := m.Node(own.ID)
	if !ok || known.Client == own.Client && known.Peer == own.Peer && known.Zone == own.Zone && known.Level == own.Level {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	err := a.update(ctx, own)
	if chat.CodeOf(err) == chat.Conflict && a.vacate(ctx, m, own) {
		err = a.update(ctx, own)
	}
	if err != nil {
		a.Logger.Warn("failed to announce this node's new addresses to the cluster; will retry", "err", err)
		return
	}
	a.Logger.Info("announced this node's addresses to the cluster", "client", own.Client, "peer", own.Peer)
}

func (a *Agent) update(ctx context.Context, n shard.Node) error {
	return a.propose(ctx, "announce addresses", meta.UpdateNode{Node: n})
}

// vacate removes this node's peer address from the placement map entry of another node. That other node has died or
// moved, for example in a restart that reassigned all addresses. Addresses are unique in the map, so without vacate two
// nodes that swapped addresses would wait for each other forever. vacate first verifies that the address leads to this
// node, in case two nodes claim the address by mistake.
func (a *Agent) vacate(ctx context.Context, m *shard.Map, own shard.Node) bool {
	met, err := a.finder.meet(ctx, own.Peer, m.Epoch)
	self, _ := met.Self()
	return err == nil && self.ID == own.ID && self.Incarnation == own.Incarnation && a.displace(ctx, m, own)
}

// vacateFor frees the peer address of a dead node for a joining node that reuses the address, as a new container may.
// The joining node listens but does not serve yet, so any response at that address comes from another process. A node
// that is merely slow must keep its address. The node at the address therefore gets twice the usual timeout, and is
// considered alive while this node's connection to it works.
func (a *Agent) vacateFor(ctx context.Context, joins shard.Node) bool {
	m := a.Router.Map()
	if m == nil {
		return false
	}
	holder := slices.IndexFunc(m.Nodes, func(n shard.Node) bool { return n.Peer == joins.Peer })
	if holder >= 0 {
		a.Pool.Watch(m.Nodes[holder].ID)
	}
	short, cancel := context.WithTimeout(ctx, 2*askTimeout)
	defer cancel()
	conn, err := network.Dial(short, a.Network, joins.Peer)
	if err != nil {
		return false
	}
	_ = conn.Close() // the dial only checks that something is listening
	_, err = a.finder.meet(short, joins.Peer, m.Epoch)
	connected := holder >= 0 && a.Pool.Reach(m.Nodes[holder].ID) == peer.Reached
	return errors.Is(err, peer.ErrUnanswered) && !connected && a.displace(ctx, m, joins)
}

// displace clears the peer address of any other node that the placement map lists with the same address as node n. It
// reports whether it succeeded.
func (a *Agent) displace(ctx context.Context, m *shard.Map, n shard.Node) bool {
	for _, had := range m.Nodes {
		if had.ID == n.ID || had.Peer != n.Peer {
			continue
		}
		had.Peer = nowhere(had.ID)
		if err := a.update(ctx, had); err != nil {
			a.Logger.Warn("failed to reassign a peer address; the placement map still lists it for another node", "peer", n.Peer, "node", had.ID, "err", err)
			return false
		}
		a.Logger.Info("reassigned a peer address from one node to another", "peer", n.Peer, "node", n.ID, "had_it", had.ID)
	}
	return true
}

// nowhere returns a placeholder address for a node whose address is unknown. The placeholder's host name never resolves
// (RFC 6761).
func nowhere(id shard.NodeID) string { return string(id) + ".invalid:1" }
