// Package feedcache caches users' conversation lists (feeds) on a node, so that incremental sync, pagination, badge counts and search
// read only the rows of the conversations that have changed.
//
// Invariants:
//
//	L1  A cached list equals what [reads.ReadList] returns for the caller's view, whether or not the node is the Raft leader. The store
//	    reports which conversations, read states and mentions have been written since the list was cached, and those are read again.
//	L2  The lists and the store's record of writes use at most 64 MiB, or 5/16 of the block cache's size if that is more.
//
// The whole list is read if the store cannot report the writes: after a restart, a snapshot installation or a step of a slot move, and
// when the record of writes has expired. A write only adds to that record, and only in a Raft group whose lists this node serves.
package feedcache

import (
	"math"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	bytesLeast = 64 << 20
	entryBytes = 160 // a list's map entry and user ID
)

// Cache holds the cached conversation lists of one node.
type Cache struct {
	lists      *lru.Cache[owner, kept]
	bytesLeast int64
	backfilled sync.Map // by Raft group, a store.Revision at which the backfill of list rows was complete
}

type owner struct {
	group uint32
	user  chat.UserID
}

// kept is a cached list. Most lists are short, and are packed to save memory. A long one would take too long to unpack for each read.
type kept struct {
	at     store.Revision
	long   *reads.List
	packed reads.PackedList
}

func (k kept) Bytes() int {
	if k.long != nil {
		return entryBytes + k.long.Bytes()
	}
	return entryBytes + cap(k.packed)
}

// list returns the cached list, or nil if there is none.
func (k kept) list(key owner) *reads.List {
	if k.packed != nil {
		if l, ok := k.packed.Unpack(key.group, key.user); ok {
			return l
		}
	}
	return k.long
}

// New returns an empty cache.
func New() *Cache {
	return &Cache{lists: lru.New[owner, kept](0), bytesLeast: memlimit.Scale[int64](bytesLeast)}
}

// Over returns a reader of the same rows as r that serves conversation lists from the cache. If r is not a store view, Over returns r.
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
	bytes := min(max(v.cache.bytesLeast, v.CacheBytes()/16*5), math.MaxInt)
	v.TrackChanges(bytes / 5)
	key := owner{group, user}
	old, cached := v.cache.lists.Get(key)
	l, next, err := v.update(key, old)
	if err != nil {
		return nil, err
	}
	next.at = v.Revision()
	if next.at != old.at && !old.at.After(next.at) && (cached || l.Len() > 0) { // the user filter spares most reads of empty lists
		v.cache.lists.Resize(int(bytes - bytes/5))
		v.cache.lists.Put(key, next)
	}
	v.BuildUserFilter() // only after a successful read, so that the filter hides no error about an unfinished backfill
	return l, nil
}

// update returns the list for this view, and the form in which to cache it.
func (v view) update(key owner, k kept) (l *reads.List, _ kept, err error) {
	if k.long != nil && k.at == v.Revision() {
		return k.long, k, nil
	}
	var old *reads.List
	changes, known := v.ChangesSince(k.at)
	if known {
		old = k.list(key)
	}
	if old != nil {
		l, err = old.Update(v.View, changes)
	} else {
		l, err = v.read(key)
	}
	switch {
	case err != nil, l == old:
		return l, k, err
	case l.Long():
		return l, kept{long: l}, nil
	}
	return l, kept{packed: l.Pack()}, nil
}

// read reads all rows of a list.
func (v view) read(key owner) (*reads.List, error) {
	if at, ok := v.cache.backfilled.Load(key.group); ok {
		if _, ok := v.ChangesSince(at.(store.Revision)); ok { // the view continues that revision, and a backfill never starts again
			return reads.ScanList(v.View, key.group, key.user)
		}
	}
	l, err := reads.ReadList(v.View, key.group, key.user)
	if err == nil {
		v.cache.backfilled.Store(key.group, v.Revision())
	}
	return l, err
}
