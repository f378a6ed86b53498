package membership

import (
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// follow starts and removes groups as the map says. It reports whether all is
// done.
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
			a.Logger.Error("failed to create or remove a replica as the placement map requires", "group", uint32(g.ID), "err", err)
		}
	}
	return done
}

// start runs the local replica of a group. The replicas that a conversation group is made with
// begin it, all with the same first entry, again when a crash has cut that short; every
// other one starts empty and is filled by the group's leader.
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

// remove wipes a replica that the map has taken away, unless the group's own
// configuration still counts on it: then the map's next step comes first.
func (a *Agent) remove(g shard.GroupID) error {
	servers, err := a.Host.Configuration(g)
	if err == nil && a.Host.IsLeader(g) && slices.ContainsFunc(servers, func(s raftgroup.Server) bool { return s.ID == a.own.ID }) {
		return nil
	}
	a.Logger.Info("replica removed", "group", uint32(g))
	err = a.Host.Remove(g)
	if g == shard.Meta {
		a.metaIdx.Store(0) // nothing is applied here any more: there is nothing to wait for
	}
	return err
}

// clear wipes what is left of replicas that the map has taken away, when a crash came
// before that was done. They are not started any more, so that nobody else would.
func (a *Agent) clear(m *shard.Map) error {
	if _, member := m.Node(a.own.ID); !member {
		return nil // nothing is started
	}
	for i := range m.Groups {
		g := &m.Groups[i]
		if g.Has(a.own.ID) {
			continue
		}
		left, err := a.Host.Holds(g.ID)
		if err == nil && left {
			a.Logger.Info("removing the leftover data of a replica", "group", uint32(g.ID))
			err = a.Host.Remove(g.ID)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Resume starts the replicas of a node that has been a member, before anything
// else may depend on them. Without a map, after a first start that was cut or when
// the file is lost, it starts its replica of the meta group, which has the map in
// it. A promise tells of one: every replica leaves it when it starts, and it is the
// first thing that goes when the replica is taken away.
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
	if _, unfinished, err := datadir.ReadPlan(a.Dir.Path()); unfinished || err != nil {
		return err // the founder begins the group again where a crash has left it
	}
	a.Logger.Warn("the placement map file is missing; restoring it from this node's replica of the meta group")
	return a.Host.Start(shard.Meta)
}
