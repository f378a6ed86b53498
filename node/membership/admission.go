package membership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	// restartPatience is how long a node that has not moved waits for a silent peer. That peer judges it when they connect.
	restartPatience = 250 * time.Millisecond
	movePatience    = 2 * time.Second // includes the second for which a peer probes the previous address
	admitWarnEvery  = 10 * time.Second
)

// Admission keeps a process from acting as its node while it may be running on a copy of the node's data directory (ADR 0111). The
// [transport.Gate] gives the verdicts. Admission decides whom to ask, and how many answers are enough.
type Admission struct {
	Gate *transport.Gate

	own      shard.Node
	ruledOut []string // see [Deps.RuledOut]
	current  func() *shard.Map
	network  network.Network
	log      *slog.Logger
	waiting  func(cause error)
	vacated  string // the address in the placement map that this process is known to replace, or ""
}

// NewAdmission reads the data directory's ledger. current returns the latest placement map, with the addresses at which nodes were
// found. fatal is given any error that must stop the node.
func NewAdmission(d Deps, guard peer.Guard, current func() *shard.Map, fatal func(error)) (*Admission, error) {
	ledger, err := datadir.ReadLedger(d.Dir, d.Logger)
	if err != nil {
		return nil, fmt.Errorf("read the data directory's record of earlier starts: %w", err)
	}
	if ledger.Outdated != nil {
		return nil, permanent.Error(ledger.Outdated)
	}
	id, _ := d.Dir.Identity()
	a := &Admission{own: d.Node, ruledOut: d.RuledOut, current: current, network: d.Network, log: d.Logger, waiting: d.waiting}
	a.Gate = transport.NewGate(transport.GateConfig{
		Cluster: id.Cluster, NodeID: d.Node.ID, Peer: d.Node.Peer, Dial: guard.Dialer(peer.ALPNRaft), VerifyPeer: guard.Verify,
		Address: a.address, Ledger: ledger, Logger: d.Logger,
		Fatal: func(r *transport.Rejected) { fatal(permanent.Error(r)) },
		Save: func(l transport.Ledger) error {
			if m := current(); m != nil && len(l.Peers) > shard.NodesMax { // some have been removed
				maps.DeleteFunc(l.Peers, func(id shard.NodeID, _ transport.Sighting) bool { return m.Peer(id) == "" })
			}
			err := datadir.WriteLedger(d.Dir, l)
			if err != nil && !store.IsNoSpace(err) {
				fatal(fmt.Errorf("record this node's progress in the data directory: %w", err))
			}
			return err
		},
	})
	return a, nil
}

func (a *Admission) address(id shard.NodeID) string {
	if m := a.current(); m != nil {
		return m.Peer(id)
	}
	return ""
}

// Await returns nil once this process may run its replicas. Peers are first asked without consequences, so that a rejected copy leaves
// no trace that would count against the original.
func (a *Admission) Await(ctx context.Context) error {
	begun, warnAt := false, time.Now().Add(time.Second)
	for attempt := 1; ; attempt++ {
		asked, err := a.check(ctx)
		if err == nil && !begun {
			if err := a.Gate.Begin(); err != nil {
				return fmt.Errorf("record this start in the data directory: %w", err)
			}
			begun = true
		}
		if err == nil {
			err = a.introduce(ctx, asked)
		}
		switch {
		case err == nil:
			a.Gate.Open()
			return nil
		case permanent.Marked(err):
			return err
		case time.Now().After(warnAt):
			warnAt = time.Now().Add(admitWarnEvery)
			a.log.Warn("this node has a new address, and waits until it is certain that it no longer runs at the previous one", "reason", err)
		}
		a.waiting(err)
		if !mono.Sleep(ctx, joinBackoff.Delay(attempt)) {
			return fmt.Errorf("waiting for admission to the cluster was interrupted: %w", ctx.Err())
		}
	}
}

// holdsIdentity reports whether the process may act on the placement map m. If m lists the node at another address, a copy may have taken
// this process's place. The process must then neither announce its own address nor delete a replica.
func (a *Admission) holdsIdentity(ctx context.Context, m *shard.Map) bool {
	listed := m.Peer(a.own.ID)
	if listed == a.own.Peer {
		a.vacated = ""
		return true
	}
	if listed != a.vacated {
		if _, err := a.check(ctx); err != nil { // the gate reports a rejection as fatal
			return false
		}
		a.vacated = listed
	}
	return true
}

