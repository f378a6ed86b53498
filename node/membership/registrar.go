package membership

import (
	"context"
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// Enrol is this node's [peer.Registrar], which handles certificate requests. Only nodes with a replica of the meta
// group have the CA key, so all other nodes redirect the requesting process to those nodes.
func (a *Agent) Enrol(ctx context.Context, who *peer.Applicant) (g peer.Grant, err error) {
	if a.Map() == nil {
		return g, errNoMap
	}
	name := certs.Name{ID: who.Node.ID}
	switch who.Purpose {
	case peer.ToJoin:
		g, err = a.grantJoin(ctx, who)
	case peer.ToRenew:
		g, err = a.grantRenewal(who)
	case peer.ToAttach:
		name.Frontend = true
		g, err = a.grantAttach(ctx, who)
	default:
		err = chat.E("enrol", chat.UnknownType, "this node's version does not support this kind of certificate request: upgrade the node", nil)
	}
	if err != nil || g.Map == nil {
		return g, err
	}
	g.Certificate, err = a.sign(g.Map, name, who.Key)
	switch {
	case errors.Is(err, errNoAuthority):
		return peer.Grant{Elsewhere: a.signers()}, nil
	case errors.Is(err, certs.ErrKey):
		err = chat.E("enrol", chat.Invalid, err.Error(), nil)
	}
	return g, err
}

// grantJoin handles a join request if this node is the leader of the meta group, and otherwise redirects the request. A
// follower cannot decide, because it might not yet have a join token that was just created.
func (a *Agent) grantJoin(ctx context.Context, who *peer.Applicant) (g peer.Grant, err error) {
	if leader, known := a.Router.GroupLeader(shard.Meta); !known {
		return g, chat.E("join", chat.Unavailable, "the meta group (Raft group 0) currently has no leader: check chatnode status", nil)
	} else if leader != a.own.ID {
		return peer.Grant{Elsewhere: []string{a.Address(leader)}}, nil
	}
	if _, err := a.newestMap(ctx); err != nil { // ensures that the local replica has all acknowledged writes
		return g, err
	}
	var token meta.TokenHash
	var found bool
	err = a.viewMeta(func(r fsm.Reader) (err error) {
		token, found, err = meta.FindToken(r, who.Token)
		return err
	})
	if err != nil {
		return g, err
	}
	if g.Prover = peer.TokenProver(token); !found || !who.Knows(g.Prover) {
		return g, chat.E("join", chat.BadToken, meta.UnknownToken, nil)
	}
	g.Map, err = a.admit(ctx, token, who.Node, who.Secret, who.Remote)
	return g, err
}

// grantRenewal authenticates a cluster node by its certificate. An expired certificate is accepted if the node also
// proves that it has the auth secret. While the peer port still allows plaintext connections, proof of the secret is
// enough without a certificate, because a plaintext connection provides even less authentication.
func (a *Agent) grantRenewal(who *peer.Applicant) (peer.Grant, error) {
	g := peer.Grant{Map: a.Router.Map()}
	var signed, valid bool
	if who.Shown != nil {
		name, err := a.Keys.Signed(who.Shown)
		signed = err == nil && !name.Frontend && name.ID == who.Node.ID
		valid = signed && !a.Clock.Now().After(who.Shown.NotAfter)
	}
	if who.Knows(a.Prover()) {
		g.Prover = a.Prover()
	}
	if !valid && (g.Prover == nil || !signed && g.Map.Trust.Mode == shard.TLSRequired) {
		return g, chat.E("enrol", chat.Unauthenticated, "the node has no valid certificate: start it with the same auth.secret as the other nodes and with a "+
			"join token (chatnode cluster join-token create --node-id "+string(who.Node.ID)+"; --join-token-file)", nil)
	}
	if n, member := g.Map.Node(who.Node.ID); !member || n.Incarnation != who.Node.Incarnation {
		return g, chat.E("enrol", chat.NotFound, "the requesting node is not part of the cluster", nil)
	}
	return g, nil
}

func (a *Agent) grantAttach(ctx context.Context, who *peer.Applicant) (g peer.Grant, err error) {
	g.Prover = a.Prover()
	if err := peer.CheckFrontend(who.Knows(g.Prover), who.Minute, a.Clock.Now()); err != nil {
		return g, err
	}
	g.Map, err = a.Control().Attach(ctx, who.Node)
	return g, err
}

var errNoAuthority = chat.E("enrol", chat.Unavailable, "cannot issue a certificate: no replica of the meta group (Raft group 0) is reachable", nil)

// sign issues a certificate with the signing CA of m. It returns errNoAuthority if the local replica does not have that
// CA's key.
func (a *Agent) sign(m *shard.Map, name certs.Name, public []byte) ([]byte, error) {
	var authority meta.Authority
	var found bool
	err := a.viewMeta(func(r fsm.Reader) (err error) {
		authority, found, err = meta.ReadAuthority(r, m.Trust.SigningAuthority())
		return err
	})
	if err != nil || !found { // another replica may be intact
		return nil, errNoAuthority
	}
	name.Cluster, name.Epoch = m.Cluster, m.Epoch
	return certs.Issue(authority, name, public, a.Clock.Now(), a.CertificateLife)
}

// viewMeta calls the function `read` with a view of the local meta group replica.
func (a *Agent) viewMeta(read func(fsm.Reader) error) error {
	v, err := a.Host.View(shard.Meta)
	if err != nil {
		return errNoAuthority
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	return read(v)
}
