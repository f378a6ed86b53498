package rebuild

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// This file has a node's part in a cancellation; see cancel.go.

// Standing describes how far a waiting node has come in replacing its cluster.
type Standing struct {
	Node    shard.Node
	Abandon string // the setting cluster.abandon
	HasData bool   // it has set aside the data of cluster Old
	Old     string // the cluster that it is replacing, as far as it knows

	// These fields are zero unless the node has saved a plan.
	Restore     string       // the ID of the new cluster
	Nodes       []shard.Node // see [Plan.Nodes]
	Uncommitted bool         // see [datadir.Restoring.Uncommitted]
	Committed   bool         // this node has written the bootstrap plan
	Obstacle    string       // see [datadir.Restoring.Obstacle]
}

// CancelRequest makes a node leave its restore or recovery. A node that cannot rule out its plan by itself must find it in RuledOut.
type CancelRequest struct {
	RuledOut []string // IDs of new clusters that will never be created
}

var errCanceled = chat.Plain(op, chat.Conflict, "the restore or recovery has been canceled", nil)

// standing reads the node's [Standing] from its disk. It needs no lock, because each file is replaced atomically.
func (p *Participant) standing() (*Standing, error) {
	own, err := p.Record()
	if err != nil {
		return nil, err
	}
	old, hasData := datadir.ReadAbandoned(p.Dir)
	s := &Standing{Node: own, Abandon: p.Abandon, HasData: hasData, Old: cmp.Or(old.Cluster, datadir.ClusterIn(p.Abandon))}
	record, err := datadir.ReadRestoring(p.Dir)
	if record == nil {
		return s, err
	}
	plan, err := decodePlan(record)
	if err != nil {
		return nil, err
	}
	s.Old = cmp.Or(s.Old, plan.From.Cluster)
	s.Restore, s.Nodes = plan.Cluster, plan.Nodes
	s.Uncommitted, s.Committed = record.Uncommitted(p.Dir), datadir.HasPlan(p.Dir)
	s.Obstacle = record.Obstacle(p.Dir)
	return s, nil
}

// cancel stops the running restore, and durably records that the node leaves it. The caller holds p.mu, which excludes the commit.
func (p *Participant) cancel(ctx context.Context, r *CancelRequest) error {
	if err := p.endSession(); err != nil {
		p.Logger.Warn("failed to close the stores of a canceled restore", "err", err)
	}
	return p.WhileWaiting(ctx, func() error {
		s, err := p.standing()
		if err != nil {
			return err
		}
		if s.Committed {
			return errTooLate(s.Restore)
		}
		ruledOut := s.Uncommitted || slices.Contains(r.RuledOut, s.Restore)
		if s.Restore != "" && !ruledOut {
			return chat.Plain(op, chat.Unavailable, "the restore or recovery has advanced: run the command again", nil)
		}
		err = datadir.Cancel(p.Dir)
		p.canceled = datadir.IsCanceling(p.Dir) // even a failed attempt may have left its record
		return err
	})
}

// watchEvery is the interval at which a node with a saved plan looks whether the others have left it.
const watchEvery = 3 * time.Second

// Watch cancels on this node once the other nodes of its plan have returned to the old cluster, so that a node which missed the command
// follows by itself. It runs until ctx ends.
func (p *Participant) Watch(ctx context.Context) {
	for {
		if err := p.followOthers(ctx); err != nil && ctx.Err() == nil {
			p.Logger.Warn("failed to follow the other nodes of the restore or recovery", "err", err)
		}
		if !mono.Sleep(ctx, watchEvery) {
			return
		}
	}
}

func (p *Participant) followOthers(ctx context.Context) error {
	if record, err := datadir.ReadRestoring(p.Dir); record == nil {
		return err
	}
	s, err := p.standing()
	if err != nil || s.Obstacle != "" || !p.othersHaveReturned(ctx, s) {
		return err
	}
	p.Logger.Warn("canceling the restore or recovery, because other nodes that took part have returned to the old cluster", "cluster", s.Old)
	p.mu.Lock()
	defer p.mu.Unlock()
	defer p.Decided()
	return p.cancel(ctx, &CancelRequest{RuledOut: []string{s.Restore}})
}

// othersHaveReturned reports whether a node of the plan runs the old cluster, which rules the plan out. That alone does not show that the
// operator wants the old cluster back: one node may have been restarted with the wrong settings. Unless this node's own setting has been
// withdrawn, no other node may therefore still be waiting.
func (p *Participant) othersHaveReturned(ctx context.Context, s *Standing) (returned bool) {
	withdrawn := s.HasData && s.Abandon == ""
	for _, n := range s.Nodes {
		if n.ID == s.Node.ID {
			continue
		}
		same, other := p.BelongsTo(ctx, n.Peer, s.Old)
		switch {
		case same:
			returned = true
		case other, !withdrawn && p.HasData(ctx, n.Peer):
			return false
		}
	}
	return returned
}

// building clears [datadir.Restoring.Building] before the node reports its last replica as complete.
type building struct {
	mu      wake.Mutex // guards the fields below; held while the record is written
	record  datadir.Restoring
	missing map[shard.GroupID]bool // the replicas whose last step this session has not answered
}

func newBuilding(record datadir.Restoring, plan *Plan, self int) *building {
	b := &building{record: record, missing: map[shard.GroupID]bool{}}
	for i, replicas := range plan.Replicas {
		if slices.ContainsFunc(replicas, func(r Replica) bool { return r.Node == self }) {
			b.missing[groupAt(i)] = true
		}
	}
	b.record.Building = len(b.missing) > 0
	return b
}

// finished must be called before the node replies to a request that has succeeded.
func (b *building) finished(dir *store.Dir, r *RunRequest) error {
	steps, err := r.decodeSteps()
	if err != nil {
		return err
	}
	if _, final := steps[len(steps)-1].(adoptStep); !final {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.missing, r.Group)
	if len(b.missing) > 0 {
		return nil
	}
	b.record.Building = false
	return datadir.WriteRestoring(dir, b.record)
}
