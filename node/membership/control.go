package membership

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
)

// Control handles control requests from other nodes and front-ends.
type Control struct{ a *Agent }

var _ peer.Control = Control{}

// Control returns the handler for this node's control requests.
func (a *Agent) Control() Control { return Control{a} }

// Join implements [peer.Control]. The meta group checks that the token is valid and that the node ID is available.
func (c Control) Join(ctx context.Context, j peer.Join) (*shard.Map, error) {
	if j.Token == "" {
		return nil, chat.E("join", chat.BadToken, "a join token is required to join the cluster", nil)
	}
	return c.a.admit(ctx, meta.HashToken(j.Token), j.Node, j.Secret, "")
}

// admit adds a node that presented a join token to the cluster, and returns the new placement map. The argument
// `secret` is the fingerprint of the node's token settings, from [Deps.Secret].
func (a *Agent) admit(ctx context.Context, token meta.TokenHash, n shard.Node, secret, remote string) (*shard.Map, error) {
	if fsm.Level(n.Level) < fsm.LevelServed {
		return nil, peer.ErrTooOld
	}
	if secret != "" && secret != a.Secret() {
		return nil, chat.E("join", chat.Forbidden, "the joining node has a different auth.secret or auth.audience, "+
			"so it would reject the cluster's tokens: use the same values as the other nodes (--auth-secret-file, --auth-audience)", nil)
	}
	if err := a.callBack(ctx, token, n); err != nil {
		return nil, err
	}
	join := func() error {
		var cmd fsm.Command = meta.JoinNode{Token: token, Node: n}
		if a.Router.Level() >= fsm.LevelOf(fsm.TagAudit) {
			cmd = meta.Audited(meta.Record{
				ID: rand.Text(), Actor: "token " + token.ID(), Remote: remote, Node: a.own.ID, Action: "join", Target: "node=" + string(n.ID) + " peer=" + n.Peer,
			}, cmd)
		}
		return a.propose(ctx, "join", cmd)
	}
	err := join()
	if chat.CodeOf(err) == chat.Conflict && a.vacateFor(ctx, n) {
		err = join()
	}
	if err != nil {
		return nil, err
	}
	a.Logger.Info("node joined", "node", n.ID, "peer", n.Peer, "client", n.Client, "token_id", token.ID())
	return a.newestMap(ctx)
}

// Attach implements [peer.Control]. It stores nothing, because front-ends are not part of the placement map.
func (c Control) Attach(_ context.Context, n shard.Node) (*shard.Map, error) {
	m := c.a.Map()
	switch {
	case m == nil:
		return nil, errNoMap
	case fsm.Level(n.Level) < fsm.LevelServed:
		return nil, peer.ErrTooOld
	case n.Level < m.Level:
		return nil, chat.E("attach", chat.UnsupportedVer, fmt.Sprintf("the cluster uses feature level %d, but the front-end supports only level %d: "+
			"upgrade the front-end",
			m.Level, n.Level), nil)
	}
	if _, member := m.Node(n.ID); member {
		return nil, chat.E("attach", chat.Conflict, fmt.Sprintf("%s is already the ID of a store node: give the front-end a unique --node-id", n.ID), nil)
	}
	return m, nil
}

// newestMap reads the latest committed placement map from the meta group.
func (a *Agent) newestMap(ctx context.Context) (*shard.Map, error) {
	return router.Ask(ctx, a.Router, meta.MapQuery{})
}

// Map implements [peer.Control].
func (c Control) Map(context.Context) (*shard.Map, error) {
	if m := c.a.Router.Map(); m != nil {
		return m, nil
	}
	return nil, errNoMap
}

var errNoMap = chat.E("map", chat.Unavailable, "this node has not loaded the cluster metadata yet: try again shortly", nil)

// Status implements [peer.Control].
func (c Control) Status(context.Context) (shard.NodeStatus, error) {
	s := c.a.Status()
	s.Node, s.Epoch, s.Groups = c.a.own.ID, c.a.Epoch(), []shard.GroupStatus{}
	s.Trust, s.Diverged = c.a.holder.Followed(), c.a.Host.Diverged()
	s.CopiesMax = raftgroup.ReceivesAtOnce(c.a.Router.Level())
	s.Rejections = append(c.a.Admission.Gate.Rejections(), c.a.Admission.Gate.OutdatedPeers()...)
	damaged := c.a.State.Damaged()
	for _, g := range c.a.Host.Groups() {
		if st, ok := c.a.Host.Status(g); ok {
			one := groupStatus(g, st, c.a.groupBytes(g))
			one.Damaged = damaged[g].File
			if c.a.Files != nil {
				c.a.Files(&one)
			}
			s.Groups = append(s.Groups, one)
		}
	}
	return s, nil
}

// groupStatus converts a replica's Raft status to the form that is reported to other nodes. Raft exposes a membership
// configuration before it is committed, and an uncommitted configuration can still be lost. The placement map must not
// follow such a configuration, because a node that is dropped from the map wipes its replica. The field Leads is
// therefore true only for a leader with a committed configuration.
func groupStatus(g shard.GroupID, st raftgroup.GroupStatus, bytes int64) shard.GroupStatus {
	one := shard.GroupStatus{
		Group: g, Leader: st.Leader, Leads: st.Ready && st.PeersCommitted, Changing: st.Ready && !st.PeersCommitted, Term: st.Term, State: st.State,
		First: st.First, Last: st.Last, Commit: st.Commit, Due: st.Due, Applied: st.Applied, Level: st.Level, Bytes: bytes,
		Copy: shard.CopyStatus{Bytes: st.Copy.Bytes, Done: st.Copy.Done, BytesPerSec: st.Copy.BytesPerSec},
	}
	for _, p := range st.Peers {
		if p.Voter {
			one.Voters = append(one.Voters, p.ID)
		} else {
			one.Nonvoters = append(one.Nonvoters, p.ID)
		}
	}
	return one
}

// groupBytes returns the approximate size of a Raft group's state.
func (a *Agent) groupBytes(g shard.GroupID) int64 {
	st, err := a.State.Group(g)
	if err != nil {
		return 0
	}
	return st.Bytes()
}

// Change implements [peer.Control].
func (c Control) Change(ctx context.Context, ch shard.Change) error {
	switch ch.Op {
	case shard.AddNonvoter:
		return c.a.Host.AddNonvoter(ctx, ch.Group, ch.Node)
	case shard.Promote:
		return c.a.Host.Promote(ctx, ch.Group, ch.Node)
	case shard.Remove:
		return c.a.Host.RemoveServer(ctx, ch.Group, ch.Node)
	case shard.Transfer:
		return c.a.Host.TransferLeadership(ctx, ch.Group, ch.Node)
	}
	return chat.E("change", chat.UnknownType, "this node's version does not support the requested cluster change: upgrade the node", nil)
}
