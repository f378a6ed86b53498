// Package lru provides an approximate least-recently-used cache that is bounded by the total size of its values, not by their number.
package lru

import "sync"

// Sized is a value that reports its approximate memory use, including its key. The reported size must not change.
type Sized interface{ Bytes() int }

// Cache keeps recently used values in two sets, a newer and an older one. When the newer set is full, the older set is dropped, so most
// cache hits modify nothing. The cache is safe for concurrent use.
type Cache[K comparable, V Sized] struct {
	half int

	mu         sync.Mutex // guards the fields below
	young, old map[K]V
	bytes      int // total size of the values in young
}

// New returns a cache that holds at most bytesMax bytes.
func New[K comparable, V Sized](bytesMax int) *Cache[K, V] {
	return &Cache[K, V]{half: bytesMax / 2, young: make(map[K]V)}
}

// Get returns the value of a key.
func (c *Cache[K, V]) Get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v, ok := c.young[key]; ok {
		return v, true
	}
	v, ok := c.old[key]
	if ok {
		c.put(key, v)
	}
	return v, ok
}

// Put sets the value of a key. A value larger than half the cache is not stored.
func (c *Cache[K, V]) Put(key K, v V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if replaced, ok := c.young[key]; ok {
		c.bytes -= replaced.Bytes()
		delete(c.young, key)
	}
	c.put(key, v)
}

func (c *Cache[K, V]) put(key K, v V) {
	delete(c.old, key)
	size := v.Bytes()
	if size > c.half {
		return
	}
	if c.bytes+size > c.half {
		c.young, c.old, c.bytes = make(map[K]V), c.young, 0
	}
	c.young[key] = v
	c.bytes += size
}
