package membership

import (
	"context"
	"errors"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// attachAt asks one node for the map, and for a certificate where the cluster makes them. A front-end that
// knows its cluster to require TLS never goes on without.
func (a *Attached) attachAt(ctx context.Context, addr string) (*shard.Map, error) {
	if a.Keys != nil {
		got, err := peer.EnrolAt(ctx, a.Keys, addr, peer.Enrolment{Purpose: peer.ToAttach, Node: a.Node}, a.id.Prover())
		if err == nil {
			a.offered.Store(&got.Credentials)
		}
		if !errors.Is(err, peer.ErrPlain) {
			return got.Map, err
		}
		if m := a.Map(); m != nil && m.Trust.Mode == shard.TLSRequired {
			return nil, chat.E("attach", chat.WrongClust,
				"the peer does not use TLS, but this front-end's cluster "+m.Cluster+" requires it: "+
					"correct --peer or use another data directory", nil)
		}
	}
	return peer.AttachAt(ctx, a.Dial, addr, a.id, a.Node)
}

// followTrust goes by the trust of the present map, and takes the certificate that came with it if one is due.
func (a *Attached) followTrust() error {
	if err := a.holder.follow(a.Map()); err != nil {
		return err
	}
	if c := a.offered.Swap(nil); c != nil && !time.Now().Before(a.Keys.RenewAt()) {
		_ = a.Keys.Use(*c) // one that does not hold is asked for again
	}
	return nil
}

// KeepCertificate renews the front-end's certificate, which is in memory only, until ctx ends. followed is
// called when [Attached.Followed] has changed.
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

// Followed is the newest version of the map's trust that asks nothing more of this front-end.
func (a *Attached) Followed() uint64 { return a.holder.Followed() }
