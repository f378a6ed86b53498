package peer

import (
	"encoding/json"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// downTicksMax is for how many ping intervals a link may be down before it is reported as broken. It covers a restart's reconnection.
const downTicksMax = 12

// LinkState is what a process knows about another node from its link.
type LinkState struct {
	Up        bool          // the node responds, possibly through a relay
	Broken    bool          // the direct route does not work, and that is more than a brief interruption
	Stopped   bool          // the node has closed its connections and refuses new ones, so its process has probably ended
	Leads     bool          // it is up, and leads a Raft group
	RoundTrip time.Duration // 0 while it is down
	Delay     time.Duration // by how much its responses were later than its distance explains, in the latest ping interval
	Health    *shard.Health // as it reports; nil if it is down
}

// Links returns the state of each node to which this process has a link.
func (p *Pool) Links() map[shard.NodeID]LinkState {
	links := *p.links.Load()
	states := make(map[shard.NodeID]LinkState, len(links))
	for id, l := range links {
		states[id] = l.state()
	}
	return states
}

func (l *link) state() LinkState {
	if s := l.calls.cur.Load(); s != nil && s.up() {
		return LinkState{
			Up: true, Broken: l.broken.Load(), Leads: s.leads.Load(), Health: s.health.Load(),
			RoundTrip: l.trip.Get(), Delay: time.Duration(l.delay.last.Load()),
		}
	}
	return LinkState{Broken: l.broken.Load() || l.downTicks.Load() > downTicksMax, Stopped: l.route.Load().refused.Load() && !l.fellSilent.Load()}
}

// works reports whether all of the link's streams are open. A network that drops only large packets may spare some of them.
func (l *link) works() bool {
	if !l.calls.up() || !l.reads.started.Load() || l.reads.opening() {
		return l.calls.up() || l.calls.opening()
	}
	l.feed.mu.Lock()
	defer l.feed.mu.Unlock()
	return l.reads.up() && l.feed.out != nil
}

// observe is called in each ping interval.
func (l *link) observe() {
	l.observeDelay()
	if s := l.calls.cur.Load(); s != nil && s.ready.Load() {
		l.fellSilent.Store(s.silent.Load())
	}
	if l.calls.up() || l.calls.opening() {
		l.downTicks.Store(0)
	} else {
		l.downTicks.Add(1)
	}
}

// sayHealth sends this node's health if it has changed.
func (c *serverStream) sayHealth() {
	if c.s.deps.Health == nil {
		return
	}
	if h := c.s.deps.Health(); h != c.health {
		if b, err := json.Marshal(h); err == nil && c.insist(kindHealth, 0, nil, b) {
			c.health = h
		}
	}
}

func (s *session) readHealth(body []byte) error {
	var h shard.Health
	if json.Unmarshal(body, &h) != nil || len(h.Unreachable) > shard.UnreachableMax {
		return errFrame
	}
	s.health.Store(&h)
	return nil
}

// NodeFrames returns how many frames with calls or pings the server has received from store nodes.
func (s *Server) NodeFrames() uint64 { return s.nodeFrames.Load() }

// ResponseBytes returns the total size of the server's responses to reads.
func (s *Server) ResponseBytes() uint64 { return s.responseBytes.Load() }
