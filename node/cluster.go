package node

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// memberDeps returns this node's dependencies for package membership.
func (n *Node) memberDeps() membership.Deps {
	return membership.Deps{
		Clock: n.clock,
		Dir:   n.dir, Peers: slices.Concat(n.how.JoinPeers, n.how.Peers), Dial: n.certs.Dialer(peer.ALPN), TLS: n.certs.PeerTLS() != nil,
		Secret: n.secrets.KeyID, Wakeup: n.agentWake, Logger: n.log, Network: n.how.Machine.Network,
		Node: shard.Node{ID: n.self, Client: n.addrs.Client, Peer: n.addrs.Peer, Zone: n.cfg.Zone, State: shard.Active, Level: uint32(fsm.LevelMax)},
		Keys: n.certs.Keyring, CertificateLife: n.cfg.TLS.PeerLife, Prover: n.secrets.Prover, JoinTokens: n.cfg.Cluster.joinToken,
		RuledOut: []string{n.how.MovedFrom, n.addrs.Client, n.addrs.Debug}, AllowsPlaintext: n.cfg.allowsPlaintextPeer,
	}
}

// admissionDeps makes a wait for admission visible to operators and to the service manager.
func (n *Node) admissionDeps() membership.Deps {
	deps := n.memberDeps()
	writeRunFile := sync.OnceFunc(func() { _ = n.writeRunFile() }) // for chatnode status --data-dir; the end of the start reports a failure
	deps.Waiting = func(cause error) {
		writeRunFile()
		n.waitFor("this node is waiting for admission to the cluster", cause)
		if n.how.Waiting != nil {
			n.how.Waiting(n.addrs, cause.Error())
		}
	}
	return deps
}

// resolveCluster determines which cluster this node belongs to. If the node has no cluster yet, it joins one or plans
// the creation of a new one. The error unfit, if it is not nil, is the reason why the node may not create a cluster.
func (n *Node) resolveCluster(ctx context.Context, bootstrapper *membership.Bootstrapper, unfit error) (membership.Membership, error) {
	c, auto := &n.cfg.Cluster, n.cfg.NodeID == AutoID
	if auto {
		n.self = shard.NodeID(hostName())
	}
	if id, known := n.dir.Identity(); n.how.Dev && known && id.Node != n.self {
		return membership.Membership{}, chat.E("start", chat.WrongClust, fmt.Sprintf(
			"the data directory %s belongs to node %q, whose cluster chatnode dev would open to everyone: run that node with chatnode start, "+
				"or use another directory (if chatnode dev has created this one, repeat its --node-id)", n.dir.Path(), id.Node), nil)
	}
	deps := n.memberDeps()
	deps.Waiting = func(cause error) { n.waitFor("this node is trying to join the cluster", cause) }
	m, err := membership.Resolve(ctx, deps, membership.Config{
		AnyID: (n.how.AnyID || auto) && !n.how.Dev, AutoID: auto, Bootstrapper: bootstrapper, Attended: n.how.Attended,
		Bootstrap: n.how.Bootstrap, JoinPeers: n.how.JoinPeers, JoinTimeout: c.JoinTimeout, Abandon: datadir.ClusterIn(c.Abandon),
		Groups: c.Groups, HasToken: c.JoinToken != "" || c.JoinTokenFile != "", Tokens: c.joinToken, Unfit: unfit,
		NewTLS: n.cfg.TLS.PeerAuto, Exposed: n.cfg.exposedPeer(),
	})
	n.self, n.founding = m.Node, m.Plan != nil
	id, _ := n.dir.Identity()
	n.cluster = id.Cluster
	if m.Plan != nil && !m.Plan.Given { // never print an operator-supplied token, because output is often logged
		n.token = m.Plan.Token
	}
	return m, err
}

// found creates the cluster described by p, the bootstrap plan that holds the new cluster's ID and join token. The plan
// file is deleted last, when the placement map is on disk and the join token no longer has to be shown to the operator.
func (n *Node) found(ctx context.Context, p *datadir.Plan) error {
	err := n.agent.Found(ctx, p)
	if err == nil && (n.token == "" || n.how.Dev) {
		err = n.TokenShown()
	}
	return err
}

// TokenShown records that the operator has received the token from [Node.JoinToken]. Until TokenShown is called,
// JoinToken returns the token again after every start.
func (n *Node) TokenShown() error { return datadir.RemovePlan(n.dir.Disk(), n.dir.Path()) }
