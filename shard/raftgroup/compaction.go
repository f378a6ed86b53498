package raftgroup

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
)

// A log is kept for members that lag: the state has all that is applied. So each
// replica knows how far all members are, the leader by their answers and the others
// by its heartbeats, and leaves of its log what somebody lacks (docs/internals/storage.md).

// others gives how far the other members are, nil where this replica does not lead.
func (g *group) others() []transport.Progress {
	r, trans := g.raft.Load(), g.trans.Load()
	if r == nil || trans == nil || r.State() != raft.Leader {
		return nil
	}
	all := members(r)
	p := make([]transport.Progress, 0, len(all))
	for _, s := range all {
		if s.ID != g.host.id {
			p = append(p, trans.Progress(shard.NodeID(s.ID)))
		}
	}
	return p
}

// shared gives the last entry that all members have on disk, as far as this replica
// knows; it may be too low.
func (g *group) shared() uint64 {
	others := g.others()
	if others == nil {
		return g.heard.Load()
	}
	all := g.logs.log.DurableIndex()
	for _, p := range others {
		all = min(all, p.Has())
	}
	return all
}

// floor gives the first entry that a compaction should leave: within bounds, the last one that
// every member has. A leader needs it to show that what follows fits.
func (g *group) floor() uint64 {
	c, others := &g.host.cfg, g.others()
	first := min(g.logs.size.newest(c.LogBytesKeep), g.archiveFloor(others != nil))
	if others == nil {
		return min(first, g.backlogFloor(g.heard.Load(), c.LogBytesMax/2))
	}
	for _, p := range others {
		keep := c.LogBytesMax / 2
		if p.Installing != 0 || time.Since(p.Contact) < 10*c.Heartbeat {
			keep = chaseTimes * c.LogBytesMax
		}
		first = min(first, g.backlogFloor(p.Has(), keep))
	}
	return first
}

// chaseTimes is how many times log_bytes_max a log may have while a member catches up.
// It would need one snapshot after the other, if the log went on faster than they come in.
const chaseTimes = 8

// maybeCompact shortens the log where that frees half of what it may have, and less
// where that was not done for a while.
func (g *group) maybeCompact() {
	c, first, applied := &g.host.cfg, g.floor(), g.machine.applied.Load()
	size, since := g.logs.size.held()
	over, age := size-g.logs.size.from(first), time.Since(since)
	some := min(applied+1, first) > g.logs.log.FirstIndex() // may go
	r := g.raft.Load()
	switch {
	case r == nil, r.AppliedIndex() == g.idleAt.Load():
		return // Raft compacts nothing before there is something new
	case some && over > c.LogBytesMax/2:
	case some && over > c.LogBytesMax/calmShare && age > calmAge:
	case size > 0 && age > c.LogAgeMax:
	default:
		return
	}
	if g.machine.state.MergesBehind() {
		return
	}
	if err := g.compact(first); err != nil && g.host.ctx.Err() == nil {
		g.log.Info("Raft log compaction failed and will be retried", "err", err)
	}
}

// A log that grows slowly is compacted to less: each time makes a table of the state, and
// few of those are small.
const (
	calmAge   = 20 * time.Second
	calmShare = 32
)

var errInstalling = errors.New("the Raft log cannot be compacted while a snapshot is being installed")

// compact makes the state durable and removes what is applied of the log before the entry
// first. It does not wait for a snapshot that comes in, which may take minutes.
func (g *group) compact(first uint64) error {
	gone, r := g.gone.Load(), g.raft.Load()
	if r == nil {
		return errStopping
	}
	select {
	case g.compacting <- struct{}{}:
		defer func() { <-g.compacting }()
	default:
		return errInstalling
	}
	g.logs.floor.Store(first)
	defer g.logs.floor.Store(0)
	if !g.promiseAlive() {
		return errStopping
	}
	applied := r.AppliedIndex()
	switch err := endWith(r.Snapshot(), *gone).Error(); {
	case errors.Is(err, raft.ErrNothingNewToSnapshot):
		g.idleAt.Store(applied)
	case err != nil:
		return chat.E("compact log", chat.Unavailable, "", err)
	}
	g.logs.size.looked() // where nothing was removed, too: not every second from here on
	count(g.host.deps.Metrics.Cut)
	return nil
}
