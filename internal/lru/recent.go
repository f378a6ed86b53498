// Package lru has a cache that is bounded by the bytes of its values, not by their number.
package lru

import "sync"

// Sized is a value that knows about how much memory it takes, with its key. The answer must not change.
type Sized interface{ Bytes() int }

// Cache keeps what was used lately, in two generations: when the young one is full, the old one is dropped. So most hits
// write nothing. Goroutines may share it.
type Cache[K comparable, V Sized] struct {
	half int

	mu         sync.Mutex // guards what follows
	young, old map[K]V
	bytes      int // of young
}

// New makes a cache of at most bytesMax.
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

// Put replaces the value of a key. A value of more than half the cache is not kept.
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
