package router

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// steadyTries limits the number of attempts of [WithStableMap].
const steadyTries = 16

// Mapper returns the latest placement map, or nil if there is none yet. [Router] implements it.
type Mapper interface{ Map() *shard.Map }

// WithStableMap runs a read that selects Raft groups from the placement map or merges the responses of several groups.
// It calls the function `read` again if a slot moved in the meantime, because the rows of that slot may have been read
// twice or missed. A group also serves such a read only if both nodes agree on the group's slots (invariant R8). The
// result therefore covers each slot exactly once.
func WithStableMap[T any](maps Mapper, read func(m *shard.Map) (T, error)) (none T, err error) {
	for range steadyTries {
		m := maps.Map()
		if m == nil {
			return none, errNoMap()
		}
		v, err := read(m)
		if m.SameSlots(maps.Map()) {
			return v, err
		}
	}
	return none, errMoving()
}

func errMoving() error {
	return &chat.Error{
		Op: "read", Code: chat.Busy, RetryAfter: time.Second, NoEffect: true, Msg: "conversations are being moved between Raft groups: try again in a moment",
	}
}

// ToEach returns the reads for a [Router.ReadEach] call that sends the same request to each of the given groups.
func ToEach(groups []shard.GroupID, req []byte) []GroupRead {
	parts := make([]GroupRead, len(groups))
	for i, g := range groups {
		parts[i] = GroupRead{Group: g, Request: req}
	}
	return parts
}

// ClusterOf returns the cluster ID, or "" if the node does not know it yet.
func ClusterOf(maps Mapper) string {
	if m := maps.Map(); m != nil {
		return m.Cluster
	}
	return ""
}
