package node

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/readcache"
	"github.com/chatnode/chatnode/shard"
)

const (
	reconnectCheckEvery = 250 * time.Millisecond
	eraseWithinWait     = 3 * time.Second // the timeout for asking a node for its storage.erase_within
)

// manageCache exports the metrics of a cache, and closes it on shutdown. Only front-ends cache content.
func (n *base) manageCache(name string, cache readcache.Control) {
	if !n.frontend {
		return
	}
	cache.LimitLife(eraseWithinLeast) // until the nodes have reported their setting
	n.caches = append(n.caches, cache)
	n.metrics.RegisterCache(name, cache.Stats)
	n.onStop(name+" cache", cache.Close)
}

// eraseSetting is the storage.erase_within that a node reported.
type eraseSetting struct {
	within     time.Duration // 0 if the node has never answered
	connection any           // the setting changes only with a restart, so it is valid for as long as this connection lasts
}

// limitCacheLife keeps the life of cached content within the shortest storage.erase_within of the nodes.
func (f *Frontend) limitCacheLife(ctx context.Context, caches ...readcache.Control) {
	var settings map[shard.NodeID]*eraseSetting
	for ok := true; ok; ok = mono.Sleep(ctx, reconnectCheckEvery) {
		settings = f.refreshEraseSettings(ctx, settings)
		var shortest time.Duration
		for _, s := range settings {
			if s.within != 0 && (shortest == 0 || s.within < shortest) {
				shortest = s.within
			}
		}
		for _, cache := range caches {
			cache.LimitLife(max(shortest, eraseWithinLeast))
		}
	}
}

// refreshEraseSettings returns the settings of the current nodes. It asks only those that have connected since they last answered.
func (f *Frontend) refreshEraseSettings(ctx context.Context, old map[shard.NodeID]*eraseSetting) map[shard.NodeID]*eraseSetting {
	ctx, cancel := context.WithTimeout(ctx, eraseWithinWait)
	defer cancel()
	var asking sync.WaitGroup
	settings := make(map[shard.NodeID]*eraseSetting, len(old))
	for _, n := range f.view.Map().Nodes {
		s, connection := cmp.Or(old[n.ID], &eraseSetting{}), f.pool.Connection(n.ID)
		settings[n.ID] = s
		if connection == nil || connection == s.connection {
			continue
		}
		asking.Go(func() {
			if status, err := f.pool.Status(ctx, n.ID); err == nil { // otherwise the next round asks again
				*s = eraseSetting{time.Duration(status.EraseWithinMS) * time.Millisecond, connection}
			}
		})
	}
	asking.Wait()
	return settings
}
