package router

import (
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/mono"
)

// logClock converts this process's monotonic time to the timestamps of one Raft group's log. The wall clock only provides the first guess,
// and every response corrects it, so the node's own clock may be wrong by any amount.
type logClock struct {
	mu       sync.Mutex // guards the fields below
	known    bool
	offsetMS int64 // a timestamp of the log minus the monotonic time
}

func monoMS(t int64) int64 { return t / int64(time.Millisecond) }

// at returns the log's timestamp for a time of [mono.Now].
func (c *logClock) at(t int64, cluster *clustertime.Clock) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.known {
		c.known, c.offsetMS = true, cluster.Now().UnixMilli()-monoMS(mono.Now())
	}
	return max(monoMS(t)+c.offsetMS, 0)
}

// observe takes the timestamp of an entry that was proposed between two times of [mono.Now]. If that contradicts the offset, it assumes
// the latest possible time: a request that seems older than it is can be rejected, but cannot undo anything.
func (c *logClock) observe(timeMS, sent, answered int64) {
	least, most := timeMS-monoMS(answered), timeMS-monoMS(sent)
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.known || c.offsetMS < least || c.offsetMS > most {
		c.known, c.offsetMS = true, least
	}
}

// Clock returns the cluster time of this node or front-end.
func (r *Router) Clock() *clustertime.Clock { return r.deps.Clock }
