package membership

import (
	"context"
	"encoding/hex"
	"strings"

	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// autoIDBytes of the directory's incarnation make an automatic id differ from earlier ones of the same host.
const autoIDBytes = 3

// autoID is the id of a node on host whose directory has the incarnation. It is the same after a crash during
// the first join, and another one after the disk was lost.
func autoID(host shard.NodeID, incarnation [16]byte) shard.NodeID {
	suffix := "-" + hex.EncodeToString(incarnation[:autoIDBytes])
	return host[:min(len(host), shard.NodeIDBytesMax-len(suffix))] + shard.NodeID(suffix)
}

// predecessor finds the member that own comes after: it has an automatic id of the same host, had both of
// own's addresses, and did not answer there when own joined.
func predecessor(m *shard.Map, own shard.Node) (shard.NodeID, bool) {
	host := own.ID[:strings.LastIndexByte(string(own.ID), '-')]
	for _, n := range m.Nodes {
		if n.ID != own.ID && n.ID == autoID(host, n.Incarnation) && n.Client == own.Client && n.Peer == nowhere(n.ID) && n.State == shard.Active {
			return n.ID, true
		}
	}
	return "", false
}

// Succeed removes the member whose disk was lost, if this node with an automatic id has just joined in its place.
// joined is the map of that moment. Otherwise the groups would lack a replica until that member counts as dead.
func (a *Agent) Succeed(ctx context.Context, joined *shard.Map) {
	old, ok := predecessor(joined, a.own)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, foundTimeout)
	defer cancel()
	if err := a.propose(ctx, "remove", meta.SetNodeState{ID: old, State: shard.Leaving}); err != nil {
		a.Logger.Warn("failed to remove the node that previously ran on this host; remove it with chatnode remove", "node", old, "err", err)
		return
	}
	a.Logger.Info("removing the node that previously ran on this host", "node", old)
}
