package tail

import (
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// TablesAsk is the request for a Raft group's table files. The response is a line with the ID of the node that serves it, followed by a
// snapshot stream. That stream consists of rows if the node cannot send tables.
type TablesAsk struct {
	// Source is the node whose tables the backup has. While that node has a replica of the group, no other node serves the request, because
	// each replica has different files.
	Source shard.NodeID `json:"source,omitempty"`
	Avoid  shard.NodeID `json:"avoid,omitempty"` // a node to use only if no other can serve the request
	Have   []byte       `json:"have,omitempty"`  // the tables that need not be sent, as an encoded store.Inventory
}

// SurveyedRows returns the key ranges whose rows accompany a Raft group's tables, so that the backup need not decode the tables: the
// record of the group's slots, and its attachments.
func SurveyedRows(g shard.GroupID) [][2][]byte {
	holding := fsm.HoldingKey(uint32(g))
	return [][2][]byte{
		{holding, append(slices.Clone(holding), 0)},
		{fsm.AppendPrefix(nil, uint32(g), fsm.AreaFile), fsm.AppendPrefix(nil, uint32(g), fsm.AreaFile+1)},
	}
}
