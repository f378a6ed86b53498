package queries

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard/router"
)

// Backend reads from the cluster. A node's router implements it. All methods are safe for concurrent use.
type Backend interface {
	router.ClusterReader
	// Clock returns the cluster time of this node or front-end.
	Clock() *clustertime.Clock
}

// ErrNoMap is the error for a request that arrives before the node has a placement map.
var ErrNoMap = chat.E("route", chat.Unavailable, "this node has not loaded the cluster metadata yet; try again shortly", nil)
