package router

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// steadyTries bounds how often [WithStableMap] reads.
const steadyTries = 16

// Mapper knows the newest map, or nil. [Router] does.
type Mapper interface{ Map() *shard.Map }

// WithStableMap is for reads that choose their groups by the map, or put the answers of several groups together. It calls read
// again when a slot has changed its group meanwhile: that slot's rows may have been seen twice, or not at all. Together with
// R8 the result has each slot once.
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

// ToEach makes the parts of a [Router.ReadEach] that asks some groups the same.
func ToEach(groups []shard.GroupID, req []byte) []GroupRead {
	parts := make([]GroupRead, len(groups))
	for i, g := range groups {
		parts[i] = GroupRead{Group: g, Request: req}
	}
	return parts
}
