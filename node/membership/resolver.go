package membership

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// peerResolver finds the members that are not where the map says. The map learns of new
// addresses from the leader of the meta group; when so many nodes have new ones that
// nobody is elected, they have to find each other first.
//
// It asks while a member is not reached or this node is not where the map says, and
// only at addresses that the operator has named, that the map has, or that a member
// gave. A member is taken to be at an address when whoever listens there says to be
// it, with the id, the cluster and the directory that the map knows, over the same
// connections, with the same certificates, as all that nodes say to each other.
type peerResolver struct {
	own      shard.Node // as others reach it
	named    []string   // peers that the operator named
	reach    func(shard.NodeID) peer.Reach
	meet     func(ctx context.Context, addr string, have uint64) (peer.Met, error)
	diagnose func(ctx context.Context, addr string) *chat.Error // why nobody is met there
	newer    func(*shard.Map)                                   // takes a newer map; it comes back by follow
	apply    func(*shard.Map)                                   // takes the map with the members where they are
	log      *slog.Logger
	wake     wake.Signal
	secret   func() string // see [Deps]

	mu      sync.Mutex // guards what follows; may be held when the pool's is taken
	m       *shard.Map // as the cluster has it; nil while none is known
	found   map[shard.NodeID]finding
	told    map[shard.NodeID]string // where members that are not reached said to be
	unknown string                  // where a node said to be that the map does not have: there may be a newer one
	woken   time.Time               // by what another node said
	begun   bool                    // everybody was asked once
	others  map[shard.NodeID]string // their secrets, when these are not this node's
}

// Limits of the finder; lookAgain has how often it looks.
const (
	askTimeout    = 2 * time.Second    // for what one node says
	askMax        = 16                 // nodes asked at once
	findAsksMax   = 4 * shard.NodesMax // addresses asked in one look
	findWokenOnce = time.Second        // by others; what they say in between is found by the next look
)

// finding is a member that was found elsewhere than the map says.
type finding struct {
	node shard.Node
	was  string // its peer address in the map then
}

func newFinder(a *Agent) *peerResolver {
	return &peerResolver{
		own: a.own, named: a.Peers, reach: a.Pool.Reach,
		meet: func(ctx context.Context, addr string, have uint64) (peer.Met, error) {
			id, _ := a.Dir.Identity()
			return peer.MeetAt(ctx, a.Dial, addr, id.Cluster, a.own, have)
		},
		diagnose: func(ctx context.Context, addr string) *chat.Error {
			return peer.Diagnose(ctx, a.Network, a.Dial, a.TLS, addr)
		},
		newer: func(m *shard.Map) { _ = a.adopt(m); a.Wake() }, // what it cannot do is fatal
		apply: func(m *shard.Map) { a.present.Store(m); a.Pool.SetMap(m) },
		log:   a.Logger, wake: wake.New(), secret: a.Secret,
		found: make(map[shard.NodeID]finding), told: make(map[shard.NodeID]string), others: make(map[shard.NodeID]string),
	}
}

// Find looks for members that are not where the map says, until ctx ends.
func (a *Agent) Find(ctx context.Context) { a.finder.run(ctx) }

// Meet is told where another node says that it is reached, and gives all members where this
// node reaches them.
func (a *Agent) Meet(from shard.Node) []shard.Node { return a.finder.heard(from) }

func (f *peerResolver) run(ctx context.Context) { lookAgain(ctx, f.wake, f.look) }

// follow takes a newer map. What it says of a member after that one was found is newer
// than the finding.
func (f *peerResolver) follow(m *shard.Map) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.m = m
	for id, found := range f.found {
		if n, ok := m.Node(id); !ok || n.Peer != found.was || n.Incarnation != found.node.Incarnation {
			delete(f.found, id)
		}
	}
	for id := range f.told {
		if _, ok := m.Node(id); !ok {
			delete(f.told, id)
		}
	}
	f.apply(f.presentLocked())
	f.wake.Notify()
}

// presentLocked is the map with the members where they are.
func (f *peerResolver) presentLocked() *shard.Map {
	if len(f.found) == 0 {
		return f.m
	}
	m := *f.m
	m.Nodes = slices.Clone(m.Nodes)
	for i := range m.Nodes {
		if found, ok := f.found[m.Nodes[i].ID]; ok {
			m.Nodes[i].Peer, m.Nodes[i].Client = found.node.Peer, found.node.Client
		}
	}
	return &m
}

// heard is told where a node says that it is reached, and gives all members where this
// node reaches them. What it is told is looked at before it is believed.
func (f *peerResolver) heard(from shard.Node) []shard.Node {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.m == nil {
		return nil
	}
	n, ok := f.m.Node(from.ID)
	news := !ok || n.Incarnation == from.Incarnation && f.told[from.ID] != from.Peer
	switch {
	case !ok:
		f.unknown = from.Peer
	case news:
		f.told[from.ID] = from.Peer
	}
	if now := time.Now(); news && now.Sub(f.woken) >= findWokenOnce {
		f.woken = now
		f.wake.Notify()
	}
	nodes := slices.Clone(f.presentLocked().Nodes)
	for i := range nodes {
		if nodes[i].ID == f.own.ID {
			nodes[i] = f.own
		}
	}
	return nodes
}

// look asks whoever may know, and whoever these name, once. It reports whether every
// member is where this node and the others look for it.
func (f *peerResolver) look(ctx context.Context) bool {
	first := f.contacts()
	s := search{f: f, asked: make(map[string]bool), places: make(chan struct{}, askMax)}
	for _, addr := range first {
		s.ask(ctx, addr)
	}
	s.wg.Wait()
	return len(first) == 0
}

