package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// followSlots calls changed, from one goroutine, with the first map and with each one that gives a slot another group.
func (n *base) followSlots(name string, changed func(m *shard.Map)) {
	wake := make(chan struct{}, 1)
	n.onStop("watch for "+name, n.router.Watch(func() {
		select {
		case wake <- struct{}{}:
		default:
		}
	}))
	n.background(name, func(ctx context.Context) {
		for last := (*shard.Map)(nil); ; {
			if m := n.router.Map(); !m.SameSlots(last) {
				last = m
				changed(m)
			}
			select {
			case <-ctx.Done():
				return
			case <-wake:
			}
		}
	})
}

// arrivals remembers since when each slot is in its group.
type arrivals struct {
	mu sync.Mutex // guards what follows; taken alone
	m  *shard.Map
	at [shard.Slots]int64 // as mono.Now; 0 for a slot that has not moved since the start
}

// note takes a newer map, and returns the groups that have got slots by it.
func (a *arrivals) note(m *shard.Map) map[shard.GroupID]bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	gained := make(map[shard.GroupID]bool)
	for s := range shard.Slot(shard.Slots) {
		if g := m.GroupOf(s); a.m != nil && g != a.m.GroupOf(s) {
			a.at[s], gained[g] = mono.Now(), true
		}
	}
	a.m = m
	return gained
}

// of is when a user came to a group. A front may know of that before this node does: then it is now.
func (a *arrivals) of(g shard.GroupID, u chat.UserID) int64 {
	slot := shard.SlotOf(string(u))
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.m != nil && a.m.GroupOf(slot) != g {
		return mono.Now()
	}
	return a.at[slot]
}

// slotsMoved lets go of what the leaders here did for slots that have left, and takes up those that have come.
func (n *Node) slotsMoved(m *shard.Map) {
	n.bus.Resign()
	for g := range n.arrivals.note(m) {
		if n.host.IsLeader(g) {
			n.moves.Gained(g)
			n.notices.Leads(g)
		}
	}
}

// slotsChanged hears of a step of a move while a replica applies it.
func (n *Node) slotsChanged(c fsm.SlotChange) {
	if c.Step == fsm.Activated {
		n.news.Gained(shard.GroupID(c.Group), c.Index)
	}
}

// serves refuses a read that a view would answer wrongly because slots have moved: one about an id whose slot the group does not
// serve, and one without a key, which is about all slots that the map gives the group, unless the view shows just those.
func serves(r fsm.Reader, m *shard.Map, g shard.GroupID, req []byte) error {
	holding, err := fsm.ReadHolding(r, uint32(g))
	if err != nil || holding == nil && !receives(m, g) {
		return err
	}
	h, _, err := fsm.CutReadHeader(req)
	switch {
	case err != nil:
		return err
	case holding == nil: // a replica that is behind the map would say of the slots' conversations that there are none
		return fsm.ErrMoved()
	case h.Key == "" && (m == nil || holding.Shown() != m.SlotsOf(g)), h.Key != "" && !holding.ServesKey(h.Key):
		return fsm.ErrMoved()
	case slices.ContainsFunc(user.AskedAbout(req), func(u chat.UserID) bool { return !holding.ServesKey(string(u)) }):
		return fsm.ErrMoved()
	}
	return nil
}

// receives reports whether a map has just switched slots to a group.
func receives(m *shard.Map, g shard.GroupID) bool {
	if m == nil {
		return false
	}
	mv, ok := m.MoveOf(g)
	return ok && mv.To == g && mv.State == shard.MoveSwitched
}

// filesCopied says why slots should not be frozen yet: their target is still fetching files.
func (n *Node) filesCopied(ctx context.Context, mv shard.Move) error {
	return n.targetHasFiles(ctx, mv, func(_ *shard.NodeStatus, s *shard.GroupStatus) bool { return s.FilesMissing == 0 })
}

// filesArrived says why a move that is switched has to stay in the map: without it the source's nodes delete their files.
func (n *Node) filesArrived(ctx context.Context, mv shard.Move) error {
	m := n.agent.Map()
	if now, ok := m.MoveOf(mv.From); ok && now.ID == mv.ID && now.State != shard.MoveSwitched {
		return errors.New("this node has not yet learned that the slots switched to the target Raft group")
	}
	return n.targetHasFiles(ctx, mv, func(node *shard.NodeStatus, s *shard.GroupStatus) bool {
		return node.Epoch >= m.Epoch && s.FilesMissing == 0 && !s.FilesUnknown
	})
}

// statusWait is how long the replicas of a move's target have to say which files they lack.
const statusWait = 2 * time.Second

// targetHasFiles is nil when that goes for a majority of the replicas of a move's target, or no node would give a file up.
func (n *Node) targetHasFiles(ctx context.Context, mv shard.Move, has func(*shard.NodeStatus, *shard.GroupStatus) bool) error {
	m := n.agent.Map()
	target := &m.Groups[mv.To]
	if !slices.ContainsFunc(m.Groups[mv.From].Replicas, func(id shard.NodeID) bool { return !target.Has(id) }) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, statusWait)
	defer cancel()
	var complete atomic.Int64
	var asking sync.WaitGroup
	for _, id := range target.Replicas {
		asking.Go(func() {
			node, err := n.agent.Cluster().Status(ctx, id)
			if err == nil && slices.ContainsFunc(node.Groups, func(s shard.GroupStatus) bool { return s.Group == mv.To && has(&node, &s) }) {
				complete.Add(1)
			}
		})
	}
	asking.Wait()
	if have := int(complete.Load()); 2*have <= len(target.Replicas) {
		return fmt.Errorf("only %d of %d replicas of Raft group %d have all attachments", have, len(target.Replicas), mv.To)
	}
	return nil
}
