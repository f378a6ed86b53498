package peer

import (
	"context"
	"maps"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// This file decides which links exist. In a cluster of more than Config.MeshMax nodes, a store node opens most of its links on demand, and
// closes them when they are idle (ADR 0128).

// idleSweeps is how often the links are inspected within Config.IdleAfter.
const idleSweeps = 4

// topology is what the pool needs of a placement map. It is immutable.
type topology struct {
	m *shard.Map
	// neighbors are the nodes with permanent links. It is nil if those are all nodes.
	neighbors map[shard.NodeID]bool
}

func (p *Pool) topologyOf(m *shard.Map) *topology {
	t, self := &topology{m: m}, p.deps.Identity.Self
	if p.deps.Identity.Frontend || len(m.Nodes) <= p.cfg.MeshMax || m.Groups[shard.Meta].Has(self) {
		return t
	}
	t.neighbors = make(map[shard.NodeID]bool)
	for i := range m.Groups {
		if g := &m.Groups[i]; g.ID == shard.Meta || g.Has(self) {
			for _, id := range g.Replicas {
				t.neighbors[id] = true
			}
		}
	}
	return t
}

// address returns the peer address of another member of the cluster, or "".
func (p *Pool) address(node shard.NodeID) string {
	t := p.topology.Load()
	if t.m == nil || node == p.deps.Identity.Self {
		return ""
	}
	return t.m.Peer(node)
}

// OnDemand reports whether this process may lack links to some nodes, and thus may not know the leaders of their Raft groups.
func (p *Pool) OnDemand() bool { return p.topology.Load().neighbors != nil }

// wantedLocked reports whether there must be a link to a node even if no call uses it.
func (p *Pool) wantedLocked(node shard.NodeID) bool {
	t := p.topology.Load()
	return t.neighbors == nil || t.neighbors[node] || p.toAll
}

// SetMap opens the permanent links of m, and closes the links to nodes that have left or moved.
func (p *Pool) SetMap(m *shard.Map) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() == nil {
		p.relinkLocked(p.topology.Swap(p.topologyOf(m)))
	}
}

// relinkLocked makes the links match the current topology.
func (p *Pool) relinkLocked(before *topology) {
	m, old := p.topology.Load().m, *p.links.Load()
	links := make(map[shard.NodeID]*link, len(old))
	for i := range m.Nodes {
		n := &m.Nodes[i]
		switch l := old[n.ID]; {
		case n.ID == p.deps.Identity.Self:
		case l != nil && l.addr == n.Peer:
			links[n.ID] = l
		case p.wantedLocked(n.ID):
			if l := p.openLocked(n.ID, n.Peer, before.neighbors != nil); l != nil {
				links[n.ID] = l
			}
		}
	}
	if p.toAll || !p.OnDemand() {
		for _, l := range links {
			p.completeLocked(l, before.neighbors != nil)
		}
	}
	p.links.Store(&links)
	for id, l := range old {
		if links[id] != l {
			l.cancel()
		}
	}
}

