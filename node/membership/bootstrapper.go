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
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// How a waiting node looks for a cluster.
const (
	lobbyPause    = time.Second
	refusedPause  = 10 * time.Second // each attempt is an entry in the cluster's log
	lobbyJoinTime = 5 * time.Second  // at one peer
)

// Bootstrapper is where a node with an empty directory stays until one of its peers has a cluster, which it joins,
// or until an operator has it make one. It never makes one by itself.
//
// A node makes a cluster only after it has marked itself as founding, and then every peer has proven that it
// waits and is not founding. Of two nodes that try at once at least one sees the other's mark, so nodes that
// name each other never make two (docs/adr/0062-nodes-wait-for-init.md).
type Bootstrapper struct {
	// Open begins to serve other nodes and operators. It is called only if the node has to wait.
	Open func() (peer.Prover, error)
	// Told is called whenever the reason for waiting changes.
	Told func(why string)

	id       [16]byte
	founding atomic.Bool
	why      atomic.Pointer[string]
	orders   chan chan<- founded
	left     chan struct{} // closed when the node waits no more
}

// founded answers an order to make the cluster.
type founded struct {
	plan datadir.Plan
	err  error
}

// NewLobby makes a lobby; set its functions before [Resolve] gets it.
func NewLobby() *Bootstrapper {
	l := &Bootstrapper{orders: make(chan chan<- founded), left: make(chan struct{})}
	_, _ = rand.Read(l.id[:]) // ends the process when the system gives nothing
	l.why.Store(new(string))
	return l
}

// Waiter is what the node says to its peers.
func (l *Bootstrapper) Waiter() peer.Waiter {
	return peer.Waiter{ID: l.id, Founding: l.founding.Load()}
}

// Why says what the node waits for.
func (l *Bootstrapper) Why() string { return *l.why.Load() }

// Init has the node make a cluster. It returns when that is decided and on disk. The plan is Given unless the
// node has drawn the join token, which then is shown nowhere else.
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

// await gives the map of the cluster that the node has joined, or the plan of the one that it is to make.
func (r *resolver) await(ctx context.Context) (*shard.Map, *datadir.Plan, error) {
	l := r.Lobby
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
			"A new node needs a join token: generate one (head -c 32 /dev/urandom | base64 > FILE) and pass the same --join-token-file to all nodes", r.Dir.Path()))
	}
	prover, err := l.Open()
	if err != nil {
		return nil, nil, err
	}
	for {
		m, why, pause := r.tryPeers(ctx, prover)
		if m != nil {
			return m, nil, nil
		}
		if ctx.Err() == nil && *l.why.Swap(&why) != why {
			l.Told(why)
		}
		select {
		case <-ctx.Done():
			return nil, nil, fmt.Errorf("stopped while waiting for a cluster: %w", ctx.Err())
		case <-time.After(pause):
		case answer := <-l.orders:
			if err := r.claimFounding(ctx, prover); err != nil {
				answer <- founded{err: err}
				continue
			}
			p, err := r.planFor(answer)
			return nil, p, err
		}
	}
}

// lastGood reads the join token anew each time, so that a wrong one can be replaced while the node waits.
// A pipe can be read once only.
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

// planFor plans the cluster, and hands its token to the operator who has ordered it.
func (r *resolver) planFor(answer chan<- founded) (*datadir.Plan, error) {
	p, err := r.newPlan()
	if err != nil {
		answer <- founded{err: chat.E("init", chat.Invalid, err.Error(), nil)}
		return nil, err
	}
	answer <- founded{plan: *p}
	p.Given = true // a service's output is kept in a journal
	return p, p.Write(r.Dir.Path())
}

// sighting is what was found at a peer's address.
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

// sightPeers asks all peers at once whether they wait.
func (r *resolver) sightPeers(ctx context.Context, p peer.Prover) []sighting {
	addrs := slices.Compact(slices.Sorted(slices.Values(r.Peers)))
	all := make([]sighting, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		wg.Go(func() {
			all[i].addr = addr
			all[i].Waiter, all[i].err = peer.AskWaiter(ctx, addr, p)
		})
	}
	wg.Wait()
	return all
}

// tryPeers joins at the first peer that lets it. Else it says why the node goes on waiting, and for how long.
// No refusal ends the node: whoever listens at a peer's address could send one.
func (r *resolver) tryPeers(ctx context.Context, p peer.Prover) (m *shard.Map, why string, pause time.Duration) {
	var refusals, missing []string
	pause = lobbyPause
	for _, s := range r.sightPeers(ctx, p) {
		switch {
		case s.err == nil:
		case errors.Is(s.err, peer.ErrNoWaiter):
			one := *r
			one.JoinPeers, one.JoinTimeout = []string{s.addr}, min(r.JoinTimeout, lobbyJoinTime)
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
	case len(missing) > 0:
		return nil, "no reachable peer belongs to a cluster, and " + strings.Join(missing, "; "), pause
	}
	return nil, "no peer belongs to a cluster yet: create one with chatnode init", pause
}

// claimFounding returns nil, and leaves the node marked as founding, if no peer has a cluster or will make one.
func (r *resolver) claimFounding(ctx context.Context, p peer.Prover) (err error) {
	r.Lobby.founding.Store(true)
	defer func() { r.Lobby.founding.Store(err == nil) }()
	seen := make(map[[16]byte]string)
	for _, s := range r.sightPeers(ctx, p) {
		switch {
		case s.err != nil:
			return chat.E("init", chat.Unavailable,
				"all peers must be running and waiting before a cluster is created, because a missing peer may already belong to one; "+s.String(), nil)
		case seen[s.ID] != "":
			return chat.E("init", chat.Invalid, fmt.Sprintf("the peers %s and %s are the same node: "+
				"list each node only once in cluster.peers", seen[s.ID], s.addr), nil)
		case s.Founding && s.ID != r.Lobby.id:
			return chat.E("init", chat.Unavailable, "the peer "+s.addr+" is already creating the cluster", nil)
		}
		seen[s.ID] = s.addr
	}
	if seen[r.Lobby.id] == "" {
		return chat.E("init", chat.Invalid, "this node is not listed in its own cluster.peers, so the other nodes would not find it: "+
			"run chatnode init against a listed node, or set the same cluster.peers on all nodes", nil)
	}
	return nil
}
