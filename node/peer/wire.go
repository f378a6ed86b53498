package peer

import (
	"fmt"
	"strconv"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// headerWire is the header that carries the highest wire protocol version that a process supports. It appears in both
// request metadata and response headers. A missing header means version 1. A connection uses the lower of the two
// sides' versions. The version number equals the highest feature level that the process supports, but the number
// applies only to the connection. A Raft group's own feature level determines what the group's log may contain.
const headerWire = "chatnode-wire"

// wireFirst is the wire version used until the remote side announces a higher one.
const wireFirst = 1

// since maps each kind of item (a message within a stream between nodes) to the wire version that introduced it. A kind
// that is not listed is never sent.
var since = [...]uint8{
	kindPropose: 1, kindRead: 1, kindPing: 1, kindResult: 1, kindFail: 1, kindData: 1, kindPong: 1,
	kindAttach: 1, kindDetach: 1, kindAttached: 1, kindEntry: 1, kindGap: 1, kindLost: 1,
	kindFollow: 2, kindMoved: 2, kindMarks: 2, kindReport: 2,
	21: 2, 22: 2, 23: 2, 24: 2, 25: 2, 26: 2, 27: 2, 28: 2, // presence
	kindTyping: 2, kindTrace: 3, kindFailReason: 4, kindHealth: 7, kindUpdate: 9,
}

// spoken reports whether a kind of stream message may be sent in the given version of the protocol between nodes.
func spoken(kind byte, wire uint32) bool {
	return int(kind) < len(since) && since[kind] != 0 && uint32(since[kind]) <= wire
}

func wireText(own uint32) string { return strconv.FormatUint(uint64(max(own, wireFirst)), 10) }

// agreed returns the protocol version that both this process and the sender of the gRPC metadata md support.
func agreed(own uint32, md metadata.MD) uint32 {
	var theirs uint64
	if v := md.Get(headerWire); len(v) == 1 {
		theirs, _ = strconv.ParseUint(v[0], 10, 32) // 0 if the header is not a number
	}
	return max(min(own, uint32(theirs)), wireFirst)
}

const olderRetry = time.Second

func errOlder(node shard.NodeID) error {
	e := chat.E("forward", chat.Busy, fmt.Sprintf("node %s runs an older version that does not support this request: update it", node), router.ErrOlder)
	e.RetryAfter = olderRetry
	return e
}