// contacts are the addresses to ask, none when all is well.
func (f *peerResolver) contacts() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.m == nil {
		return slices.Clone(f.named) // they have a map
	}
	var all []string
	if f.unknown != "" {
		all = append(all, f.unknown)
		f.unknown = ""
	}
	own := f.own
	in, ok := f.m.Node(f.own.ID)
	moved := ok && in.Peer != own.Peer
	if moved { // somebody else may be there now
		all = append(all, in.Peer)
	}
	present := f.presentLocked()
	for i := range f.m.Nodes {
		n := &f.m.Nodes[i]
		switch reach, at := f.reach(n.ID), present.Nodes[i].Peer; {
		case n.ID == f.own.ID:
		case reach == peer.Down:
			all = append(all, n.Peer, at, f.told[n.ID])
		case reach == peer.Untried && f.told[n.ID] != "" && f.told[n.ID] != at:
			all = append(all, f.told[n.ID])
			delete(f.told, n.ID) // the node repeats its announcement until the map has its address
		case moved, !f.begun && reach == peer.Reached: // it has to be told, or may have another secret
			all = append(all, at)
		}
	}
	if n := present.Nodes[rand.IntN(len(present.Nodes))]; f.reach(n.ID) == peer.Untried && !f.reachesMeta() {
		all = append(all, n.Peer) // the meta group may have other replicas or addresses by now
	}
	f.begun = true
	if len(all) > 0 {
		all = append(all, f.named...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(addr string) bool { return addr == "" || addr == own.Peer })
}

func (f *peerResolver) reachesMeta() bool {
	return slices.ContainsFunc(f.m.Groups[shard.Meta].Replicas, func(id shard.NodeID) bool { return f.reach(id) == peer.Reached })
}

// seeks reports whether a member should be looked for at an address that another member gave.
func (f *peerResolver) seeks(known *shard.Node, addr string) bool {
	reach := f.reach(known.ID)
	return reach == peer.Down || reach == peer.Untried && addr != known.Peer && addr != f.found[known.ID].node.Peer
}

// met takes what the node at addr said, and gives the addresses to ask next.
func (f *peerResolver) met(addr string, met peer.Met) (next []string) {
	if met.Map != nil {
		f.newer(met.Map)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.m == nil {
		return nil
	}
	for i := range met.Nodes {
		n := &met.Nodes[i]
		if known, ok := f.m.Node(n.ID); ok && n.ID != f.own.ID && n.Incarnation == known.Incarnation && f.seeks(known, n.Peer) {
			next = append(next, n.Peer)
		}
	}
	known, member := f.m.Node(met.ID)
	if !member || met.ID == f.own.ID {
		return next
	}
	f.compareLocked(met)
	if f.reach(met.ID) == peer.Reached {
		return next
	}
	n, tells := met.Self()
	if !tells { // an earlier version: the id and the cluster have to do, as for every connection
		n = *known
		n.Peer = addr
	}
	if n.Incarnation != known.Incarnation || n.Peer != addr {
		return next // another directory's node, or one that is to be asked at its own address
	}
	f.placeLocked(known, n)
	return next
}

// compareLocked tells the operator when a member verifies tokens otherwise.
func (f *peerResolver) compareLocked(met peer.Met) {
	same := met.Secret == "" || met.Secret == f.secret()
	if !same && f.others[met.ID] != met.Secret {
		f.log.Warn("token settings differ from another node's: set the same auth.secret and auth.audience on all nodes", "node", met.ID)
	}
	if same {
		delete(f.others, met.ID)
	} else {
		f.others[met.ID] = met.Secret
	}
}

// placeLocked notes where a member is.
func (f *peerResolver) placeLocked(known *shard.Node, n shard.Node) {
	old, ok := f.found[n.ID]
	switch {
	case n.Peer == known.Peer && !ok, ok && n.Peer == old.node.Peer:
		return
	case n.Peer == known.Peer:
		delete(f.found, n.ID)
	default:
		f.found[n.ID] = finding{node: n, was: known.Peer}
	}
	f.log.Info("found a cluster node at a new address", "node", n.ID, "peer", n.Peer, "in_the_map", known.Peer)
	f.apply(f.presentLocked())
}

// search is one look: every address is asked once, a bounded number at a time.
type search struct {
	f      *peerResolver
	places chan struct{}
	wg     sync.WaitGroup

	mu    sync.Mutex // guards asked
	asked map[string]bool
}

func (s *search) ask(ctx context.Context, addr string) {
	s.mu.Lock()
	ask := !s.asked[addr] && len(s.asked) < findAsksMax && addr != s.f.own.Peer
	if ask {
		s.asked[addr] = true
	}
	s.mu.Unlock()
	if !ask {
		return
	}
	s.wg.Go(func() {
		s.places <- struct{}{}
		defer func() { <-s.places }()
		one, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		met, err := s.f.meet(one, addr, s.f.epoch())
		if err != nil {
			s.f.log.Debug("found no cluster node at a peer address", "peer", addr, "err", err)
			return
		}
		for _, next := range s.f.met(addr, met) {
			s.ask(ctx, next)
		}
	})
}

func (f *peerResolver) epoch() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.m == nil {
		return 0
	}
	return f.m.Epoch
}

// missing are the members that are not reached, with the addresses where they are looked
// for.
func (f *peerResolver) missing() []shard.Node {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.m == nil {
		return nil
	}
	nodes := slices.Clone(f.presentLocked().Nodes)
	return slices.DeleteFunc(nodes, func(n shard.Node) bool { return n.ID == f.own.ID || f.reach(n.ID) != peer.Down })
}
