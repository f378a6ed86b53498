package transport

import (
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
)

// Poll is the state of a candidate's latest round of pre-votes or votes. It does not count the candidate itself.
type Poll struct {
	Granted, Refused int
	Open             int           // requests that were sent and may still get a response
	Slack            time.Duration // see [Hub.Slack]; for the voters that have responded
	Returned         bool          // a voter that could not be asked is connected now
}

// poll is one round. It is guarded by Group.mu.
type poll struct {
	Poll
	request   any // Raft passes the same pointer for every voter of a round
	open      []shard.NodeID
	unreached []*peer
}

// Poll returns the state of the latest round.
func (g *Group) Poll() Poll {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.poll == nil {
		return Poll{}
	}
	state := g.poll.Poll
	state.Open = len(g.poll.open)
	state.Returned = slices.ContainsFunc(g.poll.unreached, (*peer).connected)
	return state
}

// precedes reports whether the replica's own candidacy goes before a voter's request for a pre-vote. Both would otherwise start the same
// term and split the vote. If two equal requests cross, the lower node ID goes first.
func (g *Group) precedes(from shard.NodeID, v ballot) bool {
	if g.opts.Campaigning != nil && g.opts.Campaigning() {
		return true
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.poll == nil || g.hub.cfg.NodeID > from || !slices.Contains(g.poll.open, from) {
		return false
	}
	own, ok := g.poll.request.(*raft.RequestPreVoteRequest)
	return ok && v == ballot{term: own.Term, index: own.LastLogIndex, logTerm: own.LastLogTerm}
}

// tally changes the state of a round, and reports that to the replica.
func (g *Group) tally(change func()) {
	g.mu.Lock()
	change()
	g.mu.Unlock()
	if g.opts.Polled != nil {
		g.opts.Polled()
	}
}

// round returns the round to which a request belongs, and makes it the latest.
func (g *Group) round(request any) *poll {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.poll == nil || g.poll.request != request {
		g.poll = &poll{request: request}
	}
	return g.poll
}

// canvass asks one voter in a round.
func (g *Group) canvass(round *poll, to shard.NodeID, k, want kind, request ballot) (ballot, error) {
	p, err := g.hub.peer(to)
	if err != nil {
		return ballot{}, err
	}
	if err := g.await(p); err != nil {
		g.tally(func() { round.unreached = append(round.unreached, p) })
		return ballot{}, err
	}
	g.tally(func() { round.open = append(round.open, to) })
	p.probe(p.current(), 0) // a new leader needs to know the delay for its first heartbeats
	v, err := g.ask(p, k, want, request.encode)
	_, rejected := errors.AsType[refusal](err)
	g.tally(func() {
		round.open = slices.DeleteFunc(round.open, func(id shard.NodeID) bool { return id == to })
		switch {
		case rejected:
		case err != nil:
			round.unreached = append(round.unreached, p)
		case v.flag:
			round.Granted++
		default:
			round.Refused++
		}
		if err == nil {
			round.Slack = max(round.Slack, p.slack())
		}
	})
	return v, err
}

// RequestVote implements raft.Transport.
func (g *Group) RequestVote(id raft.ServerID, _ raft.ServerAddress, m *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	v, err := g.canvass(g.round(m), shard.NodeID(id), kindVote, kindVoteResp, ballot{m.Term, m.LastLogIndex, m.LastLogTerm, m.LeadershipTransfer})
	*resp = raft.RequestVoteResponse{RPCHeader: header(shard.NodeID(id)), Term: v.term, Granted: v.flag}
	return err
}

// RequestPreVote implements raft.WithPreVote.
func (g *Group) RequestPreVote(id raft.ServerID, _ raft.ServerAddress, m *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	round := g.round(m)
	if g.opts.Abstains != nil && g.opts.Abstains() {
		return errRetired
	}
	v, err := g.canvass(round, shard.NodeID(id), kindPreVote, kindPreVoteResp, ballot{m.Term, m.LastLogIndex, m.LastLogTerm, false})
	*resp = raft.RequestPreVoteResponse{RPCHeader: header(shard.NodeID(id)), Term: v.term, Granted: v.flag}
	return err
}
