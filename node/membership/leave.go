package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// A replica that forgets its votes and entries while it counts towards a quorum can undo acknowledged
// messages. So a damaged one has the others take it out of the group first, and is wiped only then.

const (
	leavePoll = 50 * time.Millisecond
	// copiesMin is how many replicas a group needs so that the others are a majority without one.
	copiesMin = 3
)

var errNeeded = errors.New("the reachable intact replicas do not form a majority")

// Replaceable reports whether the others could do without each of the node's replicas.
func Replaceable(m *shard.Map, id shard.NodeID) bool {
	return m != nil && !slices.ContainsFunc(m.Groups, func(g shard.Group) bool { return g.Has(id) && len(g.Replicas) < copiesMin })
}

// survey is what the undamaged replicas of a group on other nodes say of themselves.
type survey map[shard.NodeID]shard.GroupStatus

// ask surveys the replicas of g but that of self.
func ask(ctx context.Context, pool *peer.Pool, g *shard.Group, self shard.NodeID) survey {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	answers := make([]shard.NodeStatus, len(g.Replicas))
	var wg sync.WaitGroup
	for i, id := range g.Replicas {
		if id != self {
			wg.Go(func() { answers[i], _ = pool.Status(ctx, id) }) // a silent node has no replica to count on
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

// leader gives the replica that leads with a committed configuration, if a majority of its voters
// is in the survey and shares its term and its voters. A deposed leader has no such majority.
// They must also be a majority of all the group's replicas: wiped ones vote for anybody, and together
// with one that has missed their removal they could elect it.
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

// leave returns nil once the committed configuration of g does not have self, whose replica must not run.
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

// LeaveAll takes a node whose stores cannot be opened out of all its groups. It stays in the map,
// so the placement adds its replicas again as soon as they run.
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
