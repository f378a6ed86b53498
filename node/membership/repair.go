package membership

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	leaveTimeout = 5 * time.Second
	// blockedMax is how long damage may hold up merging or applying while no repair is possible.
	blockedMax = time.Minute
)

// repair wipes the damaged replicas that their groups can do without. [Agent.follow] starts them
// again, empty, and the placement has them filled. It reports whether no damage was known.
func (a *Agent) repair(ctx context.Context, m *shard.Map) bool {
	damaged := a.State.Damaged()
	for id := range damaged { // of all groups first: this is what readers wait for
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
			a.Logger.Warn("discarded a corrupt replica; rebuilding it from the other nodes", "group", uint32(id), "file", d.File)
			continue
		}
		a.Logger.Debug("cannot discard a corrupt replica yet", "group", uint32(id), "err", err)
		if !d.Blocking {
			continue // all else of it can still be read and written
		}
		blocked = true
		if len(g.Replicas) < copiesMin || !a.blockedAt.IsZero() && time.Since(a.blockedAt) > blockedMax {
			a.fatal(permanent.Error(store.Corrupt(d.File, nil)))
		}
	}
	switch {
	case !blocked:
		a.blockedAt = time.Time{}
	case a.blockedAt.IsZero():
		a.blockedAt = time.Now()
	}
	return len(damaged) == 0
}

// stepDown hands the leadership of g, if it is here, to an undamaged voter.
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

// discard wipes the replica of g. After an error its data is as it was.
func (a *Agent) discard(ctx context.Context, g *shard.Group) error {
	if _, ok := ask(ctx, a.Pool, g, a.own.ID).leader(len(g.Replicas)); !ok {
		return errNeeded // to stop would cost the group its quorum
	}
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	a.Host.Stop(g.ID) // the placement would add a running replica again at once
	if err := leave(ctx, a.Pool, g, a.own.ID); err != nil {
		return err
	}
	return a.remove(g.ID)
}
