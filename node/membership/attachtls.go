package membership

import (
	"context"
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// attachAt requests the placement map from one node. If the cluster issues certificates, attachAt also requests a
// certificate. Once a front-end knows that its cluster requires TLS, the front-end never falls back to plaintext.
func (a *Attached) attachAt(ctx context.Context, addr string) (*shard.Map, error) {
	if a.Keys != nil {
		got, err := peer.EnrolAt(ctx, a.Network, a.Keys, addr, peer.Enrolment{Purpose: peer.ToAttach, Node: a.Node}, a.id.Prover())
		if err == nil {
			a.offered.Store(&got.Credentials)
		}
		if !errors.Is(err, peer.ErrPlain) {
			return got.Map, err
		}
		switch m := a.Map(); {
		case m == nil && !a.AllowsPlaintext(addr): // not a permanent error, because the operator may be about to enable TLS
			return nil, chat.E("attach", chat.Unavailable, "the cluster does not use TLS between nodes: enable it with chatnode cluster certs enable, or, "+
				"on a trusted private network, start this front-end with --tls-peer-auto=false", nil)
		case m != nil && m.Trust.Mode == shard.TLSRequired:
			return nil, chat.E("attach", chat.WrongClust,
				"the peer does not use TLS, but this front-end's cluster "+m.Cluster+" requires it: "+
					"correct --peer or use another data directory", nil)
		}
	}
	return peer.AttachAt(ctx, a.Dial, addr, a.id, a.Node)
}

// followTrust applies the trust settings (the TLS mode and the trusted CAs) of the current placement map. If the
// front-end's certificate is due for renewal, followTrust installs the certificate that was received with the map.
func (a *Attached) followTrust() error {
	if err := a.holder.follow(a.Map()); err != nil {
		return err
	}
	if c := a.offered.Swap(nil); c != nil && !a.Clock.Now().Before(a.Keys.RenewAt()) {
		_ = a.Keys.Use(*c) // an invalid certificate is requested again later
	}
	return nil
}

// KeepCertificate renews the front-end's certificate until ctx is canceled. The certificate is stored only in memory.
// KeepCertificate calls the function `followed` whenever the result of [Attached.Followed] changes.
func (a *Attached) KeepCertificate(ctx context.Context, followed func()) {
	a.holder.keep(ctx, func(ctx context.Context) bool {
		before := a.Followed()
		done := a.holder.refresh(ctx, a.Map(), a.renew, func() error { return nil })
		if a.Followed() != before {
			followed()
		}
		return done
	})
}

func (a *Attached) renew(ctx context.Context) error {
	m, err := a.ask(ctx)
	if err != nil {
		return err
	}
	return a.adopt(m)
}

// Followed returns the latest version of the cluster's trust settings (the TLS mode and the trusted CAs) that this
// front-end has fully applied.
func (a *Attached) Followed() uint64 { return a.holder.Followed() }
