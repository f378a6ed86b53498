package router

import (
	"cmp"
	"math"
	"math/bits"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const idlePoll = 250 * time.Millisecond

// run is the router's one goroutine: it sends what waits, notices new leaders
// and ends proposals at their deadline.
func (r *Router) run() {
	defer close(r.stopped)
	timer := time.NewTimer(idlePoll)
	defer timer.Stop()
	var polled time.Time
	var followed *shard.Map
	for {
		select {
		case <-r.stop:
			r.failAll()
			return
		case <-r.wake:
		case <-timer.C:
		}
		if m := r.m.Load(); m != followed {
			followed = m
			r.followMap(m)
		}
		now := time.Now()
		next := idlePoll
		if r.flying.Taken() > 0 {
			next = r.sweepAll(mono.Of(now))
		}
		if now.Sub(polled) >= idlePoll {
			polled = now
			r.pollLeaders()
			r.reads.Resize(int64(r.cfg.ReadsMax * r.RoundTrip().Overlap()))
		}
		timer.Reset(next)
	}
}

func (r *Router) groupCount() int {
	if m := r.m.Load(); m != nil {
		return len(m.Groups)
	}
	return 1
}

// groupSet is a set of Raft groups that can be read without a lock.
type groupSet [shard.GroupsMax/64 + 1]atomic.Uint64

func (s *groupSet) add(g shard.GroupID) {
	if word, bit := &s[g/64], uint64(1)<<(g%64); word.Load()&bit == 0 { // usually only a read, because every proposal calls this
		word.Or(bit)
	}
}

func (s *groupSet) remove(g shard.GroupID) { s[g/64].And(^(uint64(1) << (g % 64))) }

func (s *groupSet) all(yield func(shard.GroupID) bool) {
	for i := range s {
		for word := s[i].Load(); word != 0; word &= word - 1 {
			if !yield(shard.GroupID(i*64 + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}

// sweepAll checks every active group, and returns the time until the next check.
func (r *Router) sweepAll(now int64) time.Duration {
	next := r.cfg.Sweep
	for i := range r.active.all {
		next = min(next, r.groups[i].sweepParked(now), r.groups[i].sweep(now))
	}
	return max(next, backoffLeast)
}

// pollLeaders tells the watchers what no event brought.
func (r *Router) pollLeaders() {
	for _, i := range r.deps.Local.Groups() {
		if int(i) >= r.groupCount() {
			break
		}
		g := &r.groups[i]
		node, _ := r.deps.Local.Leader(g.id)
		g.mu.Lock()
		changed := node != "" && g.told != node
		if changed {
			g.told = node
		}
		g.mu.Unlock()
		if changed {
			r.notify(g.announce)
		}
	}
}

// sweep ends what is due, re-routes from a node that no longer leads, and sends
// what waits when there is a leader. It returns when to look again.
func (g *group) sweep(now int64) time.Duration {
	if g.r.Unreachable() != nil {
		g.expire(math.MaxInt64)
	}
	g.expire(now)
	g.mu.Lock()
	idle := g.rest()
	if idle && len(g.parkedSlots) == 0 {
		g.r.active.remove(g.id)
	}
	g.mu.Unlock()
	if idle {
		return g.r.cfg.Sweep
	}
	node := g.resolve(now)
	g.mu.Lock()
	if !g.held && node != "" && node != g.leader {
		g.hold(now)
	}
	if !g.held {
		g.mu.Unlock()
		return g.r.cfg.Sweep
	}
	if node == "" {
		g.mu.Unlock()
		return g.pause(0)
	}
	if wait := max(g.retryAt, g.reroute(node, now)) - now; wait > 0 {
		g.mu.Unlock()
		return g.pause(wait)
	}
	g.leader = node
	g.round++
	g.mu.Unlock()
	g.flush(node)
	return g.r.cfg.BackoffMax / 4
}

// rest lets go of a group in which no proposal is left, and reports that. The next
// one goes its way at once, asks who leads instead of trying who led, and has not
// waited for what held up those before. The mutex is held.
func (g *group) rest() bool {
	if g.flying.head != nil || g.waiting.head != nil {
		return false
	}
	g.held, g.heldSince, g.leader = false, 0, ""
	return true
}

// pause is how long the scheduler may sleep while the group is held: short at
// first, since a new leader comes within milliseconds after a crash.
func (g *group) pause(wait int64) time.Duration {
	short := g.r.cfg.BackoffMax / 4
	if wait > 0 {
		return min(time.Duration(wait), g.r.cfg.BackoffMax)
	}
	return short
}

// reroute takes the proposals that another node than leader holds back to wait,
// once that node has had its time to answer. It returns when that is, or now.
func (g *group) reroute(leader shard.NodeID, now int64) int64 {
	var next *proposal
	for p := g.flying.head; p != nil; p = next {
		next = p.next
		if p.node == leader {
			continue
		}
		if now < g.rerouteAt {
			return g.rerouteAt
		}
		g.flying.remove(p)
		p.maybe = true
		g.waiting.insert(p)
		count(g.r.deps.Metrics.Retried)
	}
	return now
}

// flush sends what waits, in order, until nothing does or an attempt fails.
func (g *group) flush(node shard.NodeID) {
	for {
		g.mu.Lock()
		p := g.waiting.head
		if p == nil {
			g.held = false
			g.mu.Unlock()
			return
		}
		if g.failing == g.round || p.localOut && node == g.r.deps.Self {
			g.mu.Unlock()
			return
		}
		g.waiting.remove(p)
		token := g.launch(p, node)
		g.mu.Unlock()
		g.send(p, node, token)
	}
}

// expire ends the proposals whose deadline has passed. There may be thousands, so it looks
// through them only when one can be due.
func (g *group) expire(now int64) {
	var due []*proposal
	g.mu.Lock()
	if now < g.dueAt {
		g.mu.Unlock()
		return
	}
	g.dueAt = math.MaxInt64
	for _, l := range g.lists() {
		var next *proposal
		for p := l.head; p != nil; p = next {
			next = p.next
			if p.deadline > now {
				g.dueAt = min(g.dueAt, p.deadline)
				continue
			}
			l.remove(p)
			p.maybe = p.maybe || l == &g.flying
			p.finished = true // for answers that come from now on
			p.refs++          // it stays until it is ended below
			due = append(due, p)
		}
	}
	g.mu.Unlock()
	for _, p := range due {
		count(g.r.deps.Metrics.Expired)
		g.mu.Lock()
		p.refs--
		g.finish(p, fsm.Result{}, errUnavailable(p.maybe))
	}
}

// failAll answers everything when the router closes.
func (r *Router) failAll() {
	for i := range r.groups {
		g := &r.groups[i]
		for {
			g.mu.Lock()
			g.closed = true
			var p *proposal
			for _, l := range g.lists() {
				p = cmp.Or(p, l.head)
			}
			if p == nil {
				g.mu.Unlock()
				break
			}
			err := errUnavailable(true)
			if !p.maybe && p.list != &g.flying {
				err = errStopping()
			}
			g.finish(p, fsm.Result{}, err)
		}
	}
}
