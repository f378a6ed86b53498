package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	serviceTimeout = 30 * time.Second
	servicePoll    = 10 * time.Millisecond
)

// Ready reports whether the node serves: it has known a leader of every group, is
// not cut off from all, and does not stop.
func (n *base) Ready() bool {
	return n.ready.Load() && !n.stopping.Load() && !n.draining.Load() && n.view.Reaches() && n.router.Unreachable() == nil
}

// Serving is closed when the node is ready for the first time.
func (n *base) Serving() <-chan struct{} { return n.serving }

func (n *base) becomeReady() {
	n.ready.Store(true)
	close(n.serving)
}

// awaitService waits until this node can serve: it has a map and knows a leader
// of every group. A cluster without a quorum is no reason to fail: the node goes
// on, and becomes ready when there is one.
func (n *base) awaitService(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, serviceTimeout)
	defer cancel()
	for {
		select {
		case err := <-n.failed: // before anybody is told that it is ready
			return err
		default:
		}
		switch {
		case n.view.Serves():
			n.becomeReady()
			return nil
		case mono.Sleep(limited, servicePoll):
		case ctx.Err() != nil:
			return nil // who started it stops it
		default:
			n.log.Warn("node is not ready: some Raft groups have no quorum; still waiting",
				"advice", "start the missing nodes; only if their disks are permanently lost, see chatnode recover --help")
			n.background("missing members", n.view.TellMissing)
			n.background("readiness", n.awaitQuorum)
			return nil
		}
	}
}

// awaitQuorum goes on waiting while the node runs.
func (n *base) awaitQuorum(ctx context.Context) {
	for !n.view.Serves() {
		if !mono.Sleep(ctx, time.Second) {
			return
		}
	}
	n.becomeReady()
	n.log.Info("node ready")
}
