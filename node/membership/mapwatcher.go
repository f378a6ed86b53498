package membership

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Timing of the agent. The agent normally reacts to notifications. It also checks periodically, to catch changes that
// caused no notification.
const (
	agentEvery   = 5 * time.Second
	fetchTimeout = 3 * time.Second
)

var agentBackoff = backoff.Policy{Min: 20 * time.Millisecond, Max: 2 * time.Second}

// mapWatcher learns about Raft leaders and newer placement maps from the pings of other nodes.
type mapWatcher struct {
	router *router.Router
	pool   *peer.Pool
	log    *slog.Logger
	wake   wake.Signal
	ahead  atomic.Pointer[shard.NodeID] // a node that has a newer map, or nil
}

func newMapWatcher(log *slog.Logger) mapWatcher {
	return mapWatcher{log: log, wake: wake.New()}
}

// connect sets the router and the connection pool. Call it before any ping is received.
func (h *mapWatcher) connect(r *router.Router, p *peer.Pool) { h.router, h.pool = r, p }

// Wake makes the process compare its state with the latest placement map, which assigns Raft groups to nodes. It does
// not block.
func (h *mapWatcher) Wake() { h.wake.Notify() }

// Heard handles a ping from another node. The ping carries the epoch (version number) of that node's placement map, and
// the Raft groups that the node leads.
func (h *mapWatcher) Heard(node shard.NodeID, epoch uint64, led []shard.GroupID) {
	for _, g := range led {
		h.router.LeaderChanged(g, node)
	}
	if m := h.router.Map(); m == nil || m.Epoch < epoch {
		h.FetchMap(node)
	}
}

// FetchMap schedules a request for the given node's placement map. It does not block.
func (h *mapWatcher) FetchMap(node shard.NodeID) {
	h.ahead.Store(&node)
	h.Wake()
}

// fetch requests the placement map from a node that is known to have a newer map than this process. It returns nil if
// there is no such node or the request fails.
func (h *mapWatcher) fetch(ctx context.Context) *shard.Map {
	node := h.ahead.Swap(nil)
	if node == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	m, err := h.pool.Map(ctx, *node, h.router.Map())
	if err != nil {
		h.log.Debug("failed to fetch the placement map", "node", *node, "err", err)
		return nil // the node's next ping triggers another attempt
	}
	return m
}

// lookAgain calls the function `look` on every wake-up and periodically. While `look` returns false, lookAgain retries
// with exponential backoff. The first delay is short, because the cause is usually a change that is still in progress.
func lookAgain(ctx context.Context, woken wake.Signal, look func(context.Context) (done bool)) {
	tick := time.NewTicker(agentEvery)
	defer tick.Stop()
	retry := time.NewTimer(agentEvery)
	defer retry.Stop()
	failures := 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-woken:
			failures = 0
		case <-tick.C:
		case <-retry.C:
		}
		if look(ctx) {
			failures = 0
			continue
		}
		failures++
		retry.Reset(agentBackoff.Delay(failures))
	}
}
