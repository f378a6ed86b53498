package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/internal/tuning/uring"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/jobs"
	"github.com/chatnode/chatnode/node/metrics"
	"github.com/chatnode/chatnode/shard/store"
)

var errDiskFull = chat.E("propose", chat.DiskFull, "writes are rejected because the leader of the Raft group is low on disk space; reads still work", nil)

// openStores opens the watch over the free space, the log and the state.
func (n *Node) openStores() (err error) {
	n.reserve, err = store.NewReserve(store.ReserveConfig{
		Dir: n.dir.Path(), BytesMin: uint64(n.cfg.Storage.ReserveBytes), Interval: reserveEvery, Logger: n.log, Free: n.free,
	})
	if err != nil {
		return err
	}
	if err := datadir.KeepBallast(n.dir, n.cfg.Storage.BallastBytes, int64(n.reserve.Free())-n.cfg.Storage.ReserveBytes); err != nil {
		n.log.Warn("failed to create or resize the ballast file, a placeholder that can be deleted to free space when the disk is full", "err", err)
	}
	n.background("disk watch", n.reserve.Run)
	n.stores, err = datadir.OpenStores(n.dir, datadir.Options{
		LogOptions: store.LogOptions{Logger: n.log, OnFatal: n.fatal, Reserve: n.reserve},
		Kind:       n.cfg.Storage.Log, CacheBytes: n.cfg.Storage.CacheBytes, Files: n.files, OnDamage: n.agentWake.Notify, IOUring: n.triesIOUring(),
		CacheBytesMax: n.cacheBytesMax(), FullDepthPurges: n.cfg.Storage.FullDepthPurges, CopyRows: n.cfg.Storage.CopyRows, CPU: n.cpu,
	})
	if err != nil {
		return err
	}
	n.run("stores", func(context.Context) error { return n.stores.Close() })
	n.log.Info("storage cache configured", "bytes", n.cfg.Storage.CacheBytes, "max_bytes", n.cacheBytesMax())
	if n.cfg.Storage.FullDepthPurges {
		n.log.Info("purges rewrite the old history around each deleted message", "reason", "storage.full_depth_purges is set")
	}
	n.background("repack", func(ctx context.Context) {
		n.purgeForgotten(ctx)
		n.repack(ctx)
	})
	n.background("discard snapshots", func(ctx context.Context) {
		jobs.DiscardSnapshots(ctx, n.stores.State, n.cfg.Storage.EraseWithin, n.log)
	})
	n.scrub = &jobs.Scrub{Every: n.cfg.Storage.ScrubEvery, State: n.stores.State, Dir: n.dir, Logger: n.log}
	n.background("scrub", n.scrub.Run)
	return nil
}

// triesIOUring applies storage.io_uring, and logs the reason if it rules io_uring out.
func (n *Node) triesIOUring() bool {
	var reason string
	switch mode := n.cfg.Storage.IOUring; {
	case mode == "never":
		reason = "storage.io_uring is never"
	case mode == "auto" && uring.Sandboxed():
		reason = "a seccomp filter might kill the process for trying; if it would not, set storage.io_uring to always"
	default:
		return true
	}
	n.log.Info("the Raft log does not use io_uring", "reason", reason)
	return false
}

const reserveEvery = time.Second

func (n *Node) registerStoreMetrics() {
	n.metrics.RegisterStore(metrics.Store{
		Clock:   n.clock,
		Cluster: metrics.Cluster{Self: n.self, Map: n.agent.Map, Reach: n.pool.Reach},
		Host:    n.host, Stores: n.stores, Reserve: n.reserve, Search: n.search, Bus: n.bus, Rejections: n.admission.Gate.Rejections,
		Replicas: n.cfg.Cluster.Replicas, ReserveBytes: n.cfg.Storage.ReserveBytes, EraseWithin: n.cfg.Storage.EraseWithin,
	})
}

const (
	defaultCacheBytes = 64 << 20
	cacheMemoryShare  = 8
)

// cacheBytesMax returns the size up to which the block cache grows with the stored data. The size is fixed if the operator has chosen it,
// and on a small machine.
func (n *Node) cacheBytesMax() int64 {
	if !n.how.GrowCache || memlimit.Small() {
		return n.cfg.Storage.CacheBytes
	}
	return max(n.cfg.Storage.CacheBytes, memlimit.Bytes()/cacheMemoryShare)
}

// purgeForgotten purges the deleted data that an earlier release may have left in the state store.
func (n *Node) purgeForgotten(ctx context.Context) {
	for more := true; more && ctx.Err() == nil; {
		var err error
		if more, err = n.stores.State.PurgeForgotten(ctx); err != nil && ctx.Err() == nil {
			n.log.Warn("failed to purge the table files of an earlier release, which may contain deleted messages; will retry", "err", err)
			mono.Sleep(ctx, min(n.cfg.Storage.EraseWithin/8, 5*time.Minute))
		}
	}
}

// repack converts the tables of earlier releases, one Raft group after another. After a failure, the next start continues.
func (n *Node) repack(ctx context.Context) {
	for _, g := range n.stores.Logs.Groups() {
		state, err := n.stores.State.Group(g)
		if err == nil {
			err = state.Repack(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			n.log.Warn("failed to convert the table files of an earlier release; reads stay slower until the next start", "group", g, "err", err)
		}
	}
}
