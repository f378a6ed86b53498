package router

import (
	"sync/atomic"

	"github.com/chatnode/chatnode/shard"
)

// Room is a number of places, or of bytes, that the groups share. No group may hold
// more of it than is left: requests of a group without a leader stay for long, and
// however many there are, the others find room.
type Room struct {
	most atomic.Int64
	all  atomic.Int64
	of   [shard.GroupsMax + 1]atomic.Int64
}

// NewRoom makes a room with most places.
func NewRoom(most int64) *Room {
	r := new(Room)
	r.Resize(most)
	return r
}

// Resize changes the number of places. Places that are taken stay so until they are given back.
func (r *Room) Resize(most int64) { r.most.Store(most) }

// Take takes n places for a group; false means there are not as many for it.
func (r *Room) Take(g shard.GroupID, n int64) bool {
	own, all := r.of[g].Add(n), r.all.Add(n)
	if most := r.most.Load(); all <= most && own-n <= most-all {
		return true
	}
	r.Give(g, n)
	return false
}

// Give gives places back that [Room.Take] gave.
func (r *Room) Give(g shard.GroupID, n int64) {
	r.of[g].Add(-n)
	r.all.Add(-n)
}

// Taken is the number of places that are taken.
func (r *Room) Taken() int64 { return r.all.Load() }
