package router

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// proposal is one command on its way. All fields but those set before it is
// shared are guarded by its group's mutex. It goes back to the pool when it is
// finished and no attempt's answer is outstanding.
type proposal struct {
	order
	g   *group
	seq uint64 // place in its group's order

	prev, next *proposal
	list       *list

	attempt  uint64       // token of the newest attempt; never used again, not even by another command
	node     shard.NodeID // which has it
	refs     int          // answers outstanding
	localOut bool         // one of them is the local host's, of attempt localTok
	localTok uint64
	maybe    bool // an attempt may have been appended
	probe    bool // it finds out whether the group serves its slot again
	finished bool
	onLocal  func(fsm.Result, error)
}

// order is what a caller has asked for.
type order struct {
	to        target // its room is booked there, wherever it goes
	cmd       []byte
	deadline  int64 // as mono.Now
	done      func(fsm.Result, error)
	rewritten bool // cmd is an equivalent of the caller's command
	wrapped   bool // cmd is an [fsm.Attempt], whose result belongs to a [protected]
}

func newProposal() *proposal {
	p := &proposal{}
	p.onLocal = func(res fsm.Result, err error) { p.answered(p.localTok, true, res, err) }
	return p
}

// Deadline implements [Caller].
func (p *proposal) Deadline() int64 { return p.deadline }

// Answered implements [Caller].
func (p *proposal) Answered(token uint64, res fsm.Result, err error) {
	p.answered(token, false, res, err)
}

// newOrder limits the caller's deadline, which may be zero, to the configured one.
func (r *Router) newOrder(to target, cmd []byte, deadline time.Time, done func(fsm.Result, error)) order {
	latest := time.Now().Add(r.cfg.Deadline)
	if deadline.IsZero() || deadline.After(latest) {
		deadline = latest
	}
	return order{to: to, cmd: cmd, deadline: mono.Of(deadline), done: done}
}

func (r *Router) enqueue(o order) {
	to, cmd, done := o.to, o.cmd, o.done
	if len(cmd) > fsm.CommandBytesMax {
		done(fsm.Result{}, chat.E("propose", chat.TooLarge, "the command is too large: the limit is 1 MiB", nil))
		return
	}
	if err := r.Level().Allow(cmd); err != nil {
		done(fsm.Result{}, err) // a leader of the previous release would refuse it for good
		return
	}
	if r.closing.Load() {
		done(fsm.Result{}, errStopping())
		return
	}
	if err := r.Unreachable(); err != nil {
		done(fsm.Result{}, err)
		return
	}
	if !r.book(to.group, len(cmd)) {
		done(fsm.Result{}, r.errBusy("propose"))
		return
	}
	p := r.pool.Get().(*proposal)
	p.order = o
	for !r.groups[to.group].admit(p) {
		to = r.toSlot(to.slot)
	}
}

// book takes the room of a proposal.
func (r *Router) book(id shard.GroupID, size int) bool {
	if !r.flying.Take(id, 1) {
		return false
	}
	if !r.bytes.Take(id, int64(size)) {
		r.flying.Give(id, 1)
		return false
	}
	return true
}

func (r *Router) unbook(id shard.GroupID, size int) {
	r.flying.Give(id, 1)
	r.bytes.Give(id, int64(size))
}

// answered takes one attempt's answer.
func (p *proposal) answered(token uint64, local bool, res fsm.Result, err error) {
	g := p.g
	g.mu.Lock()
	p.refs--
	if local {
		p.localOut = false
	}
	if p.finished {
		g.unlockAndRecycle(p)
		return
	}
	// An overloaded conversation says nothing about earlier attempts, and is not retried here, because that would hold up its whole group.
	overloaded := err == nil && res.IsOverloaded()
	if overloaded {
		err = res.Err("propose")
	}
	if err == nil && (res.Code != chat.Moved || !p.to.keyed) {
		if d := g.parkedSlotOf(p); d != nil && p.probe {
			d.served = true
		}
		g.succeeded(p)
		g.finish(p, res, nil)
		return
	}
	v := judge(err)
	p.maybe = p.maybe || v == ambiguous
	if token != p.attempt || p.list != &g.flying {
		g.mu.Unlock() // a newer attempt decides
		return
	}
	if err == nil { // the slot has moved
		g.succeeded(p)
		g.park(p)
		g.mu.Unlock()
		g.r.nudge()
		return
	}
	if v == final || overloaded || v == refused && !p.maybe || g.closed {
		if p.maybe {
			err = errUnavailable(true)
		}
		g.finish(p, fsm.Result{}, err)
		return
	}
	first := g.failed(p, err)
	g.mu.Unlock()
	if first {
		g.r.nudge()
	}
}

// finish unlocks the group, answers the caller and recycles p when it can.
func (g *group) finish(p *proposal, res fsm.Result, err error) {
	p.finished = true
	p.list.remove(p)
	o := p.order
	p.done = nil
	drained := g.held && !g.rest() && g.flying.head == nil
	g.unlockAndRecycle(p)
	g.r.unbook(o.to.group, len(o.cmd))
	g.r.complete(o, res, err)
	if drained {
		g.r.nudge()
	}
}

// complete answers the caller, unless the result calls for another command.
func (r *Router) complete(o order, res fsm.Result, err error) {
	switch {
	case o.wrapped:
		o.done(res, err)
	case err == nil && !o.rewritten && (res.Code == chat.Conflict || res.Code == chat.Exists):
		r.retryEquivalent(o, time.Now().Add(-mono.Since(o.deadline)), res)
	case err == nil && res.Code == chat.Moved && gathers(o.cmd):
		r.proposeApart(o.cmd, time.Now().Add(-mono.Since(o.deadline)), o.done)
	default:
		o.done(res, err)
	}
}

// unlockAndRecycle gives p back unless an answer is still to come.
func (g *group) unlockAndRecycle(p *proposal) {
	free := p.refs == 0
	if free {
		p.g, p.cmd, p.node, p.maybe, p.probe, p.finished = nil, nil, "", false, false, false
	}
	g.mu.Unlock()
	if free {
		g.r.pool.Put(p)
	}
}
