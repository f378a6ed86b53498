// Package readcache provides a read-through cache for data that a front-end fetches from the nodes. Unlike package lru, it drops values at
// a deadline, and counts the memory of values that are still being fetched or used.
//
// Invariants:
//
//	K1  The values that are cached, being fetched or held by callers never exceed Config.BytesMax together.
//	K2  No call that starts after a value's deadline, or after Forget, gets that value, even if its fetch is still running.
//	K3  A caller never fails because another caller gave up, or because of a key that only another caller requested.
//	K4  Errors are not cached.
package readcache

import (
	"container/list"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/contain"
)

const (
	entryBytes   = 1024 // an upper estimate of the memory for a key and its bookkeeping
	fetchTimeout = time.Minute
)

// ErrNoRoom means that the cache is disabled, or filled with values that are in use. The caller should read without the cache.
var ErrNoRoom = errors.New("the cache has no room")

// Config configures a [Cache].
type Config[K comparable, V any] struct {
	BytesMax int // 0 disables the cache
	Life     time.Duration
	Renew    bool        // every request restarts a value's life, because callers verify that it is still current
	Reserve  func(K) int // the largest possible size of a key's value
	Size     func(V) int
}

// Fetch reads the values of keys, and returns them in the same order.
type Fetch[K comparable, V any] func(ctx context.Context, keys []K) ([]V, error)

// Stats describes the use of a cache. A key whose fetch is shared with an earlier caller counts as a hit.
type Stats struct{ Hits, Misses, Bytes int }

// Control is the part of a [Cache] that does not depend on its types.
type Control interface {
	LimitLife(limit time.Duration)
	Stats() Stats
	Close()
}

// Cache is a read-through cache that evicts the least recently used values. It is safe for concurrent use.
type Cache[K comparable, V any] struct {
	cfg     Config[K, V]
	closed  context.Context
	close   context.CancelFunc
	running sync.WaitGroup

	mu        sync.Mutex // guards the following fields, and all entries
	life      time.Duration
	entries   map[K]*entry[K, V]
	idle      list.List // the entries without holders, the least recently used first
	idleBytes int
	heldBytes int // includes dropped entries that still have holders
	stats     Stats
}

type entry[K comparable, V any] struct {
	key      K
	value    V
	flight   *flight
	bytes    int
	holders  int           // the running fetch, and the callers that have not released the value
	idle     *list.Element // nil if the entry has holders or was dropped
	deadline time.Time
	expiry   *time.Timer
}

// flight is one call of a [Fetch].
type flight struct {
	pending int           // the number of keys, or 0 once the fetch has ended
	done    chan struct{} // closed once err and the entries' values are set
	err     error
}

// New returns an empty cache.
func New[K comparable, V any](cfg Config[K, V]) *Cache[K, V] {
	c := &Cache[K, V]{cfg: cfg, life: cfg.Life, entries: make(map[K]*entry[K, V])}
	c.closed, c.close = context.WithCancel(context.Background())
	return c
}

// Close disables the cache, cancels the running fetches and waits for them.
func (c *Cache[K, V]) Close() {
	c.LimitLife(0)
	c.close()
	c.running.Wait()
}