// use returns the link to a node, which then stays open for at least Config.IdleAfter. It opens the link if necessary, and does not wait
// for it. It returns nil if the node is not a member.
func (p *Pool) use(node shard.NodeID) *link {
	if l := p.link(node); l != nil && l.idle.reset() {
		return l
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if l := p.link(node); l != nil {
		l.idle.reset() // succeeds, because a link expires and is removed under the lock
		return l
	}
	addr := p.address(node)
	if addr == "" || p.ctx.Err() != nil || !p.OnDemand() {
		return nil
	}
	l := p.openLocked(node, addr, true)
	if l != nil {
		links := maps.Clone(*p.links.Load())
		links[node] = l
		p.links.Store(&links)
	}
	return l
}

// reader returns the channel for reads and unary calls. They share the connection for proposals until they have their own.
func (l *link) reader() *channel {
	if l.reads.started.Load() && !l.reads.opening() {
		return l.reads
	}
	return l.calls
}

// Watch opens the link to a node, so that [Pool.Up] notices if the node is down. It is for callers that use connections of their own.
func (p *Pool) Watch(node shard.NodeID) { p.use(node) }

// Greet opens the links to the nodes, and waits until each has said which Raft groups it leads, or is considered down.
func (p *Pool) Greet(ctx context.Context, nodes []shard.NodeID) {
	var links []*link
	for _, node := range nodes {
		if l := p.use(node); l != nil {
			links = append(links, l)
		}
	}
	for _, l := range links {
		l.calls.awaitOpen(ctx)
	}
}

// ConnectAll opens links to all nodes, as live delivery and presence require: they must learn of every new leader. The links stay open
// while a conversation is attached or a user is followed, and otherwise for at least Config.IdleAfter. It is cheap, and does not wait.
func (p *Pool) ConnectAll() {
	if p.askedAll.Load() {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	was := p.toAll
	p.toAll = true
	if !was && p.OnDemand() && p.ctx.Err() == nil {
		p.relinkLocked(p.topology.Load())
	}
	p.askedAll.Store(true)
}

// closeIdle closes the links that have not been needed for idleSweeps calls. A link to a node that is down stays, so that requests keep
// avoiding that node.
func (p *Pool) closeIdle() {
	if !p.OnDemand() {
		return
	}
	live := p.hasSubscribers() // without the lock, which is taken while the lock of the follows is held
	p.mu.Lock()
	defer p.mu.Unlock()
	p.toAll = p.askedAll.Swap(false) || p.toAll && live
	links := maps.Clone(*p.links.Load())
	for id, l := range links {
		if p.wantedLocked(id) || !l.calls.up() || l.busy() {
			l.idle.reset()
		} else if l.idle.expire() {
			delete(links, id)
			l.cancel()
		}
	}
	p.links.Store(&links)
}

// hasSubscribers reports whether anything in this process waits for events from other nodes.
func (p *Pool) hasSubscribers() bool {
	for _, l := range *p.links.Load() {
		if l.feed.attached() {
			return true
		}
	}
	// Until ConnectAll is first called, the follows may not exist yet.
	p.mu.Lock()
	toAll := p.toAll
	p.mu.Unlock()
	return toAll && p.deps.Follows != nil && p.deps.Follows().Len() > 0
}

func (f *feedLink) attached() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.subs) > 0
}

// busy reports whether a call is in progress.
func (l *link) busy() bool { return l.controls.Load() > 0 || l.calls.busy() || l.reads.busy() }

func (c *channel) busy() bool {
	s := c.cur.Load()
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.busy > 0
}

// idleCount counts the sweeps since a link was last used. It is negative once the link has expired.
type idleCount struct{ n atomic.Int32 }

// reset records a use. It returns false if it is too late for that.
func (c *idleCount) reset() bool {
	for {
		if n := c.n.Load(); n <= 0 || c.n.CompareAndSwap(n, 0) {
			return n >= 0
		}
	}
}

// expire counts a sweep, and reports whether the link must be closed.
func (c *idleCount) expire() bool {
	n := c.n.Load()
	if n >= idleSweeps {
		return c.n.CompareAndSwap(n, -1)
	}
	c.n.CompareAndSwap(n, n+1) // fails if the link has just been used
	return false
}

// opening reports whether the channel was opened on demand, and its node still has time for a first response.
func (c *channel) opening() bool { return c.first.Err() == nil }

// awaitOpen waits while the channel is opening.
func (c *channel) awaitOpen(ctx context.Context) {
	select {
	case <-c.first.Done():
	case <-ctx.Done():
	}
}

// patience returns how long requests wait for a link that is opened on demand, before they try other replicas. TCP, TLS and the first
// pong take four round trips.
func (p *Pool) patience() time.Duration { return p.cfg.OpenWait + 4*p.farthest.Get() }

// Reach is what a process knows about the reachability of a node.
type Reach uint8

// The values of [Reach].
const (
	Down    Reach = iota // it does not respond, or is not a member
	Untried              // it has no link, or one that is being opened on demand
	Reached
)

// Reach returns what is known about a node. It opens no link.
func (p *Pool) Reach(node shard.NodeID) Reach {
	l := p.link(node)
	switch {
	case l == nil && p.OnDemand() && p.address(node) != "":
		return Untried
	case l == nil:
		return Down
	case l.calls.up():
		return Reached
	case l.calls.opening(), l.calls.up(): // it may have opened just now
		return Untried
	}
	return Down
}
