package raftgroup

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
)

const (
	transfersMax = 32 // concurrent leadership transfers
	abstainFor   = 5  // in election timeouts; other voters detect an unresponsive leader within three
)

// Retire prepares the host for shutdown. Its replicas continue to vote and replicate, but decline leadership transfers,
// and stand for election only after the other voters have had a chance to.
func (h *Host) Retire() { h.retired.Store(true) }

// SetUnfit is like [Host.Retire], but can be reversed.
func (h *Host) SetUnfit(unfit bool) { h.unfit.Store(unfit) }

func (h *Host) avoidsLeading() bool { return h.retired.Load() || h.unfit.Load() }

// abstains reports whether a replica on a node that avoids leading (see [Host.Retire]) is still waiting for another
// replica to be elected. The wait is limited, because this replica may be the only one with a complete log.
func (g *group) abstains() bool {
	r := g.raft.Load()
	return g.host.avoidsLeading() && r != nil && time.Since(r.LastContact()) < abstainFor*g.host.cfg.Heartbeat
}

// HandOver concurrently transfers the leadership of all groups that this node leads, while the node still serves
// requests. Clients then wait for one network round trip instead of a full election. HandOver uses at most a third of
// the time left in ctx, to leave time for the rest of the shutdown.
func (h *Host) HandOver(ctx context.Context) {
	begin := time.Now()
	if end, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, end.Sub(begin)/3)
		defer cancel()
	}
	var wg sync.WaitGroup
	var handed atomic.Int64
	turns := make(chan struct{}, transfersMax)
	for g := range h.running {
		if r := g.raft.Load(); r == nil || r.State() != raft.Leader || len(voters(r)) < 2 || ctx.Err() != nil {
			continue
		}
		turns <- struct{}{}
		wg.Go(func() {
			defer func() { <-turns }()
			switch err := h.TransferLeadership(ctx, g.id, ""); {
			case err == nil:
				handed.Add(1)
			case chat.CodeOf(err) != chat.NotLeader:
				g.log.Warn("failed to transfer Raft leadership", "err", err)
			}
		})
	}
	wg.Wait()
	if n := handed.Load(); n > 0 {
		h.log.Info("transferred the leadership of Raft groups to other nodes", "groups", n, "took_ms", time.Since(begin).Milliseconds())
	}
}

// Abandon asks another voter of every group that this node leads to start an election. It is used when the node is
// slow. A regular Raft leadership transfer would stall, because it waits for the target node to acknowledge the
// log entries, and those acknowledgements wait for this node's disk and network.
//
// With finishSnapshots, a group keeps its leader while it sends a snapshot. A snapshot that fills the sender's link would otherwise slow
// down one leader after another, and start over each time.
func (h *Host) Abandon(finishSnapshots bool) {
	var wg sync.WaitGroup
	for g := range h.running {
		if !finishSnapshots || !g.sendsSnapshot() {
			wg.Go(g.abandon)
		}
	}
	wg.Wait()
}

func (g *group) sendsSnapshot() bool {
	r, trans := g.raft.Load(), g.trans.Load()
	return r != nil && trans != nil && slices.ContainsFunc(members(r), func(s raft.Server) bool { return trans.Progress(shard.NodeID(s.ID)).Installing != 0 })
}

func (g *group) abandon() {
	r, trans := g.raft.Load(), g.trans.Load()
	if r == nil || trans == nil || r.State() != raft.Leader {
		return
	}
	var declined []shard.NodeID
	for to := g.successor(r, nil); to != ""; to = g.successor(r, declined) {
		err := trans.TimeoutNow(raft.ServerID(to), raft.ServerAddress(to), nil, new(raft.TimeoutNowResponse))
		if err != nil && g.host.ctx.Err() == nil {
			g.log.Warn("failed to transfer Raft leadership to the chosen node", "to", string(to), "err", err)
		}
		if !transport.Declined(err) {
			return
		}
		declined = append(declined, to)
	}
}
