package membership

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// Timing of the attempts to find a cluster by a node that has not joined one yet.
const (
	bootstrapPause       = time.Second
	refusedPause         = 10 * time.Second // pause after a rejection; long, because each attempt adds an entry to the cluster's log
	bootstrapJoinTimeout = 5 * time.Second  // timeout for joining through one peer
)

// Bootstrapper keeps a node with an empty data directory waiting until the node can join the cluster of a peer, or
// until an operator runs `chatnode init`. It never creates a cluster automatically.
//
// To create a cluster, a node first sets its "founding" flag. Every peer must then prove that it has no cluster yet and
// has not set that flag. If two nodes try at the same time, at least one sees the other's flag, so nodes that list each
// other as peers never create two clusters (ADR 0062).
type Bootstrapper struct {
	// Open starts serving requests from other nodes and operators. It is called only if the node has no cluster yet and has
	// to wait for one. The argument returns the node's record for the placement map.
	Open func(own func() (shard.Node, error)) (peer.Prover, error)
	// OpenPeerPort replaces Open for a node that may only join. It answers just the probe with which the cluster checks the node's address.
	OpenPeerPort func() error
	// Told is called whenever there is a new reason why the node cannot join a cluster yet.
	Told func(why string)

	id       [16]byte
	founding atomic.Bool
	why      atomic.Pointer[string]
	orders   chan chan<- founded
	pauses   chan func()   // see [Bootstrapper.WhileWaiting]
	restored wake.Signal   // see [Bootstrapper.Restored]
	left     chan struct{} // closed when the node stops waiting
}

// founded is the result of a request to create the cluster.
type founded struct {
	plan datadir.Plan
	err  error
}

// NewBootstrapper returns a [Bootstrapper]. Set its callback fields before passing it to [Resolve].
func NewBootstrapper() *Bootstrapper {
	l := &Bootstrapper{orders: make(chan chan<- founded), pauses: make(chan func()), restored: wake.New(), left: make(chan struct{})}
	_, _ = rand.Read(l.id[:]) // never returns an error
	l.why.Store(new(string))
	return l
}

// Waiter returns the state that this node reports to its peers while it has not joined or created a cluster yet.
func (l *Bootstrapper) Waiter() peer.Waiter {
	return peer.Waiter{ID: l.id, Founding: l.founding.Load()}
}

// Why returns the reason why the node has not joined or created a cluster yet.
func (l *Bootstrapper) Why() string { return *l.why.Load() }

// Init tells the node to create a cluster, and returns once the bootstrap plan (the new cluster's ID and join token) is
// on disk. If the plan's Given field is false, the node generated the join token, and the caller must show it to the
// operator.
func (l *Bootstrapper) Init(ctx context.Context) (datadir.Plan, error) {
	answer := make(chan founded, 1)
	select {
	case l.orders <- answer:
		f := <-answer
		return f.plan, f.err
	case <-l.left:
		return datadir.Plan{}, chat.E("init", chat.Unavailable, "this node has already joined a cluster or is shutting down", nil)
	case <-ctx.Done():
		return datadir.Plan{}, chat.E("init", chat.Timeout, "this node is busy joining a cluster: check chatnode status", ctx.Err())
	}
}

// await blocks until the node joins a cluster or is told to create one. It returns the placement map in the first case
// and the bootstrap plan (the new cluster's ID and join token) in the second.
func (r *resolver) await(ctx context.Context) (*shard.Map, *datadir.Plan, error) {
	l := r.Bootstrapper
	defer close(l.left)
	for _, addr := range r.Peers {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			return nil, nil, permanent.Error(fmt.Errorf("cluster.peers: %q must have the form HOST:PORT: add the peer port (7401 by default)", addr))
		}
	}
	r.Tokens = lastGood(r.Tokens)
	tokens, err := r.Tokens()
	if err != nil {
		return nil, nil, permanent.Error(err)
	}
	if len(tokens) == 0 && len(r.Peers) > 1 {
		return nil, nil, permanent.Error(fmt.Errorf("the data directory %s is empty: if this node has run before, is its disk mounted? "+
			"A new node needs a join token. If the cluster exists, get one with chatnode nodes add ID. "+
			"For a new cluster, generate one (head -c 32 /dev/urandom | base64 > FILE) and pass the same --join-token-file to all nodes", r.Dir.Path()))
	}
	restoring, err := r.restoring()
	if err != nil {
		return nil, nil, err
	}
	l.founding.Store(restoring != nil)
	prover, err := l.Open(r.record)
	if err != nil {
		return nil, nil, err
	}
	for {
		m, why, pause := r.tryPeers(ctx, prover, restoring)
		if m != nil {
			return m, nil, nil
		}
		if ctx.Err() == nil && *l.why.Swap(&why) != why {
			l.Told(why)
		}
		select {
		case <-ctx.Done():
			return nil, nil, fmt.Errorf("stopped while waiting to join or create a cluster: %w", ctx.Err())
		case <-time.After(pause):
		case fn := <-l.pauses:
			fn()
			if restoring, err = r.restoring(); err != nil {
				return nil, nil, err
			}
			l.founding.Store(restoring != nil)
		case <-l.restored:
			if p, err := r.restoredPlan(); p != nil || err != nil {
				return nil, p, err
			}
		case answer := <-l.orders:
			if restoring != nil {
				answer <- founded{err: chat.E("init", chat.Conflict, restoreAdvice(restoring), nil)}
				continue
			}
			if err := r.claimFounding(ctx, prover); err != nil {
				answer <- founded{err: err}
				continue
			}
			p, err := r.planFor(answer)
			return nil, p, err
		}
	}
}

