package router

import (
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Pauses while a slot is on its way to another group. They grow with the time that this takes.
const (
	movePauseLeast = 10 * time.Millisecond
	movePauseMost  = time.Second
	movePauseShare = 8
)

func movePause(waited int64) int64 {
	return min(max(waited/movePauseShare, int64(movePauseLeast)), int64(movePauseMost))
}

// parkedSlot holds the proposals of a slot that its group has refused as moved, or that the map gives to another group. They
// go on in their order when none of them is in flight any more: to the slot's new group, or to the old one if the move was
// given up. To find that out, the oldest is tried now and then. A detour is guarded by its group's mutex.
type parkedSlot struct {
	parked         list
	since, probeAt int64 // as mono.Now
	served         bool  // the group has taken the probe
	busy           bool  // a proposal of the slot is in flight, as of the keeper's last look
}

// divert returns the detour of a slot, and begins one if there is none. The mutex is held.
func (g *group) divert(slot shard.Slot) *parkedSlot {
	d := g.detours[slot]
	if d == nil {
		if g.detours == nil {
			g.detours = make(map[shard.Slot]*parkedSlot)
		}
		now := mono.Now()
		d = &parkedSlot{since: now, probeAt: now + movePause(0)}
		g.detours[slot] = d
	}
	return d
}

// detourOf returns the detour that a proposal has to take, nil for none. The mutex is held.
func (g *group) detourOf(p *proposal) *parkedSlot {
	if !p.to.keyed {
		return nil
	}
	return g.detours[p.to.slot]
}

// park takes a proposal out of its list, to wait for its slot. The mutex is held.
func (g *group) park(p *proposal) {
	p.list.remove(p)
	p.probe = false
	g.divert(p.to.slot).parked.insert(p)
}

// followMap diverts the slots that a newer map gives to another group.
func (r *Router) followMap(m *shard.Map) {
	var left []*group
	for s := range shard.Slot(shard.Slots) {
		g := &r.groups[r.routes[s].Load()]
		if g.id == m.GroupOf(s) {
			continue
		}
		g.mu.Lock()
		g.divert(s)
		g.mu.Unlock()
		if len(left) == 0 || left[len(left)-1] != g {
			left = append(left, g)
		}
	}
	for _, g := range left {
		g.tendDetours(mono.Now())
	}
}

// tendDetours sends on the proposals that can go on, and says when to look again.
func (g *group) tendDetours(now int64) time.Duration {
	g.mu.Lock()
	if len(g.detours) == 0 {
		g.mu.Unlock()
		return g.r.cfg.Sweep
	}
	m := g.r.m.Load()
	g.gather(m)
	unknown := false
	for slot, d := range g.detours {
		to := &g.r.groups[m.GroupOf(slot)]
		switch {
		case d.busy:
		case to != g:
			g.handOver(slot, to, now)
		case d.served || d.parked.head == nil:
			delete(g.detours, slot)
			for d.parked.head != nil {
				g.requeue(d.parked.head, now)
			}
		case now >= d.probeAt:
			d.probeAt, d.parked.head.probe = now+movePause(now-d.since), true
			g.requeue(d.parked.head, now)
			fallthrough
		default:
			unknown = true
		}
	}
	g.mu.Unlock()
	if unknown {
		g.r.DoubtMap()
	}
	return movePauseLeast / 2
}

// gather parks what waits for a leader although its slot is diverted, and notes which detours have a proposal under way.
func (g *group) gather(m *shard.Map) {
	for _, d := range g.detours {
		d.busy = false
	}
	for _, l := range [...]*list{&g.waiting, &g.flying} {
		var next *proposal
		for p := l.head; p != nil; p = next {
			next = p.next
			switch d := g.detourOf(p); {
			case d == nil:
			case l == &g.flying && p.probe && m.GroupOf(p.to.slot) != g.id:
				p.maybe = true // its answer would cost a round; had it been appended, the new group would know that
				g.park(p)
			case l == &g.flying || p.probe && m.GroupOf(p.to.slot) == g.id:
				d.busy = true
			default:
				g.park(p)
			}
		}
	}
}

// requeue has the keeper send a proposal before all that came after it. The mutex is held.
func (g *group) requeue(p *proposal, now int64) {
	p.list.remove(p)
	g.waiting.insert(p)
	g.dueAt = min(g.dueAt, p.deadline)
	since := g.heldSince // the group has not failed, so it has nothing to recover from
	g.hold(now)
	g.heldSince = since
}

// handOver gives a slot with its parked proposals to another group. These are made anew, since answers to old attempts
// may still come. g's mutex is held.
func (g *group) handOver(slot shard.Slot, to *group, now int64) {
	d := g.detours[slot]
	delete(g.detours, slot)
	to.mu.Lock()
	defer to.mu.Unlock()
	g.r.routes[slot].Store(uint32(to.id))
	for old := d.parked.head; old != nil; old = d.parked.head {
		d.parked.remove(old)
		p := g.r.pool.Get().(*proposal)
		to.seq++
		p.g, p.seq, p.order, p.maybe = to, to.seq, old.order, old.maybe
		old.finished, old.done = true, nil
		to.requeue(p, now)
		count(g.r.deps.Metrics.Retried)
		g.r.nudge()
	}
}

// DoubtMap says that there may be a newer map, in which a slot has another group. The router then has one looked for:
// pings would tell of it only after seconds.
func (r *Router) DoubtMap() {
	if r.deps.FetchMap == nil || r.Level() < fsm.Level3 {
		return
	}
	now := mono.Now()
	r.doubt.mu.Lock()
	if now-r.doubt.last > 2*int64(movePauseMost) || !r.doubt.of.SameSlots(r.m.Load()) {
		r.doubt.of, r.doubt.since = r.m.Load(), now
	}
	due := now-r.doubt.last >= movePause(now-r.doubt.since)
	if due {
		r.doubt.last = now
	}
	r.doubt.mu.Unlock()
	if !due {
		return
	}
	if node := r.groups[shard.Meta].resolve(now); node != "" && node != r.deps.Self {
		r.deps.FetchMap(node)
	}
}

// mapRefresh paces [Router.DoubtMap].
type mapRefresh struct {
	mu          sync.Mutex // guards what follows; taken alone
	of          *shard.Map
	since, last int64 // as mono.Now
}
