package membership

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Serves reports whether this node can serve clients. The node must know a leader for the meta group and for every Raft
// group that owns slots, and [Agent.Reaches] must return true. The Raft groups that this node leads must also be ready
// and at the cluster's feature level. A node that connects on demand hears only of the leaders of its own groups and the meta group.
func (a *Agent) Serves() bool {
	m := a.Router.Map()
	if m == nil {
		return false
	}
	for i := range m.Groups {
		g := m.Groups[i].ID
		if g != shard.Meta && m.SlotSum(g) == 0 {
			continue // a group without slots receives no requests, and may be new
		}
		if g != shard.Meta && a.Pool.OnDemand() && !m.Groups[i].Has(a.own.ID) {
			continue
		}
		leader, ok := a.Router.GroupLeader(g)
		if !ok {
			return false
		}
		if s, ok := a.Host.Status(g); ok && leader == a.own.ID && (!s.Ready || s.Level < m.Level) {
			return false // in a new cluster, the placement loop has yet to raise the level
		}
	}
	return a.Reaches()
}

const (
	levelTimeout = 10 * time.Second
	levelPoll    = 5 * time.Millisecond
)

// AwaitLevel waits, for at most levelTimeout, until all Raft groups of a single-node cluster have reached the cluster's
// feature level. In a cluster with several nodes it returns immediately, and the groups' feature levels are raised
// while the cluster serves clients.
func (a *Agent) AwaitLevel(ctx context.Context) {
	if m := a.Router.Map(); m == nil || len(m.Nodes) != 1 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, levelTimeout)
	defer cancel()
	for !a.Serves() && mono.Sleep(ctx, levelPoll) {
	}
}

// Reaches reports whether this node knows a leader for at least one Raft group that stores conversations. If this node
// has a replica of a group, only a leader known to that replica is considered. One group is enough, because another
// node could not serve the leaderless groups either. A node that connects on demand finds the leaders of other groups when it needs them, so for
// these the leader of the meta group counts.
func (a *Agent) Reaches() bool {
	m := a.Router.Map()
	if m == nil {
		return false
	}
	here := a.Host.Groups()
	return slices.ContainsFunc(m.Groups, func(g shard.Group) bool {
		if g.ID == shard.Meta {
			return false
		}
		known := a.Router.GroupLeader
		if slices.Contains(here, g.ID) {
			known = a.Host.Leader
		} else if a.Pool.OnDemand() {
			g.ID = shard.Meta
		}
		_, ok := known(g.ID)
		return ok
	})
}