// round is one attempt to be admitted.
type round struct {
	m        *shard.Map
	previous string // the node's address in m, if that is not this process's
	unsure   bool   // the previous process may be running behind a network partition
	willing  []shard.NodeID
}

// check asks the previous address and all other nodes about this process. A rejection is a permanent error.
func (a *Admission) check(ctx context.Context) (r round, err error) {
	if r.m = a.current(); r.m == nil {
		return r, nil
	}
	var occupied error
	if listed := r.m.Peer(a.own.ID); listed != a.own.Peer && listed != "" {
		r.previous = listed
		if r.unsure, occupied = a.checkPrevious(ctx, listed); permanent.Marked(occupied) {
			return r, occupied
		}
	}
	var others []shard.NodeID
	for _, n := range r.m.Nodes {
		if n.ID != a.own.ID {
			others = append(others, n.ID)
		}
	}
	if r.willing, err = r.ask(ctx, others, a.Gate.Check); err != nil {
		return r, err
	}
	if occupied != nil {
		return r, occupied
	}
	return r, a.enough(r, r.willing)
}

// checkPrevious finds out whether the node still runs at its previous address.
func (a *Admission) checkPrevious(ctx context.Context, addr string) (unsure bool, err error) {
	if addr == nowhere(a.own.ID) {
		return false, nil // another node has been reached there
	}
	short, cancel := context.WithTimeout(ctx, movePatience)
	defer cancel()
	accepts := make(chan bool, 1)
	go func() {
		conn, err := network.Dial(short, a.network, addr)
		accepts <- err == nil && conn.Close() == nil
	}()
	err = a.Gate.Check(short, a.own.ID, addr)
	paused := short.Err() != nil // its kernel accepts connections, but the process does not answer
	paused = <-accepts && paused
	switch _, rejected := errors.AsType[*transport.Rejected](err); {
	case rejected:
		return false, permanent.Error(err)
	case err == nil, errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, transport.ErrOtherNode), slices.Contains(a.ruledOut, addr):
		return false, nil
	case paused, errors.Is(err, transport.ErrNotAdmitted):
		return false, fmt.Errorf("a process at %s is starting or paused, and may be node %s: stop it, or stop this process. %s", addr, a.own.ID, override(addr))
	}
	return true, nil
}

func override(previous string) string {
	return "If the node is certain never to run there again, start this process with --moved-from " + previous
}

// introduce makes this process the only one that the willing nodes accept. The first of them decides between copies that start together.
func (a *Admission) introduce(ctx context.Context, r round) error {
	n := min(1, len(r.willing))
	first, err := r.ask(ctx, r.willing[:n], a.Gate.Introduce)
	if err != nil {
		return err
	}
	rest, err := r.ask(ctx, r.willing[n:], a.Gate.Introduce)
	if err == nil {
		err = a.enough(r, append(first, rest...))
	}
	if err == nil {
		a.vacated = r.previous
	}
	return err
}

// enough returns an error if the previous process may be running, and could still form a quorum in one of its Raft groups with the
// replicas that have not agreed to this process.
func (a *Admission) enough(r round, agreed []shard.NodeID) error {
	if !r.unsure {
		return nil
	}
	for _, g := range r.m.Groups {
		silent := slices.DeleteFunc(slices.Clone(g.Replicas), func(id shard.NodeID) bool { return id == a.own.ID || slices.Contains(agreed, id) })
		if g.Has(a.own.ID) && len(silent) > 0 && 2*len(silent) >= len(g.Replicas)-1 {
			return fmt.Errorf("neither %s nor the nodes %v can be reached, and together they may form a quorum of Raft group %d: "+
				"start these nodes, or pass their new addresses with --peer. %s", r.previous, silent, g.ID, override(r.previous))
		}
	}
	return nil
}

// ask puts a question to the nodes concurrently, and returns those that agreed, in order.
func (r round) ask(ctx context.Context, nodes []shard.NodeID, question func(context.Context, shard.NodeID, string) error) (agreed []shard.NodeID, _ error) {
	patience := restartPatience
	if r.previous != "" {
		patience = movePatience
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	answers := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, id := range nodes {
		wg.Go(func() { answers[i] = question(ctx, id, r.m.Peer(id)) })
	}
	wg.Wait()
	for i, err := range answers {
		if _, rejected := errors.AsType[*transport.Rejected](err); rejected {
			return nil, permanent.Error(err)
		}
		if err == nil {
			agreed = append(agreed, nodes[i])
		}
	}
	return agreed, nil
}
