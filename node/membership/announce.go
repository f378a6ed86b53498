package membership

import (
	"context"
	"errors"
	"net"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// announce tells the cluster when this node is reached otherwise than the map
// says.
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

// vacate takes this node's address from the member that has it in the map, which is dead
// or elsewhere by now, as after a restart that dealt all addresses anew. The map has an
// address once, so that two nodes that changed places would wait for each other. The
// address must lead here: of two nodes that claim the same one, by mistake, only the
// one that is reached by it may have it.
func (a *Agent) vacate(ctx context.Context, m *shard.Map, own shard.Node) bool {
	met, err := a.finder.meet(ctx, own.Peer, m.Epoch)
	self, _ := met.Self()
	return err == nil && self.ID == own.ID && self.Incarnation == own.Incarnation && a.displace(ctx, m, own)
}

// vacateFor does it for a node that joins with the address of a dead member, as a new
// container may. It listens there and does not serve yet, so that whoever answers is
// somebody else. A member that is only slow must keep its address: it gets twice the usual
// time, and counts as there while this node's connection to it works.
func (a *Agent) vacateFor(ctx context.Context, joins shard.Node) bool {
	m := a.Router.Map()
	if m == nil {
		return false
	}
	short, cancel := context.WithTimeout(ctx, 2*askTimeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(short, "tcp", joins.Peer)
	if err != nil {
		return false
	}
	_ = conn.Close() // it has shown that somebody listens
	_, err = a.finder.meet(short, joins.Peer, m.Epoch)
	connected := slices.ContainsFunc(m.Nodes, func(n shard.Node) bool { return n.Peer == joins.Peer && a.Pool.Up(n.ID) })
	return errors.Is(err, peer.ErrUnanswered) && !connected && a.displace(ctx, m, joins)
}

// displace lets the map forget who had the address of n.
func (a *Agent) displace(ctx context.Context, m *shard.Map, n shard.Node) bool {
	for _, had := range m.Nodes {
		if had.ID == n.ID || had.Peer != n.Peer {
			continue
		}
		had.Peer = nowhere(had.ID)
		if err := a.update(ctx, had); err != nil {
			a.Logger.Warn("failed to reassign a peer address that the placement map lists for another node", "peer", n.Peer, "node", had.ID, "err", err)
			return false
		}
		a.Logger.Info("reassigned a peer address from one node to another", "peer", n.Peer, "node", n.ID, "had_it", had.ID)
	}
	return true
}

// nowhere stands in the map for the address of a member that is not known. The name
// is one that never resolves (RFC 6761).
func nowhere(id shard.NodeID) string { return string(id) + ".invalid:1" }
