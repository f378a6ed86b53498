package membership

import (
	"context"
	"encoding/hex"
	"strings"

	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// autoIDBytes is the number of random bytes in an automatically generated node ID. The bytes come from the data
// directory's random ID (its incarnation ID), and distinguish the generated IDs of nodes on the same host.
const autoIDBytes = 3

// autoID derives a node ID from the host name and the data directory's random ID (its incarnation ID). A node that
// crashes during its first join gets the same ID again, and a node that has lost its disk gets a different ID.
func autoID(host shard.NodeID, incarnation [16]byte) shard.NodeID {
	suffix := "-" + hex.EncodeToString(incarnation[:autoIDBytes])
	return host[:min(len(host), shard.NodeIDBytesMax-len(suffix))] + shard.NodeID(suffix)
}

// predecessor finds the node that the new node `own` replaces. The replaced node has an automatic ID from the same
// host, had the same client and peer addresses, and did not respond when the new node joined.
func predecessor(m *shard.Map, own shard.Node) (shard.NodeID, bool) {
	host := own.ID[:strings.LastIndexByte(string(own.ID), '-')]
	for _, n := range m.Nodes {
		if n.ID != own.ID && n.ID == autoID(host, n.Incarnation) && displacedBy(n, own) && n.State == shard.Active {
			return n.ID, true
		}
	}
	return "", false
}

// displacedBy reports whether the node `own` has taken over both addresses of the node n.
func displacedBy(n, own shard.Node) bool { return n.Client == own.Client && n.Peer == nowhere(n.ID) }

// Displaced returns the members of m whose addresses this node has taken over, whatever their IDs.
func (a *Agent) Displaced(m *shard.Map) (ids []shard.NodeID) {
	for _, n := range m.Nodes {
		if n.ID != a.own.ID && displacedBy(n, a.own) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Succeed removes the node that this node replaces. It applies after this node has lost its disk and joined again with
// a new automatic ID. The argument `joined` is the placement map at the time of the join. Without this removal, Raft
// groups would be missing a replica until the old node is declared dead.
func (a *Agent) Succeed(ctx context.Context, joined *shard.Map) {
	old, ok := predecessor(joined, a.own)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, foundTimeout)
	defer cancel()
	if err := a.propose(ctx, "remove", meta.SetNodeState{ID: old, State: shard.Leaving}); err != nil {
		a.Logger.Warn("failed to remove the node that previously ran on this host; remove it with chatnode nodes remove", "node", old, "err", err)
		return
	}
	a.Logger.Info("removing the node that previously ran on this host", "node", old)
}