// lastGood wraps the function `read`, and returns the last successful result if a later call fails. The join token is
// reread on every attempt, so that the operator can correct the token while the node waits. The fallback is needed
// because the token file may be a pipe, which can be read only once.
func lastGood(read func() ([]string, error)) func() ([]string, error) {
	var last []string
	return func() ([]string, error) {
		tokens, err := read()
		if err == nil {
			last = tokens
		} else if last == nil {
			return nil, err
		}
		return last, nil
	}
}

// planFor chooses the new cluster's ID and join token, and sends them as a bootstrap plan to the caller of
// [Bootstrapper.Init].
func (r *resolver) planFor(answer chan<- founded) (*datadir.Plan, error) {
	p, err := r.newPlan()
	if err != nil {
		answer <- founded{err: chat.E("init", chat.Invalid, err.Error(), nil)}
		return nil, err
	}
	answer <- founded{plan: *p}
	p.Given = true // prevents printing the token, which would end up in the system journal
	return p, p.Write(r.Dir.Disk(), r.Dir.Path())
}

// sighting is the result of probing one peer address.
type sighting struct {
	addr string
	peer.Waiter
	err error
}

func (s *sighting) String() string {
	if errors.Is(s.err, peer.ErrNoWaiter) || errors.Is(s.err, peer.ErrOtherSecret) {
		return fmt.Sprintf("peer %s: %v", s.addr, s.err)
	}
	return s.err.Error()
}

// sightPeers checks concurrently whether each peer is a running node that has not joined or created a cluster yet.
func (r *resolver) sightPeers(ctx context.Context, p peer.Prover) []sighting {
	addrs := slices.Compact(slices.Sorted(slices.Values(r.Peers)))
	all := make([]sighting, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		wg.Go(func() {
			all[i].addr = addr
			all[i].Waiter, all[i].err = peer.AskWaiter(ctx, r.Network, addr, p)
		})
	}
	wg.Wait()
	return all
}

// tryPeers joins the cluster through the first peer that accepts this node. If no peer accepts the node, tryPeers
// returns the reason and the delay before the next attempt. A rejection never stops the node, because any process that
// listens at a peer's address could send a rejection.
func (r *resolver) tryPeers(ctx context.Context, p peer.Prover, restoring *datadir.Restoring) (m *shard.Map, why string, pause time.Duration) {
	var refusals, missing []string
	pause = bootstrapPause
	for _, s := range r.sightPeers(ctx, p) {
		switch {
		case s.err == nil:
		case errors.Is(s.err, peer.ErrNoWaiter) && !r.mayJoin(ctx, s.addr, restoring):
			missing = append(missing, "peer "+s.addr+" belongs to a cluster that this node must not join"+joinAdvice(restoring))
		case errors.Is(s.err, peer.ErrNoWaiter):
			one := *r
			one.restoreOf = restoring
			one.JoinPeers, one.JoinTimeout = []string{s.addr}, min(r.JoinTimeout, bootstrapJoinTimeout)
			m, err := one.join(ctx)
			if err == nil {
				return m, "", 0
			}
			if permanent.Refusal(err) {
				pause = refusedPause
			}
			refusals = append(refusals, humanize.Printable(humanize.Of(err)))
		default:
			missing = append(missing, s.String())
		}
	}
	switch {
	case len(refusals) > 0:
		return nil, "joining failed: " + strings.Join(refusals, "; "), pause
	case restoring != nil:
		return nil, strings.Join(append([]string{restoreAdvice(restoring)}, missing...), "; "), pause
	case len(missing) > 0:
		return nil, "no reachable peer belongs to a cluster, and " + strings.Join(missing, "; "), pause
	}
	return nil, "no peer belongs to a cluster yet: create one with chatnode init", pause
}

// claimFounding checks that no peer belongs to a cluster or is creating one. If the check passes, it returns nil and
// leaves this node marked as creating the cluster.
func (r *resolver) claimFounding(ctx context.Context, p peer.Prover) (err error) {
	r.Bootstrapper.founding.Store(true)
	defer func() { r.Bootstrapper.founding.Store(err == nil) }()
	seen := make(map[[16]byte]string)
	for _, s := range r.sightPeers(ctx, p) {
		switch {
		case s.err != nil:
			return chat.E("init", chat.Unavailable,
				"all peers must be running and waiting before a cluster is created, because a missing peer may already belong to one; "+s.String(), nil)
		case seen[s.ID] != "":
			return chat.E("init", chat.Invalid, fmt.Sprintf("the peers %s and %s are the same node: "+
				"list each node only once in cluster.peers", seen[s.ID], s.addr), nil)
		case s.Founding && s.ID != r.Bootstrapper.id:
			return chat.E("init", chat.Unavailable, "the peer "+s.addr+" is already creating or restoring the cluster", nil)
		}
		seen[s.ID] = s.addr
	}
	if seen[r.Bootstrapper.id] == "" {
		return chat.E("init", chat.Invalid, "this node is not listed in its own cluster.peers, so the other nodes would not find it: "+
			"run chatnode init against a listed node, or set the same cluster.peers on all nodes", nil)
	}
	return nil
}
