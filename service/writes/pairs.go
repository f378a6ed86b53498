package writes

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	// pairTrust is how long a node may miss a block that another node has handled.
	pairTrust = 5 * time.Second
	// crowdTrust is how long it may miss that a group conversation has shrunk to two members. That is rare, whereas every message to a
	// quiet conversation would pay for a shorter time.
	crowdTrust = time.Minute
)

// Pairs enforces blocks in group conversations of two, which applications use like direct conversations. The block is stored in the users'
// direct conversation, which may be in another Raft group, so the state machine cannot do that. A message is allowed if the block cannot be
// read, as for [blockingNewcomer]. Pairs is safe for concurrent use, and a nil *Pairs allows everything.
type Pairs struct {
	backend Backend

	crowds peerCache // the conversations that are not group conversations of two
	pairs  peerCache // the group conversations of two in which neither member has blocked the other
}

// NewPairs returns a Pairs.
func NewPairs(b Backend) *Pairs { return &Pairs{backend: b} }

// needsRead reports whether [Pairs.blocked] has no cached answer for a conversation.
func (p *Pairs) needsRead(id chat.ConvID) bool {
	if p == nil || rows.IsDirect(id) {
		return false
	}
	return !p.crowds.trusted(id) && !p.pairs.trusted(id)
}

// forget is called after this node has changed the members of a conversation, or the block that a direct conversation holds.
func (p *Pairs) forget(id chat.ConvID) {
	switch {
	case p == nil:
	case rows.IsDirect(id): // nothing records which groups its users share
		p.pairs.clear()
	default:
		p.crowds.trust(id, 0)
		p.pairs.trust(id, 0)
	}
}

// blocked reports whether a conversation is a group of two whose other member has blocked the sender.
func (p *Pairs) blocked(ctx context.Context, id chat.ConvID, sender chat.UserID) bool {
	if !p.needsRead(id) {
		return false
	}
	ctx = context.WithoutCancel(ctx) // otherwise the sender could cause the failure that suspends the check
	brief, cancel := context.WithTimeout(ctx, p.backend.RoundTrip().Timeout(accountsWait))
	defer cancel()
	blocked, err := p.read(brief, id, sender, wire.Stale)
	if err != nil {
		p.pairs.trust(id, pairTrust) // an outage must not delay every message
	}
	if !blocked {
		return false
	}
	// A rejection is permanent, so it must not come from a replica that has missed a new member or the end of the block.
	ctx, cancel = context.WithTimeout(ctx, p.backend.RoundTrip().Timeout(accountWait))
	defer cancel()
	blocked, err = p.read(ctx, id, sender, wire.Leader)
	return blocked || err != nil
}

// read is [Pairs.blocked] without the cache, which it fills.
func (p *Pairs) read(ctx context.Context, id chat.ConvID, sender chat.UserID, level wire.Level) (blocked bool, err error) {
	peer, err := p.peerOf(ctx, id, sender, level)
	if err != nil || peer == "" {
		return false, err
	}
	direct := chat.DirectID(sender, peer)
	answers, err := router.Ask(ctx, p.backend, reads.SharingInQuery{Level: level, In: []reads.Shared{
		{User: sender, Conv: direct, Users: []chat.UserID{peer}},
		{User: peer, Conv: direct, Users: []chat.UserID{sender}},
	}})
	if err != nil {
		return false, err
	}
	blocks := func(a reads.Sharing) bool { return a.Members > 0 && !a.Is[0] } // a user who blocks is reported as a non-member
	if !slices.ContainsFunc(answers, blocks) {
		p.pairs.trust(id, pairTrust)
	}
	return blocks(answers[0]), nil
}

// peerOf returns the other member of the sender's group conversation of two, or "" for any other conversation.
func (p *Pairs) peerOf(ctx context.Context, id chat.ConvID, sender chat.UserID, level wire.Level) (chat.UserID, error) {
	// The count is much cheaper to read than the members of a large conversation.
	size, err := router.Ask(ctx, p.backend, reads.SharingInQuery{Level: level, In: []reads.Shared{{User: sender, Conv: id}}})
	switch {
	case err != nil || size[0].Members == 0: // the state machine rejects a non-member
		return "", err
	case size[0].Members < chat.DirectMembers: // a second member may join at any time
		p.pairs.trust(id, pairTrust)
		return "", nil
	case size[0].Members > chat.DirectMembers:
		p.crowds.trust(id, crowdTrust)
		return "", nil
	}
	info, err := router.Ask(ctx, p.backend, reads.InfoQuery{Conv: id, User: sender, Freshness: reads.Freshness{Level: level}})
	if err != nil {
		return "", err
	}
	if info.Kind != chat.Group || len(info.Members) != chat.DirectMembers {
		p.crowds.trust(id, crowdTrust)
		return "", nil
	}
	if info.Members[0].User == sender {
		return info.Members[1].User, nil
	}
	return info.Members[0].User, nil
}

// mayBeBlockedInGroup excludes what a block in a direct conversation allows too: the application role, and the removal of a reaction.
func (m *Outgoing) mayBeBlockedInGroup() bool {
	takesBack := m.reaction && removesReaction(m.cmd.Text, m.action)
	return !m.rejected && !takesBack && !m.who.IsApp()
}

// pairIsFar reports whether m would wait for a distant node in [Sender.checkPair].
func (s *Sender) pairIsFar(m *Outgoing) bool {
	return s.pairs != nil && s.backend.RoundTrip().Far() && s.pairs.needsRead(m.cmd.Conv)
}

// checkPair rejects a message, an edit or a reaction whose only recipient has blocked the sender. The rejection goes through the log, so
// that the retry of a message from before the block still gets its acknowledgment.
func (s *Sender) checkPair(ctx context.Context, m *Outgoing) error {
	if !s.pairs.blocked(ctx, m.cmd.Conv, m.cmd.Sender) {
		return nil
	}
	done := m.done
	m.rejected, m.link = true, ""
	m.done = func(r fsm.Result, err error) { done(blamePair(r), err) }
	return nil
}

// blocksReaction is [Sender.checkPair] for a reaction that [Changes] executes.
func (c Changes) blocksReaction(req *wire.ReactRequest, caller chat.UserID) bool {
	if removesReaction(req.Text, req.Action) || actsAsApp(c.Backend) {
		return false
	}
	return c.Pairs.blocked(context.Background(), req.Conv, caller)
}

func removesReaction(text, action string) bool { return text == "" || action == wire.ReactRemove }

// blamePair gives the result of a [conv.Reject] the block as its reason.
func blamePair(r fsm.Result) fsm.Result {
	if reason, _ := r.Reason(); reason == chat.ReasonRejectedByApp {
		return conv.Blocked()
	}
	return r
}
