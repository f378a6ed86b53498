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

// headerWire names the newest wire version that a process speaks: in the metadata of a
// stream that it opens, and in the header of the answer. Who names none speaks the first.
// Both ends use the smaller one. A version has the number of the newest level that the
// process knows, but binds the connection only: what a log may hold, its group's level says.
const headerWire = "chatnode-wire"

// wireFirst is spoken until the other side has named another one.
const wireFirst = 1

// since has the wire version with which each kind of item came. A kind that is missing
// here is never sent.
var since = [...]uint8{
	kindPropose: 1, kindRead: 1, kindPing: 1, kindResult: 1, kindFail: 1, kindData: 1, kindPong: 1,
	kindAttach: 1, kindDetach: 1, kindAttached: 1, kindEntry: 1, kindGap: 1, kindLost: 1,
	kindFollow: 2, kindMoved: 2, kindMarks: 2, kindReport: 2,
	21: 2, 22: 2, 23: 2, 24: 2, 25: 2, 26: 2, 27: 2, 28: 2, // presence
	kindTyping: 2, kindTrace: 3,
}

// spoken reports whether an item of a kind may be sent in a wire version.
func spoken(kind byte, wire uint32) bool {
	return int(kind) < len(since) && since[kind] != 0 && uint32(since[kind]) <= wire
}

func wireText(own uint32) string { return strconv.FormatUint(uint64(max(own, wireFirst)), 10) }

// agreed is the wire version of a connection to who sent md.
func agreed(own uint32, md metadata.MD) uint32 {
	var theirs uint64
	if v := md.Get(headerWire); len(v) == 1 {
		theirs, _ = strconv.ParseUint(v[0], 10, 32) // 0 for what is no number
	}
	return max(min(own, uint32(theirs)), wireFirst)
}

const olderRetry = time.Second

func errOlder(node shard.NodeID) error {
	e := chat.E("forward", chat.Busy, fmt.Sprintf("node %s runs an older version that does not support this request: update it", node), router.ErrOlder)
	e.RetryAfter = olderRetry
	return e
}
