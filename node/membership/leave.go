package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Acknowledged messages can be lost if a replica forgets its votes and log entries while it still counts towards a
// quorum. A corrupt replica is therefore removed from its Raft group first, and wiped only afterwards.

const (
	leavePoll = 50 * time.Millisecond
	// copiesMin is the smallest number of replicas that still leaves a majority when one is lost.
	copiesMin = 3
)

var errNeeded = errors.New("too few replicas of the Raft group are reachable and intact to form a majority without this node")

// Replaceable reports whether every Raft group with a replica on the node would still have a majority without that
// node.
func Replaceable(m *shard.Map, id shard.NodeID) bool {
	return m != nil && !slices.ContainsFunc(m.Groups, func(g shard.Group) bool { return g.Has(id) && len(g.Replicas) < copiesMin })
}

// survey holds the status of a Raft group's intact replicas on other nodes.
type survey map[shard.NodeID]shard.GroupStatus

// ask collects the status of all replicas of Raft group g, except the replica on the node `self`.
func ask(ctx context.Context, pool *peer.Pool, g *shard.Group, self shard.NodeID) survey {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	answers := make([]shard.NodeStatus, len(g.Replicas))
	var wg sync.WaitGroup
	for i, id := range g.Replicas {
		if id != self {
			wg.Go(func() { answers[i], _ = pool.Status(ctx, id) }) // an unreachable node counts as having no replica
		}
	}
	wg.Wait()
	s := make(survey)
	for _, a := range answers {
		for _, r := range a.Groups {
			if r.Group == g.ID && r.Damaged == "" {
				s[a.Node] = r
			}
		}
	}
	return s
}

// leader returns the Raft group's leader if two conditions hold. First, the leader has a committed configuration, and a
// majority of its voters report the same term and the same voters in s, the collected status of the replicas. A deposed
// leader has no such majority. Second, these agreeing voters are also a majority of all the group's replicas. The
// second condition is needed because wiped replicas vote for any candidate, and could elect a replica that does not
// know that they were removed.
func (s survey) leader(replicas int) (shard.NodeID, bool) {
	for id, r := range s {
		agree := 0
		for _, v := range r.Voters {
			if s[v].Term == r.Term && slices.Equal(s[v].Voters, r.Voters) {
				agree++
			}
		}
		if r.Leads && agree > max(len(r.Voters), replicas)/2 {
			return id, true
		}
	}
	return "", false
}

// leave removes the node `self` from the configuration of Raft group g, and returns nil once that change is committed.
// The local replica must already be stopped.
func leave(ctx context.Context, pool *peer.Pool, g *shard.Group, self shard.NodeID) error {
	why := errNeeded
	for {
		s := ask(ctx, pool, g, self)
		if leader, ok := s.leader(len(g.Replicas)); ok {
			if !slices.Contains(s[leader].Voters, self) && !slices.Contains(s[leader].Nonvoters, self) {
				return nil
			}
			if err := pool.Change(ctx, leader, shard.Change{Group: g.ID, Op: shard.Remove, Node: self}); err != nil {
				why = err
			}
		}
		if !mono.Sleep(ctx, leavePoll) {
			return fmt.Errorf("leave Raft group %d: %w", g.ID, why)
		}
	}
}

// LeaveAll removes a node from all its Raft groups. It is used when the node's stores cannot be opened. The node stays
// in the placement map, so the placement loop (the background task that assigns replicas to nodes) adds the node's
// replicas back to their groups once the replicas are running again.
func LeaveAll(ctx context.Context, pool *peer.Pool, m *shard.Map, self shard.NodeID) error {
	for i := range m.Groups {
		if g := &m.Groups[i]; g.Has(self) {
			if err := leave(ctx, pool, g, self); err != nil {
				return err
			}
		}
	}
	return nil
}

// DiscardStores deletes all replicas of a stopped node, after every Raft group has removed the node. If a Raft group
// cannot remove the node, the data directory is left unchanged. The same holds if the directory is a copy, which would
// otherwise remove the original from its groups. d provides the process's address and the logger.
func DiscardStores(ctx context.Context, on store.Disk, dataDir string, d Deps, guard peer.Guard, timeout time.Duration) error {
	log := d.Logger
	dir, err := store.OpenDamagedDir(on, dataDir)
	if err != nil {
		return err
	}
	defer dir.Close() //nolint:errcheck // Close only releases a lock
	id, _ := dir.Identity()
	m, err := datadir.ReadMap(dir.Disk(), dir.Path())
	if err != nil {
		return err
	}
	if !Replaceable(m, id.Node) {
		return errors.New("automatic repair requires three replicas of every Raft group")
	}
	if _, ok := m.Node(id.Node); !ok {
		return errors.New("the data directory does not belong to a current cluster node")
	}
	if err := LoadCertificate(dir, guard.Keys, m, log); err != nil {
		return err
	}
	d.Dir, d.Node.ID = dir, id.Node
	d.renewForRepair(ctx, m)
	admission, err := NewAdmission(d, guard, func() *shard.Map { return m }, func(error) {}) // check returns a rejection
	if err != nil {
		return err
	}
	if _, err := admission.check(ctx); err != nil {
		return err
	}
	pool := peer.NewPool(peer.DefaultConfig(), peer.PoolDeps{
		Identity: peer.Identity{
			Clock: d.Clock, Self: id.Node, Cluster: func() string { return id.Cluster }, Epoch: func() uint64 { return m.Epoch },
		},
		Dial: guard.Dialer(peer.ALPN), Guard: guard, Logger: log,
	})
	defer pool.Close()
	pool.SetMap(m)
	log.Warn("stored data is corrupt; asking the other nodes to drop this node's replicas so that they can be rebuilt")
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	current := newestKnown(ctx, pool, m)
	pool.SetMap(current)
	if err := LeaveAll(ctx, pool, current, id.Node); err != nil {
		return err
	}
	return datadir.DiscardStores(dir)
}

// newestKnown returns the newest of a saved map and those of its meta group's replicas. The saved one may list replicas that no longer
// exist, and without which [leave] would never find a majority.
func newestKnown(ctx context.Context, pool *peer.Pool, saved *shard.Map) *shard.Map {
	newest := saved
	for _, id := range saved.Groups[shard.Meta].Replicas {
		brief, cancel := context.WithTimeout(ctx, askTimeout)
		if m, err := pool.Map(brief, id, nil); err == nil && m.Epoch > newest.Epoch {
			newest = m
		}
		cancel()
	}
	return newest
}
