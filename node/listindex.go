package node

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/listindexer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// ListIndex configures the index of the Raft groups in which each user has conversations.
type ListIndex = listindexer.Config

func (n *Node) startListIndex() {
	n.listIndex = listindexer.New(n.cfg.ListIndex, listindexer.Deps{
		Host: n.leaderJobs(), Self: n.self, Router: n.router, Remote: n.pool,
		Groups: n.host.Groups, WaitApplied: n.host.WaitApplied, ConfirmLeader: n.host.ReadIndexAsync,
	})
	n.metrics.RegisterListIndex(n.listIndex.Stats)
	n.whenServed("list index", n.listIndex.Run)
}

// followByIndex returns what live conversation lists need in order to use list indexes.
func (n *base) followByIndex() fanout.Cluster {
	return fanout.Cluster{
		Map: n.router.Map, Follow: n.pool.FollowAt,
		Index: func(ctx context.Context, m *shard.Map, user chat.UserID) (listindex.Answer, bool) {
			at := router.Locate(ctx, n.router, m, user)
			return at.Answer, at.Known
		},
	}
}