// Get returns the values of distinct keys, and reads the missing ones with a single call of fetch. Their life starts at `since`, which
// must not be later than the time at which they are known to be current. The caller must not modify the values. Unless Get fails, it must
// call release once, when it no longer needs them.
func (c *Cache[K, V]) Get(ctx context.Context, keys []K, since time.Time, fetch Fetch[K, V]) (values []V, release func(), err error) {
	if c.cfg.BytesMax == 0 {
		return nil, nil, ErrNoRoom
	}
	held, err := c.acquire(ctx, keys, since, fetch)
	release = func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, e := range held {
			c.release(e)
		}
	}
	for i := 0; err == nil && i < len(keys); i++ {
		e := held[keys[i]]
		select {
		case <-e.flight.done:
			values, err = append(values, e.value), e.flight.err
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	if err != nil {
		release()
		return nil, nil, err
	}
	return values, release, nil
}

// acquire holds an entry for each key, and starts the fetch of those that are new. The caller must release the entries even on error.
func (c *Cache[K, V]) acquire(ctx context.Context, keys []K, since time.Time, fetch Fetch[K, V]) (map[K]*entry[K, V], error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wanted := make(map[*flight]int)
	for _, key := range keys {
		if e := c.current(key); e != nil {
			wanted[e.flight]++
		}
	}
	var missing []K
	held, deadline, need := make(map[K]*entry[K, V], len(keys)), since.Add(c.life), 0
	for _, key := range keys {
		e := c.entries[key]
		if e == nil || wanted[e.flight] < e.flight.pending { // a fetch that includes other keys may fail because of them
			missing, need = append(missing, key), need+entryBytes+c.cfg.Reserve(key)
			continue
		}
		if c.cfg.Renew && deadline.After(e.deadline) {
			e.deadline = deadline
			e.expiry.Reset(time.Until(deadline))
		}
		c.hold(e)
		held[key] = e
	}
	if c.life == 0 || c.heldBytes+need > c.cfg.BytesMax {
		c.stats.Misses += len(keys)
		return held, ErrNoRoom
	}
	c.stats.Hits += len(held)
	c.stats.Misses += len(missing)
	if len(missing) == 0 {
		return held, nil
	}
	for c.heldBytes += need; c.heldBytes+c.idleBytes > c.cfg.BytesMax; {
		c.drop(c.idle.Front().Value.(*entry[K, V]).key)
	}
	f := &flight{pending: len(missing), done: make(chan struct{})}
	for _, key := range missing {
		c.drop(key)
		e := &entry[K, V]{key: key, flight: f, bytes: entryBytes + c.cfg.Reserve(key), holders: 2, deadline: deadline}
		e.expiry = time.AfterFunc(time.Until(deadline), func() { c.Has(key) })
		c.entries[key], held[key] = e, e
	}
	c.running.Go(func() { c.fill(ctx, f, missing, held, fetch) })
	return held, nil
}

// fill runs a fetch, independently of the caller that started it, and stores the result in the entries of the keys.
func (c *Cache[K, V]) fill(ctx context.Context, f *flight, keys []K, entries map[K]*entry[K, V], fetch Fetch[K, V]) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), fetchTimeout)
	defer cancel()
	defer context.AfterFunc(c.closed, cancel)()
	var values []V
	var err error
	if failure := contain.Do(nil, contain.Request, func() { values, err = fetch(ctx, keys) }); failure != nil {
		err = failure
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	for i, key := range keys {
		e := entries[key]
		if err == nil {
			unused := max(0, c.cfg.Reserve(key)-c.cfg.Size(values[i]))
			e.value, e.bytes, c.heldBytes = values[i], e.bytes-unused, c.heldBytes-unused
		} else if c.entries[key] == e {
			c.drop(key)
		}
		c.release(e)
	}
	f.pending, f.err = 0, err
	close(f.done)
}

// current returns the entry of a key, or nil. It drops an expired entry, whose timer may be late.
func (c *Cache[K, V]) current(key K) *entry[K, V] {
	if e := c.entries[key]; e != nil && time.Now().Before(e.deadline) {
		return e
	}
	c.drop(key)
	return nil
}

func (c *Cache[K, V]) hold(e *entry[K, V]) {
	if e.holders++; e.holders == 1 {
		c.unlist(e)
		c.heldBytes += e.bytes
	}
}

func (c *Cache[K, V]) release(e *entry[K, V]) {
	if e.holders--; e.holders > 0 {
		return
	}
	c.heldBytes -= e.bytes
	if c.entries[e.key] == e {
		e.idle = c.idle.PushBack(e)
		c.idleBytes += e.bytes
	}
}

func (c *Cache[K, V]) drop(key K) {
	if e := c.entries[key]; e != nil {
		delete(c.entries, key)
		e.expiry.Stop()
		c.unlist(e)
	}
}

func (c *Cache[K, V]) unlist(e *entry[K, V]) {
	if e.idle != nil {
		c.idle.Remove(e.idle)
		e.idle, c.idleBytes = nil, c.idleBytes-e.bytes
	}
}

// Has reports whether the value of a key is cached or being fetched. It drops the value if it has expired.
func (c *Cache[K, V]) Has(key K) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.current(key) != nil
}

// Forget drops the value of a key. If it is being fetched, only the callers that are already waiting get the result.
func (c *Cache[K, V]) Forget(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.drop(key)
}

// LimitLife sets the life of values to the smaller of `limit` and Config.Life. Shortening it empties the cache.
func (c *Cache[K, V]) LimitLife(limit time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if limit < c.life {
		for key := range c.entries {
			c.drop(key)
		}
	}
	c.life = min(limit, c.cfg.Life)
}

// Stats returns the counters and the current size.
func (c *Cache[K, V]) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stats.Bytes = c.heldBytes + c.idleBytes
	return c.stats
}
