package ratelimit

import (
	"fmt"
	"hash/maphash"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/mono"
)

// Rate limits the events per key with the generic cell rate algorithm (GCRA). For each key, it stores only the time at which the
// key's full burst is available again. A nil Rate allows everything.
type Rate struct {
	every  time.Duration // sustained interval between two events of a key
	burst  time.Duration // how far a key may run ahead of the sustained rate
	text   string
	seed   maphash.Seed
	most   int // maximum number of keys in each generation of a shard
	shards [shards]shard
}

const (
	shards  = 64
	keysMax = 1 << 20
)

type shard struct {
	mu    sync.Mutex              // guards the fields below
	free  *lru.Map[uint64, int64] // by the hash of the key; nil until the shard is used
	since int64                   // when the map was last aged, from mono.Now
}

// New returns a Rate that allows the given number of events per interval, in bursts of up to `burst` events. It returns
// nil (no limit) if `events` is not positive.
func New(events int, in time.Duration, burst int) *Rate {
	if events <= 0 {
		return nil
	}
	every := in / time.Duration(events)
	text := fmt.Sprintf("%d per %gs, in bursts of up to %d", events, in.Seconds(), max(burst, 1))
	return &Rate{text: text, every: every, burst: every * time.Duration(max(burst, 1)), seed: maphash.MakeSeed(), most: keysMax / shards / 2}
}

// String describes the limit for use in error messages.
func (r *Rate) String() string { return r.text }

// Take records an event for key and returns 0. If the limit is exceeded, it records nothing and returns how long to wait.
func (r *Rate) Take(key string) (wait time.Duration) { return r.look(key, true) }

// Wait is like [Rate.Take], but never records an event.
func (r *Rate) Wait(key string) time.Duration { return r.look(key, false) }

func (r *Rate) look(key string, count bool) time.Duration {
	if r == nil {
		return 0
	}
	h := maphash.String(r.seed, key)
	s, now := &r.shards[h%shards], mono.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.free == nil {
		s.free, s.since = lru.NewMap[uint64, int64](2*r.most), now
	}
	free, known := s.free.Get(h)
	if !known || free < now {
		free = now
	}
	free += int64(r.every)
	if wait := free - int64(r.burst) - now; wait > 0 {
		return time.Duration(wait)
	}
	if count {
		if now-s.since > int64(r.burst) { // keys older than one burst period have expired
			s.free.Age()
			s.since = now
		}
		s.free.Put(h, free)
	}
	return 0
}
