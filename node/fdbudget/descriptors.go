// Package fdbudget divides the process's open file limit among storage, peer connections and clients. It reserves the
// share for storage and peers first, because a node that cannot open those files has to exit.
package fdbudget

import (
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Shares are the open files of each use.
type Shares struct {
	Limit    int
	Tables   int // of the state that stay open
	Segments int // of the log that do
	Unproven int // connections to the peer port that have not shown which node they are of

	kept int // for all but clients
}

// Low is the limit below which a node warns: nobody would notice before clients are refused.
const Low = 4096

const (
	keptLeast    = 80
	keptMost     = 4096
	perNode      = 8 // that another node takes, in both directions
	nodesUsual   = 3
	unprovenMost = 64
	clientsLeast = 8
)

// Share shares out as many as limit.
func Share(limit int) Shares {
	kept := min(max(limit/4, keptLeast), keptMost)
	return Shares{
		Limit: limit, kept: kept,
		Tables: min(kept/4, store.DefaultTablesMax), Segments: kept / 8, Unproven: min(kept/4, unprovenMost),
	}
}

// Clients gives how many connections the client port may have in a cluster, and how many of
// these may have a request. The rest is for telling others so, and for supervisors.
func (s Shares) Clients(m *shard.Map, bolt bool) (connections, requests int) {
	kept := s.kept + perNode*nodesUsual
	if m != nil {
		kept += perNode * max(0, len(m.Nodes)-nodesUsual)
		if bolt { // each group has a file of its own
			kept += len(m.Groups)
		}
	}
	connections = max(s.Limit-kept, clientsLeast)
	return connections, connections - min(max(connections/8, 2), 32)
}
