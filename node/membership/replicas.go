package membership

import (
	"context"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// follow starts and removes local replicas to match the placement map m. It reports whether every start and removal
// succeeded.
func (a *Agent) follow(m *shard.Map) bool {
	done := true
	running := a.Host.Groups()
	for i := range m.Groups {
		g := &m.Groups[i]
		runs := slices.Contains(running, g.ID)
		var err error
		switch {
		case g.Has(a.own.ID) && !runs:
			err = a.start(g)
		case !g.Has(a.own.ID) && runs:
			err = a.remove(g.ID)
		}
		if err == nil {
			delete(a.failed, g.ID)
			continue
		}
		done = false
		if errors.Is(err, store.ErrPromise) || chat.CodeOf(err) == chat.Corrupt {
			a.fatal(err)
			return true
		}
		if text := err.Error(); text != a.failed[g.ID] {
			a.failed[g.ID] = text
			a.Logger.Error("failed to create or remove a local replica to match the placement map", "group", uint32(g.ID), "err", err)
		}
	}
	return done
}

// start runs the local replica of Raft group g. Each of the initial replicas of a conversation group bootstraps the
// group with the same first log entry, and repeats the bootstrap if a crash interrupted it. Any other replica starts
// empty and receives its data from the leader.
func (a *Agent) start(g *shard.Group) error {
	if g.ID != shard.Meta && g.Epoch == 1 {
		var founders []raftgroup.Server
		for _, id := range g.Replicas {
			founders = append(founders, raftgroup.Server{ID: id, Voter: true})
		}
		if err := a.Host.Bootstrap(g.ID, founders); err != nil {
			return err
		}
	}
	return a.Host.Start(g.ID)
}

// remove wipes a replica that the placement map no longer assigns to this node. It does nothing while the replica is
// still the leader and part of the group's Raft configuration.
func (a *Agent) remove(g shard.GroupID) error {
	servers, err := a.Host.Configuration(g)
	if err == nil && a.Host.IsLeader(g) && slices.ContainsFunc(servers, func(s raftgroup.Server) bool { return s.ID == a.own.ID }) {
		return nil
	}
	a.Logger.Info("removed this node's replica of a Raft group", "group", uint32(g))
	err = a.Host.Remove(g)
	if g == shard.Meta {
		a.metaIdx.Store(0) // without a replica, there is no applied index to wait for
	}
	return err
}

// clear wipes the leftover data of replicas whose removal was interrupted by a crash. Those replicas are never started
// again, so [Agent.follow] would not remove them.
func (a *Agent) clear(m *shard.Map) error {
	if _, member := m.Node(a.own.ID); !member {
		return nil // a removed node starts no replicas
	}
	for i := range m.Groups {
		g := &m.Groups[i]
		if g.Has(a.own.ID) {
			continue
		}
		left, err := a.Host.Holds(g.ID)
		if err == nil && left {
			a.Logger.Info("removing the leftover data of a replica whose removal was interrupted", "group", uint32(g.ID))
			err = a.Host.Remove(g.ID)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Admit adopts the saved placement map m, which may be nil, and waits until this process may act as its node. [Agent.Find] must be
// running, because the other nodes may have moved too.
func (a *Agent) Admit(ctx context.Context, m *shard.Map) error {
	if m != nil {
		if err := a.adopt(m); err != nil {
			return err
		}
		if err := a.refuseOldPeers(ctx, m); err != nil {
			return err
		}
	}
	return a.Admission.Await(ctx)
}

// Resume starts the replicas of a restarting node, before anything depends on them. The placement map m is nil if the
// first start was interrupted or the map file was lost. In that case Resume starts only the local meta group replica,
// which contains the map. The store's watermark (the saved term and index that a replica has acknowledged) for the meta
// group shows whether that replica exists: the watermark is written when a replica starts, and is the first thing
// deleted when the replica is removed.
func (a *Agent) Resume(m *shard.Map) error {
	if m != nil {
		if err := a.adopt(m); err != nil {
			return err
		}
		if err := a.clear(m); err != nil {
			return err
		}
		a.follow(m)
		return nil
	}
	if _, ok := a.Dir.Watermark(shard.Meta); !ok {
		return nil
	}
	if _, unfinished, err := datadir.ReadPlan(a.Dir.Disk(), a.Dir.Path()); unfinished || err != nil {
		return err // [Agent.Found] resumes the interrupted bootstrap
	}
	a.Logger.Warn("the placement map (cluster metadata) file is missing; restoring it from this node's replica of the meta group")
	return a.Host.Start(shard.Meta)
}

// Holds reports whether the node has, or should have, a replica of the Raft group.
func (a *Agent) Holds(g shard.GroupID) bool {
	if a.Placed(g, a.own.ID) {
		return true
	}
	held, err := a.Host.Holds(g)
	return held || err != nil
}

// CatchUp waits until the local replica has applied everything that its Raft group committed before the call.
func (a *Agent) CatchUp(ctx context.Context, g shard.GroupID) (err error) {
	var index uint64
	switch leader, known := a.Host.Leader(g); {
	case !known || leader == "":
		err = chat.E("catch up", chat.NotLeader, "the Raft group has no leader", nil)
	case leader == a.own.ID:
		index, err = a.Host.Position(ctx, g)
	default:
		index, err = a.Pool.Position(ctx, leader, g)
	}
	if err != nil {
		return err
	}
	return a.Host.WaitApplied(ctx, g, index)
}

// ConversationGroups returns two lists of the Raft groups that store conversations: the groups with a replica on this node, and
// the groups without one.
func (a *Agent) ConversationGroups() (local, others []shard.GroupID) {
	m := a.Map()
	if m == nil {
		return nil, nil
	}
	for i := range m.Groups {
		switch g := &m.Groups[i]; {
		case g.ID == shard.Meta:
		case g.Has(a.own.ID):
			local = append(local, g.ID)
		default:
			others = append(others, g.ID)
		}
	}
	return local, others
}
