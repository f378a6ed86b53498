package store

import (
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// cacheShare is the ratio of the tables' size to the size of a block cache that grows with them.
const cacheShare = 32

// blockCache is Pebble's block cache, with a size that follows the store. Pebble cannot resize a cache, so this one is created with its
// largest size, and the unused part is reserved. Neither takes memory.
type blockCache struct {
	*pebble.Cache
	least int64
	size  atomic.Int64 // the present capacity

	mu      sync.Mutex // held while the size changes
	release func()     // cancels the reservation
}

func newBlockCache(least, most int64) *blockCache {
	c := &blockCache{Cache: pebble.NewCache(max(least, most)), least: least, release: func() {}}
	c.fit(0)
	return c
}

// fit adapts the size to a store whose tables have the given size.
func (c *blockCache) fit(tableBytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if size := min(max(tableBytes/cacheShare, c.least), c.MaxSize()); size != c.size.Load() {
		c.release() // first, because two reservations together would evict everything
		c.release = c.Reserve(int(c.MaxSize() - size))
		c.size.Store(size)
	}
}

// tableBytes returns the size of all tables.
func (s *State) tableBytes() int64 { return s.db.Metrics().Total().TablesSize }
