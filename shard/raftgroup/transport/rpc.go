package transport

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// refusal is the error with which a peer has answered a request.
type refusal string

func (r refusal) Error() string { return string(r) }

// syncCall is a request whose caller waits.
type syncCall struct {
	from shard.NodeID
	want kind
	done chan error

	// The answer, to be read only after done gave nil: it may still come when the caller has given up.
	appended raft.AppendEntriesResponse
	ballot   ballot
}

func (c *syncCall) fail(err error) { c.done <- err }

func (c *syncCall) answer(k kind, payload []byte) {
	c.done <- c.decode(k, payload)
}

func (c *syncCall) decode(k kind, payload []byte) (err error) {
	switch {
	case k == kindError:
		return refusal(payload[:min(len(payload), errorBytesMax)])
	case k != c.want:
		return fmt.Errorf("the peer responded with the unexpected frame type %d: %w", k, errFrame)
	case k == kindAppendResp:
		err = decodeAppendResp(payload, header(c.from), &c.appended)
	case k == kindVoteResp, k == kindPreVoteResp:
		c.ballot, err = decodeBallot(payload)
	}
	return err
}

// ask sends a request of an election and waits for its answer.
func (g *Group) ask(p *peer, k, want kind, enc func([]byte) []byte) (ballot, error) {
	c := &syncCall{from: p.id, want: want, done: make(chan error, 1)}
	if err := p.start(k, g.id, c, true, enc); err != nil {
		return ballot{}, err
	}
	if err := g.wait(p, c, nil); err != nil {
		return ballot{}, err
	}
	return c.ballot, nil
}

// await waits a while for a connection to come up.
func (g *Group) await(p *peer) error {
	up, now := p.demand()
	if now {
		return nil
	}
	t := time.NewTimer(wantedEvery)
	defer t.Stop()
	select {
	case <-up:
		return nil
	case <-t.C:
		return errUnreachable
	case <-g.ctx.Done():
		return errGroupClosed
	}
}

// wait waits for the answer to c. It gives up early once obsolete, which may be nil, reports true.
func (g *Group) wait(p *peer, c *syncCall, obsolete func() bool) error {
	t := time.NewTicker(wantedEvery)
	defer t.Stop()
	for begin := time.Now(); ; {
		select {
		case err := <-c.done:
			return err
		case <-t.C:
			if waited := time.Since(begin); waited >= AnswerTimeout || obsolete != nil && obsolete() {
				p.forget(c)
				return fmt.Errorf("no response from node %s within %v", p.id, waited.Round(time.Second))
			}
		case <-g.ctx.Done():
			p.forget(c)
			return errGroupClosed
		}
	}
}

// AppendEntries implements raft.Transport. Heartbeats fail at once when there
// is no connection. Entries wait for the peer, for as long as it is
// wanted, and are sent anew when the connection broke or the peer's replica does
// not run yet: Raft would answer each failure with a longer pause, of up to 10 s,
// that goes on when the peer is back.
func (g *Group) AppendEntries(id raft.ServerID, _ raft.ServerAddress, m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	to := shard.NodeID(id)
	if isHeartbeat(m) {
		return g.heartbeat(to, m.Term, resp)
	}
	p, err := g.hub.peer(to)
	if err != nil {
		return err
	}
	if g.deposed(m.Term) {
		return raft.ErrLeadershipLost
	}
	trim(m)
	resend := backoff.Policy{Min: 10 * time.Millisecond, Max: 160 * time.Millisecond}
	for failures := 1; ; failures++ {
		err := g.exchange(p, m, resp)
		if err == nil {
			return g.acknowledged(to, m, resp)
		}
		if g.obsolete(to, m.Term) || !mono.Sleep(g.ctx, resend.Delay(failures)) {
			return err
		}
	}
}

// obsolete reports whether the replica has stopped replicating to a peer in a term.
func (g *Group) obsolete(to shard.NodeID, term uint64) bool {
	return g.opts.Leading != nil && g.opts.Leading(term) == 0 || !g.opts.Wanted(to)
}

// deposed reports whether the replica has seen a later term than that of a request which Raft has just built. The request may then have
// entries and a commit index of the next leader, because Raft's replication keeps reading the log for a while after it has stepped down.
func (g *Group) deposed(term uint64) bool { return g.opts.CurrentTerm() > term }

