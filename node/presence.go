package node

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
)

// Presence configures how users' online status is determined.
type Presence = presence.Settings

// startPresence starts the presence tracker for the clients connected to this process.
func (n *base) startPresence() {
	n.typing = func(c chat.ConvID, u chat.UserID) {
		if node, ok := n.liveLeaders().LeaderOf(c); ok {
			n.pool.Typing(node, c, u)
		}
	}
	n.present = presence.NewTracker(n.cfg.Presence.Config(), presence.TrackerDeps{
		GroupOf: func(u chat.UserID) (shard.GroupID, error) { return n.router.GroupOf(string(u)) },
		Leader:  n.router.GroupLeader,
		Heard:   func(c chat.ConvID) uint64 { return n.hub.Heard(c) }, // the hub is created before any client connects

		InUse:     n.pool.ConnectAll,
		RoundTrip: n.router.RoundTrip(),
	})
	n.background("presence of clients", n.present.Run)
	n.onStop("presence of new leaders", n.router.Watch(n.present.LeadersChanged))
	n.followSlots("presence of moved users", n.present.Regroup)
}

// openPresence starts the presence tracker, and the presence tables of the Raft groups that this node leads.
func (n *Node) openPresence() {
	storage := presence.Storage{View: n.leaderJobs().View, Propose: n.router.Propose, Logger: n.log}
	n.presenceOwners = presence.NewOwners(n.cfg.Presence.Config(), presence.OwnersDeps{
		Clock: n.clock,
		Leads: n.host.IsLeader, Facts: storage.Facts, Save: storage.Save, Arrived: n.arrivals.Of,
	})
	n.background("presence of users", n.presenceOwners.Run)
	n.startPresence()
	elsewhere := n.typing
	n.typing = func(c chat.ConvID, u chat.UserID) {
		if node, _ := n.router.LeaderOf(c); node == n.self {
			n.tellTyping(c, u)
		} else {
			elsewhere(c, u)
		}
	}
	n.background("presence on this node", func(ctx context.Context) { presence.Link(ctx, n.self, n.present, n.presenceOwners) })
}

// tellTyping delivers a typing indicator to the subscribers of a conversation. This node must be the leader of the
// conversation's Raft group.
func (n *Node) tellTyping(c chat.ConvID, u chat.UserID) {
	g, err := n.router.GroupOf(string(c))
	if err != nil || !n.bus.Listens(c) {
		return
	}
	v, err := n.host.View(g)
	if err != nil {
		return
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	if may, err := reads.MayType(v, uint32(g), c, u, n.clock.Now().UnixMilli()); err == nil && may {
		n.bus.Typing(c, u)
	}
}
