package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// callBack checks that a joining node can be reached at the peer address that it advertises, so that a node with a wrong address never
// becomes a member. The error is temporary, because a DNS record or a firewall rule may still be on its way.
func (a *Agent) callBack(ctx context.Context, n shard.Node) error {
	if m := a.Router.Map(); m != nil {
		if _, member := m.Node(n.ID); member {
			return nil // it is repeating its request, has lost its certificate, or will be rejected for its ID
		}
		if slices.ContainsFunc(m.Nodes, func(other shard.Node) bool { return other.Peer == n.Peer }) {
			return nil // [Agent.vacateFor] finds out who is there
		}
	}
	var err error
	if fsm.Level(n.Level) >= fsm.Level9 {
		_, err = peer.AskWaiter(ctx, a.Network, n.Peer, a.Prover())
	} else { // in earlier releases, chatnode join listens but does not answer
		err = peer.Listens(ctx, a.Network, n.Peer)
	}
	if err == nil {
		return nil
	}
	why := err.Error()
	if errors.Is(err, peer.ErrNoWaiter) || errors.Is(err, peer.ErrOtherSecret) {
		why = "that address leads to another process"
	}
	a.Logger.Warn("cannot reach a node that asks to join, so it is not admitted yet", "node", n.ID, "peer", n.Peer, "reason", why)
	return chat.E("join", chat.Unavailable, fmt.Sprintf("node %s cannot reach the joining node at %s, so it has not been added: %s. %s",
		a.own.ID, n.Peer, why, AddressAdvice), nil)
}

// AddressAdvice says what to do about a node that the other nodes cannot reach.
const AddressAdvice = "Set --listen-peer, or --advertise-peer behind NAT, to an address that the other nodes can connect to"
