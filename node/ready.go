package node

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/shard"
)

const (
	serviceTimeout = 30 * time.Second
	servicePoll    = 10 * time.Millisecond
	catchUpPause   = 500 * time.Millisecond // between two checks, because anyone may probe and a check queries every node
)

// Ready reports whether the process should receive clients: it has finished starting, can reach at least one
// conversation group, and is neither draining nor stopping.
func (n *base) Ready() bool {
	return n.ready.Load() && !n.stopping.Load() && !n.draining.Load() && n.view.Reaches() && n.sendsAway() == nil
}

// serveReady serves the readiness probe. With the parameter caught_up, a node must also pass its [catchUpProbe].
func (n *base) serveReady(w http.ResponseWriter, r *http.Request) {
	var behind error
	ready := n.Ready()
	if ready && n.catchUp != nil && r.URL.Query().Has("caught_up") {
		// A check outlives an impatient probe, and the next probe gets the result.
		behind = n.catchUp.result(context.WithoutCancel(r.Context()), n.view.Map())
	}
	switch {
	case !ready || !n.Ready():
		if n.catchUp != nil && n.sendsAway() != nil {
			n.catchUp.forget()
		}
		answerText(w, http.StatusServiceUnavailable, "not ready: "+n.whyNotReady())
	case behind != nil:
		answerText(w, http.StatusServiceUnavailable, "not ready: "+behind.Error())
	default:
		answerText(w, http.StatusOK, "ready")
	}
}

func (n *base) whyNotReady() string {
	switch {
	case n.sendsAway() != nil:
		return cutOffText
	case n.stopping.Load():
		return "stopping"
	case n.draining.Load():
		return "draining"
	case n.view.Map() != nil && n.AwaitsUpgrade():
		return "the cluster's feature level is too low for this version: run chatnode upgrade --finalize"
	case !n.ready.Load() && n.view.Serves():
		return "comparing the clock with the other nodes"
	}
	return "waiting for the Raft groups to elect their leaders"
}

// catchUpProbe tells an orchestrator whether this node has caught up, so that the next one may stop. Kubernetes routes clients by the
// same probe, so a success is remembered: neither the failure of another node nor a rebalancing may take this node from its clients.
type catchUpProbe struct {
	check    func(context.Context, *shard.Map) error
	replicas int // the setting cluster.replicas

	mu       sync.Mutex // guards the fields below
	copies   int        // how many copies the cluster's size allowed at the last success; 0 if there is none
	behind   error      // the result while there is no success
	checking bool
	checked  time.Time
}

var errUnchecked = errors.New("checking whether this node has caught up")

func (n *Node) newCatchUpProbe() *catchUpProbe {
	d := admin.Deps{Self: n.self, Replicas: n.cfg.Cluster.Replicas, Cluster: n.agent.Cluster(), Copies: n.copies, Clock: n.clock}
	check := func(ctx context.Context, m *shard.Map) error { return d.CaughtUp(ctx, m, n.agent.Displaced(m)) }
	return &catchUpProbe{check: check, replicas: d.Replicas, behind: errUnchecked}
}

// result returns nil if the node has caught up, and otherwise the reason why not.
func (p *catchUpProbe) result(ctx context.Context, m *shard.Map) error {
	copies := min(len(m.Nodes), p.replicas) // the second node of a cluster has to vote only once there is a third
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.copies >= copies {
		return nil
	}
	if p.checking || time.Since(p.checked) < catchUpPause {
		return p.behind
	}
	p.checking = true
	p.mu.Unlock()
	err := p.check(ctx, m)
	p.mu.Lock()
	p.checking, p.checked, p.behind = false, time.Now(), err
	if err == nil {
		p.copies, p.behind = copies, errUnchecked
	}
	return err
}

// forget discards a success. A node that has been cut off may have a backlog.
func (p *catchUpProbe) forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.copies = 0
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
	if n.AwaitsUpgrade() {
		n.log.Warn("the cluster's feature level is too low for this version, so this process serves no users", "feature_level", n.router.Level(),
			"advice", "upgrade no further nodes while others serve users; take a backup and run chatnode upgrade --finalize, "+
				"or reinstall the previous version (docs/operations/upgrade.md)")
		n.background("missing members", n.view.TellMissing)
		n.whenServed("readiness", n.awaitQuorum)
		return nil
	}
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
				"advice", "start the missing nodes; only if their disks are permanently lost, "+
					"use chatnode init --recover (docs/operations/disaster-recovery.md)")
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
	outdated := func() bool { return n.agent.Map() == nil || n.router.Level() < id.Level }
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
