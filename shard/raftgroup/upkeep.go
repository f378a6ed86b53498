package raftgroup

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/shard"
)

const (
	upkeepEvery  = 500 * time.Millisecond
	lookEvery    = 2  // rounds of upkeep between looks at who leads, and between audits
	compactEvery = 2  // rounds of upkeep between looks at the logs' sizes
	dueEvery     = 10 // rounds of upkeep that a replica gets to receive a committed entry
)

// upkeep looks after all groups: commands and readers that have waited too long,
// writes that do not come back, and logs that have grown.
func (h *Host) upkeep() {
	tick := time.NewTicker(upkeepEvery)
	defer tick.Stop()
	var compacting atomic.Bool
	writes := stall.Meter{Every: upkeepEvery}
	writes.Observe(0) // to notice a pause before the first round
	for n := 0; ; n++ {
		select {
		case <-h.ctx.Done():
			return
		case <-tick.C:
		}
		slow := h.LogStats().SyncRunning
		groups := len(h.Groups())
		readTimeout := 2*h.cfg.Heartbeat + h.hub.Slack()
		for g := range h.running {
			g.proposer.expire(upkeepEvery)
			g.proposer.tick(groups)
			g.readers.expire(readTimeout, false)
			if n%dueEvery == 0 {
				g.due.Store(g.dueNext)
				g.dueNext = g.machine.applied.Load()
			}
			if n%lookEvery == lookEvery-1 {
				g.lookAgain()
				g.audit()
			}
			if n%compactEvery == compactEvery-1 {
				g.warm()
			}
		}
		if n%compactEvery == compactEvery-1 && compacting.CompareAndSwap(false, true) {
			h.wg.Go(func() { // not here: it waits for disks, which this goroutine watches
				defer compacting.Store(false)
				if err := h.deps.State.MakeRoom(); err != nil {
					h.log.Info("failed to free the disk space of snapshots; will retry", "err", err)
				}
				for g := range h.running {
					if h.ctx.Err() == nil {
						g.maybeCompact()
					}
				}
			})
		}
		slow = writes.Observe(slow)
		if min(slow, h.deps.Reserve.SinceWait()) > h.cfg.StuckWrite { // a full disk is no hanging one
			h.fatal.fail(fmt.Errorf("a write to the Raft log has been blocked for %v: check the disk", slow.Round(time.Millisecond)))
		}
	}
}

// lookAgain makes the tenure compare what Raft says with what it noticed, in case a
// notification was lost.
func (g *group) lookAgain() { g.look.Notify() }

// warm keeps connections to all members, so that an election needs no dial.
func (g *group) warm() {
	r := g.raft.Load()
	if r == nil {
		return
	}
	for _, s := range members(r) {
		if s.ID != g.host.id {
			g.host.hub.Want(shard.NodeID(s.ID))
		}
	}
}
