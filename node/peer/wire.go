package peer

import (
	"strconv"

	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// headerWire is the header that carries the highest feature level that a process supports. It appears in both request metadata and
// response headers. Every peer knows the messages of [fsm.LevelServed]. Send a newer kind of message only if the cluster has its level.
const headerWire = "chatnode-wire"

var ownWire = strconv.Itoa(int(fsm.LevelMax))

// ErrTooOld rejects a process that does not support [fsm.LevelServed].
var ErrTooOld = chat.E("connect", chat.UnsupportedVer, "the connecting process is too old for this node, because "+fsm.TooOldAdvice, nil)

// checkWire returns [ErrTooOld] unless the sender of the gRPC metadata md supports [fsm.LevelServed].
func checkWire(md metadata.MD) error {
	if level, err := strconv.ParseUint(one(md, headerWire), 10, 32); err != nil || fsm.Level(level) < fsm.LevelServed {
		return ErrTooOld
	}
	return nil
}
