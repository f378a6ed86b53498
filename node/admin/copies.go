package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/node/health"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// Limits for backup snapshots. There is no overall deadline, because the duration depends on the amount of data.
const (
	copyWait  = 15 * time.Second // time for a replica to apply all acknowledged writes
	copyChunk = 128 << 10

	sourceDownFor = 10 * time.Second // see [Copies.whileUp]
)

// copyAllWithin is how long the CPU budget may stretch the snapshots of all local Raft groups.
const copyAllWithin = 4 * time.Hour

// CopiesDeps are the dependencies of [Copies].
type CopiesDeps struct {
	Self    shard.NodeID
	Host    *raftgroup.Host
	Router  *router.Router
	Pool    *peer.Pool
	Health  *health.View
	Reserve *store.Reserve
	Logger  *slog.Logger
	Clock   *clustertime.Clock // nil means the system clock

	EraseWithin time.Duration // the setting storage.erase_within
}

// Copies streams snapshots of Raft groups for backups. An open snapshot prevents its table files from being deleted. A
// node therefore serves only one snapshot at a time, and serves none while its disk is full.
type Copies struct {
	CopiesDeps
	place chan struct{} // semaphore for the single local snapshot
	ctx   context.Context
	end   context.CancelFunc // cancels all snapshots when the node stops
}

var _ peer.Copies = (*Copies)(nil)

// NewCopies returns a [Copies]. The caller must call [Copies.Stop].
func NewCopies(d CopiesDeps) *Copies {
	c := &Copies{CopiesDeps: d, place: make(chan struct{}, 1)}
	c.ctx, c.end = context.WithCancel(context.Background())
	return c
}

// Cancel aborts all running snapshot streams, which could otherwise delay a shutdown for hours.
func (c *Copies) Cancel() { c.end() }

// Stop aborts all snapshot streams, waits until the local snapshot is closed, and prevents new snapshots from being
// opened.
func (c *Copies) Stop() {
	c.end()
	c.place <- struct{}{}
}

// Position implements [peer.Copies].
func (c *Copies) Position(ctx context.Context, g shard.GroupID) (uint64, error) {
	return c.Host.Position(ctx, g)
}

// Copy implements [peer.Copies].
func (c *Copies) Copy(ctx context.Context, g shard.GroupID, after uint64, to io.Writer) error {
	return c.serve(ctx, g, after, func(ctx context.Context) error { return c.sendRows(ctx, g, to) })
}

