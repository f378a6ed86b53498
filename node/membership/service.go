package membership

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Serves reports whether every group that is needed has a leader that this node knows,
// and its replicas here begin to hear of theirs.
func (a *Agent) Serves() bool {
	m := a.Router.Map()
	if m == nil {
		return false
	}
	for i := range m.Groups {
		g := m.Groups[i].ID
		if g != shard.Meta && m.SlotSum(g) == 0 {
			continue // no request goes to a group without slots, which may be new
		}
		leader, ok := a.Router.GroupLeader(g)
		if !ok {
			return false
		}
		if s, ok := a.Host.Status(g); ok && leader == a.own.ID && (!s.Ready || s.Level < m.Level) {
			return false // of a new cluster: the placement loop raises it
		}
	}
	return a.Reaches()
}

const (
	levelTimeout = 10 * time.Second
	levelPoll    = 5 * time.Millisecond
)

// AwaitLevel returns when all groups of a new cluster have its level, or soon after. A
// cluster with other nodes serves meanwhile, and its groups rise one by one.
func (a *Agent) AwaitLevel(ctx context.Context) {
	if m := a.Router.Map(); m == nil || len(m.Nodes) != 1 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, levelTimeout)
	defer cancel()
	for !a.Serves() && mono.Sleep(ctx, levelPoll) {
	}
}

// Reaches reports whether some conversation group has a leader that its replica
// here hears of, or, without a replica here, that this node has heard of. While only
// some have none, as after a crash, there is no better node to go to.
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
		}
		_, ok := known(g.ID)
		return ok
	})
}