// exchange sends entries once, when the peer can be reached, and takes the
// answer. What the log has gained meanwhile goes with them.
func (g *Group) exchange(p *peer, m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := g.await(p); err != nil {
		return err
	}
	g.widen(m)
	if err := g.sendPrelude(p, unheeded{}); err != nil {
		return err
	}
	c := &syncCall{from: p.id, want: kindAppendResp, done: make(chan error, 1)}
	if err := g.sendEntries(p, m, c); err != nil {
		return err
	}
	if err := g.wait(p, c, func() bool { return g.obsolete(p.id, m.Term) }); err != nil {
		return err
	}
	*resp = c.appended
	return nil
}

// widen adds the entries that follow those of a request, as far as a frame
// allows. Raft makes requests of few entries, with those that it had when it
// began, and sends one such request in each CommitTimeout to a follower that it
// takes for one that keeps up. Raft takes what it finds in the request after the
// call as what was sent. A log is only added to while its replica leads: that it
// still leads in the term of the request after the entries were read shows that
// they follow those before.
func (g *Group) widen(m *raft.AppendEntriesRequest) {
	n := len(m.Entries)
	if g.opts.Leading == nil || g.opts.Entry == nil || n == 0 {
		return
	}
	size := 0
	for _, e := range m.Entries {
		size += entryBytes(e)
	}
	last := g.opts.Leading(m.Term)
	for i := lastIndex(m) + 1; i <= last && len(m.Entries) < AppendEntriesMax; i++ {
		e := new(raft.Log)
		if g.opts.Entry(i, e) != nil || e.Index != i {
			break
		}
		if size += entryBytes(e); size > AppendBytesMax {
			break
		}
		m.Entries = append(m.Entries, e)
	}
	if len(m.Entries) > n && g.opts.Leading(m.Term) == 0 {
		clear(m.Entries[n:])
		m.Entries = m.Entries[:n]
	}
}

// acknowledged holds a success back until the local log is durable, too.
func (g *Group) acknowledged(from shard.NodeID, m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	last := lastIndex(m)
	if !resp.Success || last == 0 {
		g.mu.Lock()
		g.noteLocked(from, matched(m, resp))
		g.mu.Unlock()
		return nil
	}
	c := &syncCall{done: make(chan error, 1)}
	g.hold(hold{index: last, from: from, waiter: c})
	select {
	case err := <-c.done:
		return err
	case <-g.ctx.Done():
		return errGroupClosed
	}
}

// matched is the last entry that an answer shows the follower to have.
func matched(m *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) uint64 {
	if !resp.Success {
		return 0
	}
	return max(m.PrevLogEntry, lastIndex(m))
}

func isHeartbeat(m *raft.AppendEntriesRequest) bool {
	return m.PrevLogEntry == 0 && m.PrevLogTerm == 0 && len(m.Entries) == 0 && m.LeaderCommitIndex == 0
}

// trim keeps a request within the bounds of a frame. Raft takes what it finds in
// the request after the call as what was sent, and sends the rest next.
func trim(m *raft.AppendEntriesRequest) {
	size := 0
	for i, e := range m.Entries {
		size += entryBytes(e)
		if i > 0 && size > AppendBytesMax {
			clear(m.Entries[i:])
			m.Entries = m.Entries[:i]
			return
		}
	}
}

// TimeoutNow implements raft.Transport.
func (g *Group) TimeoutNow(id raft.ServerID, _ raft.ServerAddress, _ *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	resp.RPCHeader = header(shard.NodeID(id))
	p, err := g.hub.peer(shard.NodeID(id))
	if err == nil {
		err = g.await(p)
	}
	if err == nil {
		_, err = g.ask(p, kindTimeoutNow, kindTimeoutNowResp, nil)
	}
	return err
}

// verifyCall asks one peer whether it has seen a later term.
type verifyCall struct {
	fn func(ok bool)
}

func (c *verifyCall) fail(error) { c.fn(false) }

func (c *verifyCall) answer(k kind, payload []byte) {
	v, err := decodeBallot(payload)
	c.fn(k == kindVerifyResp && err == nil && v.flag)
}

// Verify asks a peer, at once, whether it has seen no term above term. fn is
// called once, from a read loop, and must not block; it may be called before
// Verify returns.
func (g *Group) Verify(to shard.NodeID, term uint64, fn func(ok bool)) {
	p, err := g.hub.peer(to)
	if err == nil {
		err = p.start(kindVerify, g.id, &verifyCall{fn: fn}, true, func(b []byte) []byte {
			return binary.BigEndian.AppendUint64(b, term)
		})
	}
	if err != nil {
		fn(false)
	}
}
