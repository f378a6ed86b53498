package lru

import "sync"

// Sized is a value that reports its approximate memory use, including its key. The reported size must not change.
type Sized interface{ Bytes() int }

// Cache is a [Map] that is safe for concurrent use and is bounded by the total size of its values, not by their number.
type Cache[K comparable, V Sized] struct {
	mu     sync.Mutex // guards values
	values *Map[K, V]
}

// New returns a cache that holds at most bytesMax bytes.
func New[K comparable, V Sized](bytesMax int) *Cache[K, V] {
	return &Cache[K, V]{values: newMap[K](bytesMax, V.Bytes)}
}

// Get returns the value of a key.
func (c *Cache[K, V]) Get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.values.Get(key)
}

// Put sets the value of a key. A value larger than half the cache is not stored.
func (c *Cache[K, V]) Put(key K, v V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.Put(key, v)
}

// Resize changes the limit. Values beyond a lower limit are dropped as new ones arrive.
func (c *Cache[K, V]) Resize(bytesMax int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.half = bytesMax / 2
}
