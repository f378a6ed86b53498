package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// unreachedPhrase identifies the error of [Agent.callBack]. Its code cannot, because it must be one on which a joining node retries.
const unreachedPhrase = "cannot reach the joining node"

// callBack checks that a joining node can be reached at the peer address that it advertises. If not, it rejects the request once, which
// tells the node's operator. It lets the next request pass, because some addresses lead to a node only when that is ready, such as that of
// a load balancer.
func (a *Agent) callBack(ctx context.Context, token meta.TokenHash, n shard.Node) error {
	if !a.knowsToken(token, n.ID) {
		return nil // a stranger must not make this node connect anywhere; the meta group decides about the token
	}
	if addr, ok := a.unreached.LoadAndDelete(n.ID); ok && addr == n.Peer {
		return nil
	}
	if m := a.Router.Map(); m != nil {
		if _, member := m.Node(n.ID); member {
			return nil // it is repeating its request, has lost its certificate, or will be rejected for its ID
		}
		if slices.ContainsFunc(m.Nodes, func(other shard.Node) bool { return other.Peer == n.Peer }) {
			return nil // [Agent.vacateFor] finds out who is there
		}
	}
	_, err := peer.AskWaiter(ctx, a.Network, n.Peer, a.Prover())
	if err == nil {
		return nil
	}
	why := err.Error()
	if errors.Is(err, peer.ErrNoWaiter) || errors.Is(err, peer.ErrOtherSecret) {
		why = "that address leads to another process"
	}
	a.unreached.Store(n.ID, n.Peer)
	a.Logger.Warn("cannot reach a node that asks to join, so it is admitted only if it asks again", "node", n.ID, "peer", n.Peer, "reason", why)
	return chat.E("join", chat.Unavailable, fmt.Sprintf("node %s %s at %s, so it has not been added yet: %s. %s",
		a.own.ID, unreachedPhrase, n.Peer, why, AddressAdvice), nil)
}

// knowsToken reports whether this node has a replica of the meta group in which the token admits the node.
func (a *Agent) knowsToken(token meta.TokenHash, node shard.NodeID) (admits bool) {
	err := a.viewMeta(func(r fsm.Reader) (err error) {
		admits, err = meta.TokenAdmits(r, token, node, a.Clock.Now().UnixMilli())
		return err
	})
	return err == nil && admits
}

// isUnreached reports whether a join was rejected by [Agent.callBack].
func isUnreached(err error) bool {
	return chat.CodeOf(err) == chat.Unavailable && strings.Contains(err.Error(), unreachedPhrase)
}

// AddressAdvice says what to do about a node that the other nodes cannot reach.
const AddressAdvice = "Set --listen-peer, or --advertise-peer behind NAT, to an address that the other nodes can connect to"
