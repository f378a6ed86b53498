package membership

import (
	"context"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// Cluster implements [placement.Cluster] on a store node. It can call any node, including this one.
type Cluster struct{ a *Agent }

var _ placement.Cluster = Cluster{}

// Cluster returns the interface through which the placement loop (the background task that assigns replicas to nodes)
// and the admin API act on the cluster.
func (a *Agent) Cluster() Cluster { return Cluster{a} }

// LeadsMeta implements [placement.Cluster].
func (c Cluster) LeadsMeta() bool { return c.a.Host.IsLeader(shard.Meta) }

// Map implements [placement.Cluster].
func (c Cluster) Map(ctx context.Context) (*shard.Map, error) { return c.a.newestMap(ctx) }

// ProposeMeta implements [placement.Cluster].
func (c Cluster) ProposeMeta(ctx context.Context, cmd fsm.Command) (fsm.Result, error) {
	return c.a.Router.ProposeMeta(ctx, cmd)
}

// Status implements [placement.Cluster].
func (c Cluster) Status(ctx context.Context, of shard.NodeID) (shard.NodeStatus, error) {
	if of == c.a.own.ID {
		return c.a.Control().Status(ctx)
	}
	return c.a.Pool.Status(ctx, of)
}

// Raise implements [placement.Cluster]. Raising the feature level of the meta group raises the feature level of the
// cluster.
func (c Cluster) Raise(ctx context.Context, g shard.GroupID, to uint32) error {
	res, err := c.a.Router.RaiseLevel(ctx, g, fsm.Level(to))
	if err == nil {
		err = res.Err("raise level")
	}
	return err
}

// Change implements [placement.Cluster].
func (c Cluster) Change(ctx context.Context, leader shard.NodeID, ch shard.Change) error {
	if leader == c.a.own.ID {
		return c.a.Control().Change(ctx, ch)
	}
	return c.a.Pool.Change(ctx, leader, ch)
}
