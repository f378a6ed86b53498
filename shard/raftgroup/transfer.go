package raftgroup

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
)

// TransferLeadership moves the leadership to a voter, or to the one that is
// furthest when to is "". Proposals that come meanwhile wait in the queue.
func (h *Host) TransferLeadership(ctx context.Context, g shard.GroupID, to shard.NodeID) error {
	gr := h.group(g)
	if gr == nil {
		return errNoGroup
	}
	var last error
	var declined []shard.NodeID
	for try := 0; try < transferTries+len(declined); try++ {
		if failures := try - len(declined); failures > 0 && !mono.Sleep(ctx, transferPause<<failures) {
			return chat.E("transfer leadership", chat.Timeout, "", errors.Join(context.Cause(ctx), last))
		}
		gone, r, trans := gr.gone.Load(), gr.raft.Load(), gr.trans.Load()
		if r == nil || trans == nil || r.State() != raft.Leader {
			return chat.E("transfer leadership", chat.NotLeader, "this node is not the leader of the Raft group", last)
		}
		target := to
		switch {
		case to == h.deps.NodeID:
			return nil // it leads
		case to == "":
			if target = gr.successor(r, declined); target == "" {
				return chat.E("transfer leadership", chat.Unavailable, "no other voter of the Raft group is reachable and willing to lead", last)
			}
		case !slices.Contains(voters(r), to):
			// Raft would have it stand for election all the same, and depose this one.
			return chat.E("transfer leadership", chat.NotMember, "the target node is not a voter in the Raft group", nil)
		case !gr.keepsUp(r, target):
			last = errNoContact
			continue
		}
		gr.proposer.pause(drainLimit)
		if last = gr.transfer(ctx, r, trans, *gone, target); last == nil {
			gr.awaitLost(ctx)
		}
		gr.proposer.resume()
		if transport.Declined(last) {
			declined = append(declined, target)
		}
		if last == nil || ctx.Err() != nil || slices.Contains(declined, to) {
			break
		}
	}
	if last != nil {
		return chat.E("transfer leadership", chat.Unavailable, "", last)
	}
	return nil
}

// transfer makes one attempt to move the leadership. The proposer is paused.
func (g *group) transfer(ctx context.Context, r *raft.Raft, trans *transport.Group, gone chan struct{}, to shard.NodeID) error {
	g.paceElection() // Raft rejects writes for up to two election timeouts, which must not be those of the election just won
	id, addr := raft.ServerID(to), raft.ServerAddress(to)
	err := waitFuture(ctx, endWith(r.LeadershipTransferToServer(id, addr), gone))
	if err == nil {
		return nil
	}
	if p := trans.Progress(to); p.Durable < r.LastIndex() {
		g.failedTransfers.note(to, failedTransfer{term: r.CurrentTerm(), durable: p.Durable})
	}
	if ctx.Err() != nil || transport.Declined(err) || errors.Is(err, raft.ErrNotLeader) {
		return err
	}
	if r.State() == raft.Leader && g.host.unfit.Load() { // this node's own disk or network delays the target's acknowledgments
		direct := futureFunc(func() error { return trans.TimeoutNow(id, addr, nil, new(raft.TimeoutNowResponse)) })
		if err := waitFuture(ctx, direct); err != nil {
			return err
		}
		g.awaitLost(ctx)
	}
	if r.State() == raft.Follower {
		return nil // Raft reports the end of the leadership only after it has stored the new term
	}
	return err
}

// futureFunc is a [raft.Future] that runs a function.
type futureFunc func() error

func (f futureFunc) Error() error { return f() }

// awaitLost waits until the loss of the leadership was noticed, so that what
// waits in the queue is sent on and not to a Raft that refuses it.
func (g *group) awaitLost(ctx context.Context) {
	for end := time.Now().Add(g.host.cfg.Heartbeat); g.lead.Load() != nil && ctx.Err() == nil && time.Now().Before(end); {
		mono.Sleep(ctx, time.Millisecond)
	}
}

// successor is the voter that is furthest and in contact, of those that have not declined. It is slow or draining only if there is no other,
// and this node cannot stay the leader. Two draining nodes would otherwise pass the leadership back and forth.
func (g *group) successor(r *raft.Raft, declined []shard.NodeID) shard.NodeID {
	avoided := g.host.deps.Avoided
	best := g.furthest(r, func(id shard.NodeID) bool { return slices.Contains(declined, id) || avoided != nil && avoided(id) })
	if best == "" && g.host.avoidsLeading() {
		return g.furthest(r, func(id shard.NodeID) bool { return slices.Contains(declined, id) })
	}
	return best
}

func (g *group) furthest(r *raft.Raft, excluded func(shard.NodeID) bool) (best shard.NodeID) {
	trans := g.trans.Load()
	if trans == nil {
		return ""
	}
	var most uint64
	for _, id := range voters(r) {
		if id == g.host.deps.NodeID || excluded(id) {
			continue
		}
		if p := trans.Progress(id); g.keepsUp(r, id) && (best == "" || p.Match > most) {
			best, most = id, p.Match
		}
	}
	return best
}

// failedTransfer is a transfer that ended before its target had all entries.
type failedTransfer struct {
	term    uint64
	durable uint64 // what the target had acknowledged
}

// failedTransfers are the last ones of each target.
type failedTransfers struct {
	mu sync.Mutex
	to map[shard.NodeID]failedTransfer
}

func (v *failedTransfers) note(to shard.NodeID, t failedTransfer) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.to == nil {
		v.to = make(map[shard.NodeID]failedTransfer)
	}
	for id, old := range v.to { // nobody comes back to those of earlier terms
		if old.term < t.term {
			delete(v.to, id)
		}
	}
	v.to[to] = t
}

// waits reports whether one that was tried in this term may still wait for its
// target, which has acknowledged nothing since.
func (v *failedTransfers) waits(to shard.NodeID, term, durable uint64) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	t, ok := v.to[to]
	return ok && t.term == term && durable <= t.durable
}

var errNoContact = errors.New("the node chosen as the next leader is unreachable or too far behind in the Raft log")

// keepsUp reports whether a transfer to a voter can end. Raft v1.7.3 hands each
// transfer to the goroutine that replicates to its target. While that waits for a
// target that is gone or whose disk hangs, a second one cannot be handed over, and
// Raft refuses all entries until it can: the group would stand still.
func (g *group) keepsUp(r *raft.Raft, id shard.NodeID) bool {
	trans := g.trans.Load()
	if trans == nil {
		return false
	}
	p := trans.Progress(id)
	return time.Since(p.Contact) < 2*g.host.cfg.Heartbeat && !g.failedTransfers.waits(id, r.CurrentTerm(), p.Durable)
}
