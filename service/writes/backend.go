package writes

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/queries"
)

// Backend gives access to the replicated log. A node's router implements it. All methods are safe for concurrent use.
type Backend interface {
	// Propose sends an encoded command to the leader of the conversation's Raft group, and retries the same bytes across leader changes
	// until the deadline. It never blocks, and takes ownership of cmd. It calls the callback `done` exactly once, possibly before
	// returning. The callback must not block.
	Propose(key chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error))

	// The checks before a proposal read from other Raft groups.
	queries.Backend
}
