package membership

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	leaveTimeout = 5 * time.Second
	// blockedMax is how long the node keeps running while corruption that cannot be repaired blocks compaction or the applying of log
	// entries. After this time, the node exits.
	blockedMax = time.Minute
)

// repair wipes each corrupt replica whose Raft group still has a majority without that replica. [Agent.follow] then
// restarts the replica with no data, and the placement loop (the background task that assigns replicas to nodes) adds
// the replica back to its group. repair returns true if there was no known corruption.
func (a *Agent) repair(ctx context.Context, m *shard.Map) bool {
	damaged := a.State.Damaged()
	for id := range damaged { // transfer the leadership of all these groups first, because reads wait for a new leader
		if g, ok := m.Group(id); ok {
			a.stepDown(ctx, g)
		}
	}
	blocked := false
	for id, d := range damaged {
		g, ok := m.Group(id)
		if !ok {
			continue
		}
		err := a.discard(ctx, g)
		if err == nil {
			// The tests of released versions match "copied anew".
			a.Logger.Warn("discarded a corrupt replica; its data is being re-replicated from the other nodes", "group", uint32(id), "file", d.File)
			continue
		}
		a.Logger.Debug("cannot discard a corrupt replica yet", "group", uint32(id), "err", err)
		if !d.Blocking {
			continue // the rest of the replica can still be read and written
		}
		blocked = true
		if len(g.Replicas) < copiesMin || !a.blockedAt.IsZero() && a.blockedFor.Observe(time.Since(a.blockedAt)) > blockedMax {
			a.fatal(permanent.Error(store.Corrupt(d.File, nil)))
		}
	}
	switch {
	case !blocked:
		a.blockedAt = time.Time{}
	case a.blockedAt.IsZero():
		a.blockedAt, a.blockedFor = time.Now(), stall.Meter{Every: blockedMax / 4} // longer than a failed attempt
		a.blockedFor.Observe(0)
	}
	return len(damaged) == 0
}

// stepDown transfers the leadership of g to an intact voter, if this node is the leader.
func (a *Agent) stepDown(ctx context.Context, g *shard.Group) {
	if leader, _ := a.Host.Leader(g.ID); leader != a.own.ID {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	for id, r := range ask(ctx, a.Pool, g, a.own.ID) {
		if slices.Contains(r.Voters, id) && a.Host.TransferLeadership(ctx, g.ID, id) == nil {
			return
		}
	}
}

// discard removes the local replica from Raft group g and then wipes the replica. If the removal fails, the data is
// unchanged.
func (a *Agent) discard(ctx context.Context, g *shard.Group) error {
	if _, ok := ask(ctx, a.Pool, g, a.own.ID).leader(len(g.Replicas)); !ok {
		return errNeeded // stopping this replica would cost the group its quorum
	}
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	a.Host.Stop(g.ID) // the placement loop would immediately add a running replica back
	if err := leave(ctx, a.Pool, g, a.own.ID); err != nil {
		return err
	}
	return a.remove(g.ID)
}
