package node

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/mover"
	"github.com/chatnode/chatnode/shard/router"
)

// openMover creates the component that moves slots (hash ranges of IDs) out of the Raft groups that this node leads.
func (n *Node) openMover() {
	attachments := mover.Attachments{Map: n.agent.Map, Status: n.agent.Cluster().Status}
	cfg := mover.DefaultConfig()
	cfg.BytesPerSecond = cmp.Or(n.cfg.Storage.MoveBytesPerSecond, cfg.BytesPerSecond)
	cfg.CleanWithin = n.cfg.Storage.EraseWithin / 16
	n.mover = mover.New(cfg, mover.Deps{
		Map: n.agent.Map, Leads: n.host.IsLeader, View: n.wholeView, Local: n.proposeLed, Propose: n.router.ProposeTo, Logger: n.log,
		MayFreeze: attachments.MayFreeze, MayEnd: attachments.MayEnd, CPU: n.cpu,
		CurrentMap: func(ctx context.Context) (*shard.Map, error) { return router.Ask(ctx, n.router, meta.MapQuery{}) },
	})
}

func (n *Node) wholeView(g shard.GroupID) (mover.View, error) {
	v, err := n.host.View(g)
	if err != nil {
		return nil, err
	}
	v.ShowHidden()
	return v, nil
}

// proposeLed proposes a command to a Raft group that this node leads. It proposes even if the free disk space is below
// the setting storage.reserve_bytes, because moving slots to another group frees space.
func (n *Node) proposeLed(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
	return router.Await(ctx, func(done func(fsm.Result, error)) { n.host.Propose(g, fsm.Encode(nil, c), done) })
}

// decidesMove reports whether cmd is one of the small commands that a slot move needs in order to finish. Rejecting
// such a command could leave the moving slots frozen, so that they accept no writes.
func decidesMove(cmd []byte) bool {
	tag, _, _ := fsm.Split(cmd)
	return tag == fsm.TagBeginSlots || tag == fsm.TagAdvanceSlots || tag == fsm.TagActivateSlots
}
