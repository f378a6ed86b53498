// Package fdbudget divides the process's open file limit among storage, peer connections and clients. It reserves the
// share for storage and peers first, because a node that cannot open those files has to exit.
package fdbudget

import (
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Shares divides the open file limit among its uses.
type Shares struct {
	Limit    int
	Tables   int // table files that the state store keeps open; the search index keeps half as many
	Segments int // segment files that the Raft log keeps open
	Unproven int // peer port connections that have not authenticated yet

	kept int // file descriptors reserved for everything except clients
}

// Low is the open file limit below which a node logs a warning. Without the warning, a low limit would go unnoticed
// until clients are rejected.
const Low = 4096

const (
	keptLeast    = 80
	keptMost     = 4096
	perNode      = 8 // descriptors for the connections to and from one other node
	nodesUsual   = 3
	perFrontend  = 4 // three connections for requests, and one for attachments
	peersMost    = perNode*shard.NodesMax + perFrontend*shard.FrontendsMax
	unprovenMost = 64
	clientsLeast = 8
	limitAmple   = 1 << 18 // a part of the descriptors beyond this number goes to the store
)

// Share divides the given open file limit.
func Share(limit int) Shares {
	kept := min(max(limit/4, keptLeast), keptMost)
	spare := max(0, limit-limitAmple) / 16 // a store of several terabytes has over 100,000 tables
	return Shares{
		Limit: limit, kept: kept + spare + spare/2,
		Tables: min(kept/4, store.DefaultTablesMax) + spare, Segments: kept / 8, Unproven: min(kept/4, unprovenMost),
	}
}

// Clients returns the maximum number of connections to the client port, and how many of those connections may have a
// request in progress. The remaining connections are reserved for health checks and for responding that the server is
// busy.
func (s Shares) Clients(m *shard.Map, bolt bool) (connections, requests int) {
	kept, peers := s.kept, perNode*nodesUsual
	if m != nil {
		peers = max(peers, perNode*len(m.Nodes))
		if bolt { // bolt uses one file per Raft group
			kept += len(m.Groups)
		}
	}
	// The map lists neither front-ends nor the nodes that will join, so a high limit leaves room for them in advance.
	peers = min(peers+max(s.Limit-4*keptMost, 0)/16, peersMost)
	connections = max(s.Limit-kept-peers, clientsLeast)
	return connections, connections - min(max(connections/8, 2), 32)
}
