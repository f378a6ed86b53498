package session

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// NeedLevel3 returns an error below feature level 3. It is the equivalent of [CheckLevel] for operations that have no WebSocket request
// type.
func NeedLevel3(level fsm.Level, op string) error {
	return level.Require(fsm.Level3, op, "this request")
}

func thread(ctx context.Context, b Backend, user chat.UserID, req *wire.ThreadRequest) (*wire.Reply, error) {
	t, err := router.Ask(ctx, b, reads.ThreadQuery{Conv: req.Conv, User: user, Seq: req.Target})
	return &wire.Reply{Type: wire.Thread, Conv: req.Conv, Thread: wire.ThreadState(t)}, err
}
