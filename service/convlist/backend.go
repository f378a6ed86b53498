package convlist

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard/router"
)

// Backend reads from the cluster. A node's router implements it. All methods are safe for concurrent use.
type Backend interface {
	router.ClusterReader
	// Handovers returns the slot moves between the maps of two epochs; see [router.Router.Handovers].
	Handovers(from, to uint64) (all []router.Handover, complete bool)
	// Clock returns the cluster time of this node or front-end.
	Clock() *clustertime.Clock
}

// Follow watches a user's conversation list until the returned function `stop` is called. [fanout.Follows.OpenList] implements it.
type Follow func(user chat.UserID, s fanout.ListSubscription) (stop func())
