package membership

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Timing of the agent. It acts when it is told; the ticks are for what nobody
// told it.
const (
	agentEvery      = 5 * time.Second
	agentRetry      = 20 * time.Millisecond // the first time, then twice as long each time
	agentRetryLater = 2 * time.Second       // at most
	fetchTimeout    = 3 * time.Second
)

// mapWatcher is how a process learns from the pings of nodes who leads, and of newer maps.
type mapWatcher struct {
	router *router.Router
	pool   *peer.Pool
	log    *slog.Logger
	wake   chan struct{}
	ahead  atomic.Pointer[shard.NodeID] // a node that has a newer map, nil when none is known
}

func newHearing(log *slog.Logger) mapWatcher {
	return mapWatcher{log: log, wake: make(chan struct{}, 1)}
}

// connect gives it its parts, before any node is heard.
func (h *mapWatcher) connect(r *router.Router, p *peer.Pool) { h.router, h.pool = r, p }

// Wake makes the process look. It does not block.
func (h *mapWatcher) Wake() { wake(h.wake) }

func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Heard is told, by other nodes' pings, of their maps and what they lead.
func (h *mapWatcher) Heard(node shard.NodeID, epoch uint64, led []shard.GroupID) {
	for _, g := range led {
		h.router.LeaderChanged(g, node)
	}
	if m := h.router.Map(); m == nil || m.Epoch < epoch {
		h.FetchMap(node)
	}
}

// FetchMap has a node asked for its map. It does not block.
func (h *mapWatcher) FetchMap(node shard.NodeID) {
	h.ahead.Store(&node)
	h.Wake()
}

// fetch asks the node that is known to have a newer map; nil when there is none.
func (h *mapWatcher) fetch(ctx context.Context) *shard.Map {
	node := h.ahead.Swap(nil)
	if node == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	m, err := h.pool.Map(ctx, *node)
	if err != nil {
		h.log.Debug("failed to fetch the placement map", "node", *node, "err", err)
		return nil // its next ping tells again
	}
	return m
}

// lookAgain calls look when it is woken, now and then, and after it was not done:
// soon at first, for most often something is under way, and rarely when that does
// not help.
func lookAgain(ctx context.Context, wake <-chan struct{}, look func(context.Context) (done bool)) {
	tick := time.NewTicker(agentEvery)
	defer tick.Stop()
	retry := time.NewTimer(agentEvery)
	defer retry.Stop()
	pause := agentRetry
	for {
		select {
		case <-ctx.Done():
			return
		case <-wake:
			pause = agentRetry
		case <-tick.C:
		case <-retry.C:
		}
		if look(ctx) {
			pause = agentRetry
			continue
		}
		retry.Reset(pause)
		pause = min(2*pause, agentRetryLater)
	}
}