// serve calls the function `send` once the local replica has applied the index `after`, unless the node cannot serve a snapshot now.
func (c *Copies) serve(ctx context.Context, g shard.GroupID, after uint64, send func(context.Context) error) error {
	if c.Reserve.Full() {
		return chat.E("copy", chat.DiskFull, fmt.Sprintf("node %s has less free disk space than storage.reserve_bytes: free some space and retry", c.Self), nil)
	}
	select {
	case c.place <- struct{}{}:
		defer func() { <-c.place }()
	default:
		return chat.E("copy", chat.Busy, fmt.Sprintf("node %s is busy with another backup: try again later", c.Self), nil)
	}
	if c.ctx.Err() != nil {
		return errCopyStops
	}
	wait, cancel := context.WithTimeout(ctx, copyWait)
	defer cancel()
	if err := c.Host.WaitApplied(wait, g, after); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	defer context.AfterFunc(c.ctx, func() { stop(errCopyStops) })()
	err := send(ctx)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// copyWithin returns how long the CPU budget may stretch the snapshot of one Raft group.
func (c *Copies) copyWithin() time.Duration {
	return copyAllWithin / time.Duration(max(len(c.Host.Groups()), 1))
}

func (c *Copies) sendRows(ctx context.Context, g shard.GroupID, to io.Writer) error {
	snap, err := c.Host.Snapshot(g)
	if err != nil {
		return err
	}
	snap.InBackground(c.copyWithin())
	buf := make([]byte, copyChunk)
	for err == nil {
		var read int
		if read, err = io.ReadFull(snap, buf); read > 0 {
			if _, failed := to.Write(buf[:read]); failed != nil {
				err = failed
			}
		}
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) { // the snapshot was read completely
		err = nil
	}
	return errors.Join(err, snap.Close())
}

var errCopyStops = chat.E("copy", chat.ShuttingDn, "the node is shutting down", nil)

// Collect writes a snapshot of Raft group g to the writer, from whichever node can provide one. It prefers followers,
// because the leader is the busiest replica. The snapshot contains every write acknowledged before the call. If Collect
// fails after writing data, the caller must start again. If the node stops during the call, Collect calls the function
// `release` to unblock a pending write.
func (c *Copies) Collect(ctx context.Context, g shard.GroupID, to io.Writer, release func()) error {
	all := func(reachable []shard.NodeID) []shard.NodeID { return reachable }
	return c.collect(ctx, g, to, release, all, func(ctx context.Context, id shard.NodeID, after uint64, to io.Writer) error {
		if id == c.Self {
			return c.Copy(ctx, g, after, to)
		}
		return c.Pool.Copy(ctx, id, g, after, to)
	})
}

// collect calls the function `fetch` for each replica that `choose` returns, until one of them has written data.
func (c *Copies) collect(
	ctx context.Context, g shard.GroupID, to io.Writer, release func(),
	choose func(reachable []shard.NodeID) []shard.NodeID,
	fetch func(ctx context.Context, id shard.NodeID, after uint64, to io.Writer) error,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(c.ctx, func() {
		cancel(errCopyStops)
		release()
	})()
	sources, after, err := c.locate(ctx, g)
	if err != nil {
		return err
	}
	began := false
	out := writer(func(p []byte) (int, error) {
		began = true
		return to.Write(p)
	})
	err = errNoReplica(g)
	for _, id := range choose(sources) {
		if id == c.Self {
			err = fetch(ctx, id, after, out)
		} else {
			err = c.whileUp(ctx, id, out, func(ctx context.Context, to io.Writer) error { return fetch(ctx, id, after, to) })
		}
		if err == nil || began || ctx.Err() != nil {
			return err
		}
		c.Logger.DebugContext(ctx, "failed to get a backup snapshot from a replica", "group", uint32(g), "node", id, "err", err)
	}
	return err
}

// whileUp runs a transfer from another node, and cancels it if no data arrives and that node is down. The transfer has its own connection,
// on which it would otherwise wait for a minute.
func (c *Copies) whileUp(ctx context.Context, id shard.NodeID, to io.Writer, transfer func(context.Context, io.Writer) error) error {
	var wrote atomic.Bool
	down := fmt.Errorf("the node has not responded for %v", sourceDownFor)
	ctx, stop := stall.WhileAlive(ctx, sourceDownFor, down, func(context.Context) error {
		if wrote.Swap(false) || c.Pool.Up(id) {
			return nil
		}
		return down
	})
	defer stop()
	return transfer(ctx, writer(func(p []byte) (int, error) {
		wrote.Store(true)
		return to.Write(p)
	}))
}

func errNoReplica(g shard.GroupID) error {
	return chat.E("copy", chat.Unavailable, fmt.Sprintf("no replica of Raft group %d is reachable: check chatnode status", g), nil)
}

// locate returns the replicas from which to request a snapshot, and a log index. A replica that has applied this index
// contains every write acknowledged before the call.
func (c *Copies) locate(ctx context.Context, g shard.GroupID) (sources []shard.NodeID, position uint64, err error) {
	group, ok := c.Router.Map().Group(g)
	if !ok || g == shard.Meta {
		return nil, 0, chat.E("copy", chat.NotFound, fmt.Sprintf("Raft group %d does not exist or does not store conversations", g), nil)
	}
	leader, ok := c.Router.FindLeader(ctx, g)
	if !ok {
		return nil, 0, chat.E("copy", chat.NotLeader, fmt.Sprintf("Raft group %d currently has no leader: check chatnode status", g), nil)
	}
	position, err = c.position(ctx, leader, g)
	return c.sources(group, leader), position, err
}

type writer func(p []byte) (int, error)

// Write implements [io.Writer].
func (w writer) Write(p []byte) (int, error) { return w(p) }

func (c *Copies) position(ctx context.Context, leader shard.NodeID, g shard.GroupID) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, copyWait)
	defer cancel()
	if leader == c.Self {
		return c.Position(ctx, g)
	}
	return c.Pool.Position(ctx, leader, g)
}

// sources returns the reachable replicas in order of preference: by health and distance, and among equals the local follower, other
// followers, then the leader.
func (c *Copies) sources(g *shard.Group, leader shard.NodeID) []shard.NodeID {
	all := slices.DeleteFunc(slices.Clone(g.Replicas), func(id shard.NodeID) bool { return id != c.Self && !c.Pool.Up(id) })
	place := func(id shard.NodeID) int {
		switch id {
		case leader:
			return 2
		case c.Self:
			return 0
		}
		return 1
	}
	slices.SortStableFunc(all, func(a, b shard.NodeID) int { return place(a) - place(b) })
	c.Health.Rank(all)
	return all
}
