package transport

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Raft sends one heartbeat at a time, and a leader steps down after one timeout without a response, which cannot be changed while it runs.
// A heartbeat whose response is late therefore succeeds without it, as long as the peer shows signs of life. Raft then keeps its lease and
// sends the next heartbeat, so the follower also gets one in every tick. Raft uses the result for nothing but the lease.

// beatCall is a heartbeat. It records its response even if the caller has not waited for it.
type beatCall struct {
	syncCall
	g    *Group
	sent int64 // as mono.Now; written under peer.mu before the heartbeat is sent
}

func (c *beatCall) answer(k kind, payload []byte) {
	err := c.decode(k, payload)
	c.g.mu.Lock()
	if p := c.g.peerLocked(c.from); p != nil {
		p.rejects = err != nil
	}
	if err == nil {
		c.g.noteLocked(c.from, 0)
	}
	c.g.mu.Unlock()
	c.done <- err
}

func (g *Group) heartbeat(to shard.NodeID, term uint64, resp *raft.AppendEntriesResponse) error {
	p, err := g.hub.peer(to)
	if err != nil {
		return err
	}
	c := &beatCall{syncCall: syncCall{from: to, want: kindAppendResp, done: make(chan error, 1)}, g: g}
	b := beat{group: g.id, term: term, call: c}
	if g.opts.Shared != nil {
		b.shared = g.opts.Shared()
	}
	if err := p.beat(b); err != nil {
		return err
	}
	every, first := g.hub.tick.every, AnswerTimeout
	if every > 0 {
		first = g.hub.tick.next() + every/4 // early enough for the next heartbeat to make the next tick
	}
	late := time.NewTimer(first)
	defer late.Stop()
	for {
		select {
		case err := <-c.done:
			if err == nil {
				*resp = c.appended
			}
			return err
		case <-g.ctx.Done():
			return errGroupClosed
		case <-late.C:
		}
		if p.heardWithin(every/2+p.slack()) && !g.Progress(to).rejects {
			*resp = raft.AppendEntriesResponse{RPCHeader: header(to), Term: term} // without Success, so it confirms no leadership
			return nil
		}
		if every <= 0 || g.obsolete(to, term) {
			return errUnreachable
		}
		late.Reset(every / 4)
	}
}

// heardWithin reports whether the peer has recently shown that it reads what this node sends.
func (p *peer) heardWithin(d time.Duration) bool {
	l := p.current()
	return l != nil && mono.Since(l.recv.Load()) < d
}
