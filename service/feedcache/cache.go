// Package feedcache keeps the long conversation lists that a node was asked for, so that a page, a sync or a search need
// not read all of a user's conversations again.
//
// Invariants:
//
//	L1  A list equals what [reads.ReadList] gives at the caller's view. It is checked against the keys that the store has
//	    written since, and read anew when the store cannot name them. Who leads the group plays no part.
//	L2  All lists together take about bytesMax at most.
//
// It must never be on the way of a command: readers do all the work.
package feedcache

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	bytesMax = 64 << 20

	// Looking through so many bytes of written rows costs about as much as reading one conversation anew.
	changedBytesPerItem = 8 << 10
)

// Cache has the lists of one node.
type Cache struct{ lists *lru.Cache[owner, kept] }

type owner struct {
	group uint32
	user  chat.UserID
}

type kept struct {
	*reads.List
	at      store.Revision
	holding *fsm.SlotOwnership
}

// New makes an empty cache.
func New() *Cache { return &Cache{lru.New[owner, kept](bytesMax)} }

// Over returns a reader of the same rows that takes its lists from the cache, if r is a view of the store.
func (c *Cache) Over(r fsm.Reader) fsm.Reader {
	if v, ok := r.(*store.View); ok {
		return view{v, c}
	}
	return r
}

type view struct {
	*store.View
	cache *Cache
}

var _ reads.ListCache = view{}

func (v view) List(group uint32, user chat.UserID) (*reads.List, error) {
	key := owner{group, user}
	old, ok := v.cache.lists.Get(key)
	if ok && old.at == v.Revision() {
		return old.List, nil
	}
	l, err := v.read(key, old)
	if err == nil && l.Long() {
		v.cache.lists.Put(key, kept{l, v.Revision(), v.Holding()})
	}
	return l, err
}

func (v view) read(key owner, old kept) (*reads.List, error) {
	if old.List != nil && old.holding == v.Holding() { // a step of a move hides or shows rows without writing them
		u := old.Update()
		if v.Changes(old.at, changedBytesPerItem*old.Len(), u.Written) {
			return u.Finish(v.View)
		}
	}
	return reads.ReadList(v.View, key.group, key.user)
}
