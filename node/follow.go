package node

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// followSlots calls the function `changed` with the initial placement map, and again whenever a slot is assigned to
// another Raft group. All calls come from one goroutine.
func (n *base) followSlots(name string, changed func(m *shard.Map)) {
	updated := wake.New()
	n.onStop("watch for "+name, n.router.Watch(func() { updated.Notify() }))
	n.background(name, func(ctx context.Context) {
		for last := (*shard.Map)(nil); ; {
			if m := n.router.Map(); !m.SameSlots(last) {
				last = m
				changed(m)
			}
			select {
			case <-ctx.Done():
				return
			case <-updated:
			}
		}
	})
}

// slotsMoved stops the tasks that this node runs as a leader for slots that moved to another Raft group, and starts
// those tasks for slots that arrived.
func (n *Node) slotsMoved(m *shard.Map) {
	n.bus.Resign()
	for g := range n.arrivals.Note(m) {
		if n.host.IsLeader(g) {
			n.push.Leads(g)
			n.emailNotices.Leads(g)
		}
	}
}

// slotsChanged is called while a local replica applies a step of a slot move.
func (n *Node) slotsChanged(c fsm.SlotChange) {
	if c.Step == fsm.Activated {
		n.moves.Gained(shard.GroupID(c.Group), c.Index, c.Slots)
		n.push.Gained(shard.GroupID(c.Group), c.Index)
		n.emailNotices.Gained(shard.GroupID(c.Group), c.Index)
	}
}

// serves returns an error if the view r would give a wrong result for a read because slots have moved. For a read with
// a key, the Raft group must serve the key's slot. A read without a key covers all slots that the placement map assigns
// to the group, so the view must contain exactly those slots.
func serves(r fsm.Reader, m *shard.Map, g shard.GroupID, req []byte) error {
	holding, err := fsm.ReadHolding(r, uint32(g))
	if err != nil || holding == nil && !receives(m, g) {
		return err
	}
	h, _, err := fsm.CutReadHeader(req)
	switch {
	case err != nil:
		return err
	case holding == nil: // the replica lags behind the map, and would report the moved conversations as missing
		return fsm.ErrMoved()
	case h.Key == "" && !showsAll(holding, m, g), h.Key != "" && !holding.ServesKey(h.Key):
		return fsm.ErrMoved()
	case slices.ContainsFunc(user.AskedAbout(req), func(u chat.UserID) bool { return !holding.ServesKey(string(u)) }):
		return fsm.ErrMoved()
	}
	return nil
}

// showsAll reports whether a replica shows exactly the slots that the placement map m assigns to its Raft group.
func showsAll(holding *fsm.SlotOwnership, m *shard.Map, g shard.GroupID) bool {
	if holding == nil {
		return !receives(m, g)
	}
	return m != nil && holding.Shown() == m.SlotsOf(g)
}

// irrelevant reports whether a read of Raft group g can be skipped, because the group has nothing for the user in any of its slots.
func (n *Node) irrelevant(g shard.GroupID, about router.Member) bool {
	holding, lacks := n.host.LacksUser(g, about.User, about.Index)
	return lacks && showsAll(holding, n.router.Map(), g)
}

// receives reports whether Raft group g is the target of an unfinished move of slots (hash ranges of IDs). It considers
// only moves for which the placement map m already assigns the slots to g.
func receives(m *shard.Map, g shard.GroupID) bool {
	if m == nil {
		return false
	}
	mv, ok := m.MoveOf(g)
	return ok && mv.To == g && mv.State == shard.MoveSwitched
}
