package origin

import (
	"maps"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// A browser tab with the web client can stay open after the node or front-end that served it has stopped. The origin of
// that process therefore stays allowed for a while after the origin was last seen.
const (
	rememberFor = 24 * time.Hour
	rememberMax = 4096 // in addition to the origins that are in use
)

// Cluster holds the origins from which the processes of this cluster serve the web client. The zero value is empty.
type Cluster struct {
	mu   sync.Mutex       // guards seen
	seen map[Origin]int64 // when each origin was last seen, from mono.Now
}

// Remember records the origins that are currently in use, and forgets those that have not been in use for a day.
func (c *Cluster) Remember(origins []Origin) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seen == nil {
		c.seen = make(map[Origin]int64)
	}
	now := mono.Now()
	for _, o := range origins {
		c.seen[o] = now
	}
	maps.DeleteFunc(c.seen, func(_ Origin, at int64) bool {
		return time.Duration(now-at) > rememberFor || at != now && len(c.seen) > len(origins)+rememberMax
	})
}

// Has reports whether the origin belongs to a process of this cluster.
func (c *Cluster) Has(page string) bool {
	o, err := Parse(page)
	if err != nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	_, known := c.seen[o]
	if !known && o.host == "localhost" {
		o.host = "127.0.0.1"
		_, known = c.seen[o]
	}
	return known
}
