package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/membership"
)

const (
	serviceTimeout = 30 * time.Second
	servicePoll    = 10 * time.Millisecond
)

// Ready reports whether the process should receive clients: it has finished starting, can reach at least one
// conversation group, and is neither draining nor stopping.
func (n *base) Ready() bool {
	return n.ready.Load() && !n.stopping.Load() && !n.draining.Load() && n.view.Reaches() && n.sendsAway() == nil
}

// Serving returns a channel that is closed when the process first becomes ready.
func (n *base) Serving() <-chan struct{} { return n.serving }

func (n *base) becomeReady() {
	n.clock.Await()
	n.ready.Store(true)
	close(n.serving)
}

// awaitService waits until the process has a placement map and knows the Raft leaders. A missing quorum is not an
// error: after serviceTimeout the start completes, and the process becomes ready later.
func (n *base) awaitService(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, serviceTimeout)
	defer cancel()
	for {
		select {
		case err := <-n.failed: // check first, so that a failed node is never reported as ready
			return err
		default:
		}
		switch {
		case n.view.Serves() && n.sendsAway() == nil:
			n.becomeReady()
			return nil
		case mono.Sleep(limited, servicePoll):
		case ctx.Err() != nil:
			return nil // the caller stops the process
		default:
			n.log.Warn("some Raft groups have no quorum; the node becomes ready when at least one has a leader",
				"advice", "start the missing nodes; only if their disks are permanently lost, see chatnode recover --help")
			n.background("missing members", n.view.TellMissing)
			n.background("readiness", n.awaitQuorum)
			return nil
		}
	}
}

// awaitLevel keeps a node from applying the rules of an old feature level to clients. That could happen in a new cluster, and after the
// loss of the placement map, because the replay of the meta group passes through early maps.
func (n *Node) awaitLevel(ctx context.Context, cluster membership.Membership) error {
	if cluster.Plan != nil {
		n.agent.AwaitLevel(ctx)
		return nil
	}
	id, _ := n.dir.Identity()
	outdated := func() bool { return n.agent.Map() == nil || max(n.router.Level(), fsm.Level1) < id.Level }
	if outdated() {
		n.waitFor("this node has lost its placement map, and is waiting for the meta group to restore it", nil)
		n.log.Warn("waiting for a current placement map before serving clients", "advice", "start the other nodes, and pass their addresses with --peer")
	}
	for outdated() {
		select {
		case err := <-n.failed:
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(servicePoll):
		}
	}
	return nil
}

// awaitQuorum makes the process ready in the background, if some Raft groups had no quorum during startup. One Raft group with a
// leader is enough by now. Otherwise a single lost Raft group would keep every restarted node out of the load balancer.
func (n *base) awaitQuorum(ctx context.Context) {
	for !n.view.Reaches() {
		if !mono.Sleep(ctx, time.Second) {
			return
		}
	}
	n.becomeReady()
	n.log.Info("node ready")
}
