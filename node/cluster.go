package node

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// memberDeps are what a member of a cluster needs of this node.
func (n *Node) memberDeps() membership.Deps {
	return membership.Deps{
		Dir: n.dir, Peers: slices.Concat(n.how.JoinPeers, n.how.Peers), Dial: n.dialer(peer.ALPN), TLS: n.peerTLS() != nil, Secret: n.tokenMark, Logger: n.log,
		Node: shard.Node{ID: n.self, Client: n.addrs.Client, Peer: n.addrs.Peer, Zone: n.cfg.Zone, State: shard.Active, Level: uint32(fsm.LevelMax)},
		Keys: n.keys, CertificateLife: n.cfg.TLS.PeerLife, Prover: n.prover, JoinTokens: n.cfg.Cluster.joinToken,
	}
}

// resolveCluster finds out which cluster this node is part of.
func (n *Node) resolveCluster(ctx context.Context) (membership.Membership, error) {
	c, auto := &n.cfg.Cluster, n.cfg.NodeID == AutoID
	if auto {
		n.self = shard.NodeID(hostName())
	}
	m, err := membership.Resolve(ctx, n.memberDeps(), membership.Config{
		AnyID: n.how.AnyID || auto, AutoID: auto, Lobby: n.lobby,
		Bootstrap: n.how.Bootstrap, JoinPeers: n.how.JoinPeers, JoinTimeout: c.JoinTimeout,
		Groups: c.Groups, HasToken: c.JoinToken != "" || c.JoinTokenFile != "", Tokens: c.joinToken, Unfit: n.unfit,
		NewTLS: n.cfg.TLS.PeerAuto, Exposed: n.cfg.exposedPeer(),
		// A node that waits takes whatever cluster it finds, and insecure may be meant for the client port alone.
		OnlyTLS: len(n.how.JoinPeers) == 0 && n.cfg.TLS.PeerAuto && !loopback(n.cfg.Listen.Peer),
	})
	n.self = m.Node
	id, _ := n.dir.Identity()
	n.cluster = id.Cluster
	if m.Plan != nil && !m.Plan.Given { // output is kept in places where an operator's secret has no business
		n.token = m.Plan.Token
	}
	return m, err
}

// found makes the cluster that this node has planned. The plan goes last: when the map is on
// disk, by which a later start knows what to run, and when nobody has to be shown the token.
func (n *Node) found(ctx context.Context, p *datadir.Plan) error {
	err := n.agent.Found(ctx, p)
	if err == nil && (n.token == "" || n.how.Dev) {
		err = n.TokenShown()
	}
	return err
}

// TokenShown says that the operator has the token of [Node.JoinToken]: until then
// every start gives it again.
func (n *Node) TokenShown() error { return datadir.RemovePlan(n.dir.Path()) }
