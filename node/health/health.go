// Package health decides from a process's links and speed whether it can serve clients and lead Raft groups. Readiness, discovery, routing,
// leader placement, the metrics and chatnode status all follow that decision (ADR 0132).
package health

import (
	"cmp"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Every is the interval at which [View.Update] must be called. Durations are counted in calls, so a pause of the process proves nothing.
const Every = 250 * time.Millisecond

const (
	unheardAfter = 3 * time.Second  // every other node pings once per second
	shedFor      = 2 * time.Second  // long enough for the clients to try another server
	aloneAfter   = 10 * time.Second // the request timeout, so that a front-end's clients do not notice a quick restart of the only node
)

const sameDistance = 10 * time.Millisecond // smaller differences between round trips may be noise

// Service says how a process treats its clients.
type Service uint8

const (
	// Serving is the normal state. It also applies if no other server could do better.
	Serving Service = iota
	// Shedding briefly sends the clients away. The other nodes seem to have stopped, but a firewall that resets connections looks the same.
	Shedding
	// CutOff sends the clients away and fails their requests, because a quorum may exist elsewhere.
	CutOff
)

// Sample is what a process observes at one moment. Only Map and Links matter on a front-end.
type Sample struct {
	Map   *shard.Map
	Links map[shard.NodeID]peer.LinkState

	Leads         bool // this node leads a Raft group
	Draining      bool
	NodeFrames    uint64 // received from other nodes so far
	ResponseBytes uint64 // sent to other processes so far
	Log           store.LogStats
	Reads         store.ReadStats
	CPUWait       time.Duration // how long the sampling goroutine had to wait for a processor
	CPUTime       time.Duration // that the process has used so far
}

// View is a process's view of its own health and that of its peers. One goroutine updates it, and any may read it.
type View struct {
	self  shard.NodeID
	grace time.Duration

	current atomic.Pointer[verdict]

	isolated, alone, unheard streak
	nodeFrames               uint64
	connected                bool // it has reached a quorum since it started
	speed                    speed
	refuge                   refuge
	recovery                 backoff.Damper
}

type verdict struct {
	own     *shard.Health
	service Service
	links   map[shard.NodeID]peer.LinkState

	abandons  bool
	selfTest  bool
	witnesses []shard.NodeID
}

// streak is for how long a condition has held.
type streak time.Duration

func (s *streak) observe(holds bool) time.Duration {
	*s += streak(Every)
	if !holds {
		*s = 0
	}
	return time.Duration(*s)
}

// New returns the view of a healthy process, which keeps its clients for the duration grace after it has lost the cluster.
func New(self shard.NodeID, grace time.Duration) *View {
	v := &View{self: self, grace: grace}
	v.current.Store(&verdict{own: new(shard.Health)})
	return v
}

// Own returns the health of this process. The result is immutable, and the pointer stays the same until the health changes.
func (v *View) Own() *shard.Health { return v.current.Load().own }

// Service returns how the process must treat its clients. A nil View is [Serving].
func (v *View) Service() Service {
	if v == nil {
		return Serving
	}
	return v.current.Load().service
}

// Relayed returns the nodes that this process reaches only through another node.
func (v *View) Relayed() (nodes []shard.NodeID) {
	for id, l := range v.current.Load().links {
		if l.Up && l.Broken {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// Of returns the health that a node, which may be this one, reports. It is zero if nothing is known.
func (v *View) Of(node shard.NodeID) shard.Health { return v.current.Load().healthOf(node, v.self) }

func (c *verdict) healthOf(node, self shard.NodeID) shard.Health {
	if node == self {
		return *c.own
	}
	if h := c.links[node].Health; h != nil {
		return *h
	}
	return shard.Health{}
}

// Rank sorts nodes of which any could serve a request: those to avoid come last, and near ones before distant ones. Nodes that are equal,
// such as those on a LAN, keep their order.
func (v *View) Rank(nodes []shard.NodeID) {
	current := v.current.Load()
	cost := func(node shard.NodeID) time.Duration {
		distance := current.links[node].RoundTrip.Truncate(sameDistance)
		h := current.healthOf(node, v.self)
		h.Draining = h.Draining && node != v.self // this node does the work in any case
		if h.Avoided() {
			return time.Hour + distance
		}
		return distance
	}
	slices.SortStableFunc(nodes, func(a, b shard.NodeID) int { return cmp.Compare(cost(a), cost(b)) })
}

// Abandons reports whether this node is slow, and should therefore transfer the leadership of its groups now.
func (v *View) Abandons() bool { return v.current.Load().abandons }

// SelfTest reports whether the node should exercise its disk and its links to the witnesses. A node that leads nothing may have no other work
// by which to measure its speed.
func (v *View) SelfTest() (witnesses []shard.NodeID, due bool) {
	current := v.current.Load()
	return current.witnesses, current.selfTest
}

// Update judges a new sample.
func (v *View) Update(s Sample) {
	own, reached := new(shard.Health), 0
	for id, l := range s.Links {
		if l.Broken {
			own.Unreachable = append(own.Unreachable, id)
		}
		if l.Up {
			reached++
		}
	}
	slices.Sort(own.Unreachable)
	own.Unreachable = own.Unreachable[:min(len(own.Unreachable), shard.UnreachableMax)]

	_, member := s.Map.Node(v.self)
	service := v.judgeService(s)
	if v.alone.observe(!member && reached == 0) >= aloneAfter {
		service = CutOff
	}
	own.CutOff, own.Draining = service == CutOff, s.Draining
	abandons := false
	if member {
		// With a single peer, the fault could as well be that peer's.
		own.Unheard = v.unheard.observe(reached >= 2 && s.NodeFrames == v.nodeFrames) >= unheardAfter
		v.nodeFrames = s.NodeFrames
		v.speed.judge(s, v.self, own)
		abandons = v.refuge.observe(s, v.self, &v.speed)
		own.Probation = v.connected && !v.recovery.Observe(!own.Unfit() && v.isolated == 0)
	}
	if old := v.Own(); reflect.DeepEqual(own, old) {
		own = old
	}
	v.current.Store(&verdict{
		own: own, service: service, links: s.Links, abandons: abandons, selfTest: v.speed.wantsTest(s, v.self), witnesses: witnessesOf(s, v.self),
	})
}

func (v *View) judgeService(s Sample) Service {
	isolated := v.isolated.observe(!v.reachesQuorum(s))
	v.connected = v.connected || isolated == 0
	missing := func(id shard.NodeID) bool { return id != v.self && !s.Links[id].Up && !s.Links[id].Stopped }
	switch {
	case isolated <= v.grace, len(s.Map.Nodes) == 1:
		return Serving
	// With an even number of replicas, one may not vote.
	case slices.ContainsFunc(s.Map.Groups, func(g shard.Group) bool { return 2*count(g.Replicas, missing) >= len(g.Replicas) }):
		return CutOff
	case v.connected && isolated <= v.grace+shedFor:
		return Shedding
	}
	return Serving
}

// reachesQuorum reports whether the process reaches a leader, or enough replicas of a Raft group to elect one.
func (v *View) reachesQuorum(s Sample) bool {
	for _, l := range s.Links {
		if l.Leads {
			return true
		}
	}
	reached := func(id shard.NodeID) bool { return id == v.self || s.Links[id].Up }
	return s.Leads || slices.ContainsFunc(s.Map.Groups, func(g shard.Group) bool { return 2*count(g.Replicas, reached) > len(g.Replicas) })
}

func count(nodes []shard.NodeID, counts func(shard.NodeID) bool) (n int) {
	for _, id := range nodes {
		if counts(id) {
			n++
		}
	}
	return n
}
