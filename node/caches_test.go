package node

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/readcache"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

type lifeRecorder struct {
	readcache.Control
	limit atomic.Int64
}

func (r *lifeRecorder) LimitLife(limit time.Duration) { r.limit.Store(int64(limit)) }

func TestCacheLifeFollowsTheNodes(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := start(t, c)
	f, cache := startFrontend(t, c, n.Addresses().Peer), &lifeRecorder{}
	f.background("recorder", func(ctx context.Context) { f.limitCacheLife(ctx, cache) })
	follows := func() bool { return cache.limit.Load() == int64(c.Storage.EraseWithin) }
	wait.True(t, "the first setting", follows)

	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.Storage.EraseWithin = 7 * time.Second
	n = start(t, c)
	stopLater(t, n)
	f.attached.AskAlso(n.Addresses().Peer)
	wait.True(t, "the setting after a restart", follows)
}
