package ratelimit

import (
	"fmt"
	"hash/maphash"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Rate bounds events of each key, by the generic cell rate algorithm: of each key it knows only
// when it will be as if it had never come. A nil Rate refuses nothing.
type Rate struct {
	every  time.Duration // between two events of a key, in the long run
	burst  time.Duration // how far ahead of that a key may be
	text   string
	seed   maphash.Seed
	most   int // keys in each half of a shard
	shards [shards]shard
}

const (
	shards  = 64
	keysMax = 1 << 20
)

type shard struct {
	mu         sync.Mutex // guards what follows
	young, old map[uint64]int64
	since      int64 // when young was begun, as mono.Now
}

// New makes a rate of so many events in a time, and as many at once as burst; nil for none.
func New(events int, in time.Duration, burst int) *Rate {
	if events <= 0 {
		return nil
	}
	every := in / time.Duration(events)
	text := fmt.Sprintf("%d per %gs, in bursts of up to %d", events, in.Seconds(), max(burst, 1))
	return &Rate{text: text, every: every, burst: every * time.Duration(max(burst, 1)), seed: maphash.MakeSeed(), most: keysMax / shards / 2}
}

// String states the limit for a refusal.
func (r *Rate) String() string { return r.text }

// Take counts an event of key, or says after which time there is room for it.
func (r *Rate) Take(key string) (wait time.Duration) { return r.look(key, true) }

// Wait says the same without counting one.
func (r *Rate) Wait(key string) time.Duration { return r.look(key, false) }

func (r *Rate) look(key string, count bool) time.Duration {
	if r == nil {
		return 0
	}
	h := maphash.String(r.seed, key)
	s, now := &r.shards[h%shards], mono.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	free, known := s.young[h]
	if !known {
		free, known = s.old[h]
	}
	if !known || free < now {
		free = now
	}
	free += int64(r.every)
	if wait := free - int64(r.burst) - now; wait > 0 {
		return time.Duration(wait)
	}
	if count {
		if s.young == nil || len(s.young) >= r.most || now-s.since > int64(r.burst) { // those of before the last burst are free by now
			s.old, s.young, s.since = s.young, make(map[uint64]int64), now
		}
		s.young[h] = free
	}
	return 0
}
