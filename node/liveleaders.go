package node

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// liveLeaders tells live delivery where conversations are led. It sends no requests that would reveal a new leader, so it relies on the
// pings of all nodes.
type liveLeaders struct {
	*router.Router
	pool *peer.Pool
}

func (n *base) liveLeaders() liveLeaders { return liveLeaders{n.router, n.pool} }

// LeaderOf implements [fanout.Leaders].
func (l liveLeaders) LeaderOf(conv chat.ConvID) (shard.NodeID, bool) {
	l.pool.ConnectAll()
	return l.Router.LeaderOf(conv)
}
