package membership

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

// WhileWaiting calls fn while the node can neither join nor create a cluster, so that fn can dedicate the data directory to a restore.
func (l *Bootstrapper) WhileWaiting(ctx context.Context, fn func() error) error {
	result := make(chan error, 1)
	select {
	case l.pauses <- func() { result <- fn() }:
		return <-result
	case <-l.left:
		return chat.E("restore", chat.Unavailable, "this node has joined a cluster or is shutting down", nil)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ErrCanceled ends the wait of a node whose restore or recovery has been canceled. The node must start again; see [datadir.FinishCancel].
var ErrCanceled = errors.New("the restore or recovery has been canceled")

// Restored makes the node create the restored cluster if its bootstrap plan has been written, and stop with [ErrCanceled] after a cancellation.
func (l *Bootstrapper) Restored() { l.restored.Notify() }

// restoring returns nil unless the data directory is dedicated to a restore or recovery. The record is empty if the node has abandoned a
// cluster and no command has reached it yet, or after a cancellation.
func (r *resolver) restoring() (*datadir.Restoring, error) {
	record, err := datadir.ReadRestoring(r.Dir)
	mustNotJoin := datadir.HasAbandoned(r.Dir) || datadir.IsCanceling(r.Dir)
	if record == nil && err == nil && mustNotJoin {
		return new(datadir.Restoring), nil
	}
	return record, err
}

func restoreAdvice(r *datadir.Restoring) string {
	if r.Cluster == "" {
		return "this node has abandoned its cluster: run chatnode init with --recover or --restore, or with --cancel to return to that cluster " +
			"unless its data was rolled back; " +
			"if the other nodes already run a new cluster, empty this node's data directory, so that it can join them"
	}
	advice := "this node takes part in the restore of cluster " + r.Cluster + ": if chatnode init has stopped, run it again with the same options"
	if r.RolledBack {
		return advice
	}
	return advice + ", or run chatnode init --cancel against this node to return to the old cluster"
}

// joinAdvice explains a peer that [resolver.mayJoin] has rejected, unless [restoreAdvice] does.
func joinAdvice(restoring *datadir.Restoring) string {
	if restoring != nil {
		return ""
	}
	return " (to join it, remove cluster.abandon and restart this node)"
}

func (r *resolver) restoredPlan() (*datadir.Plan, error) {
	if datadir.IsCanceling(r.Dir) {
		return nil, ErrCanceled
	}
	p, written, err := datadir.ReadPlan(r.Dir.Disk(), r.Dir.Path())
	if !written {
		return nil, err
	}
	return r.resumePlan(p)
}

// mayJoin reports whether the cluster of a peer is acceptable. A restored cluster exists only once all of its replicas are complete.
func (r *resolver) mayJoin(ctx context.Context, addr string, restoring *datadir.Restoring) bool {
	one := *r
	one.Peers = []string{addr}
	if restoring != nil {
		return restoring.Cluster != "" && one.otherCluster(ctx, restoring.Cluster) == ""
	}
	return r.Abandon == "" || one.otherCluster(ctx, r.Abandon) != ""
}

// BelongsTo reports whether the node at a peer address belongs to the given cluster, or to another one. Both are false if it does not say.
func (d *Deps) BelongsTo(ctx context.Context, addr, cluster string, own shard.Node) (same, other bool) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	_, err := peer.MeetAt(ctx, d.Dial, addr, cluster, own, math.MaxUint64) // no placement map is needed
	if errors.Is(err, peer.ErrUnanswered) {
		theirs, enrols := peer.ClusterAt(ctx, d.Network, addr)
		return enrols && theirs == cluster, enrols && theirs != cluster
	}
	return err == nil, chat.CodeOf(err) == chat.WrongClust
}

// raiseRestored raises a restored cluster to the level at which it serves users. That ends no way back, because the source stays intact.
func (a *Agent) raiseRestored(ctx context.Context) error {
	err := a.Cluster().Raise(ctx, shard.Meta, uint32(fsm.LevelServed))
	if chat.CodeOf(err) == chat.UnsupportedVer { // an older release began the restore, so the node tells the operator to finalize
		return nil
	}
	return err
}

// restoreMeta gives the meta group of a restored cluster its first state, unless the group has been started.
func (a *Agent) restoreMeta(p *datadir.Plan) error {
	if _, begun := a.Dir.Watermark(shard.Meta); begun || p.Placement == nil {
		return nil
	}
	m, err := shard.Decode(p.Placement)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(m.Nodes, func(n shard.Node) bool { return n.ID == a.own.ID })
	if at < 0 {
		return chat.E("bootstrap", chat.WrongClust, "the restored cluster has no node "+string(a.own.ID), nil)
	}
	m.Nodes[at] = a.own
	state, err := a.State.Group(shard.Meta)
	if err != nil {
		return err
	}
	batch := state.Begin()
	defer batch.Close()
	if err := meta.WriteRestored(batch, m, meta.HashToken(p.Token)); err != nil {
		return err
	}
	if err := batch.Commit(1, 1); err != nil {
		return err
	}
	return raftgroup.Adopt(a.Logs, state, a.own.ID, []shard.NodeID{a.own.ID})
}
