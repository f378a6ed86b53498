package membership

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// foundTrust creates the CA of a new cluster and issues this node's first certificate.
func (a *Agent) foundTrust(ctx context.Context) error {
	m := a.Router.Map()
	if a.Keys == nil || a.Keys.Mode() == shard.TLSOff { // see [resolver.secure]
		return nil
	}
	if m.Trust.Mode == shard.TLSOff {
		authority, err := certs.NewAuthority(m.Cluster)
		if err == nil {
			err = a.propose(ctx, "bootstrap", meta.AddAuthority{Authority: authority, Founding: true})
		}
		if err == nil {
			m, err = a.newestMap(ctx)
		}
		if err == nil {
			err = a.adopt(m)
		}
		if err != nil {
			return err
		}
	}
	if err := a.signOwn(m); err != nil {
		return err
	}
	return a.saveCertificate()
}

// advanceTrust proposes the next step of enabling TLS or rotating the CA. It acts only on the leader of the meta group,
// and only after all processes have applied the previous step. It reports whether the change is complete.
func (a *Agent) advanceTrust(ctx context.Context, m *shard.Map) bool {
	if m == nil || m.Trust.Steady() {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	if !a.Host.IsLeader(shard.Meta) || !a.allFollowed(ctx, m) {
		return false
	}
	t := &m.Trust
	var step fsm.Command = meta.AdvanceTrust{From: t.Version}
	var err error
	if t.Mode == shard.TLSRequired && t.Exposed {
		add := meta.AddAuthority{From: t.Version}
		add.Authority, err = certs.NewAuthority(m.Cluster)
		step = add
	}
	if err == nil {
		err = a.propose(ctx, "change certificates", step)
	}
	if err != nil {
		a.Logger.Debug("cannot start the next step of enabling TLS or rotating the certificate authority yet", "err", err)
	}
	return false // the next map shows whether more steps remain
}

func (a *Agent) allFollowed(ctx context.Context, m *shard.Map) bool {
	var behind atomic.Bool
	var wg sync.WaitGroup
	for i := range m.Nodes {
		wg.Go(func() {
			if s, err := a.Cluster().Status(ctx, m.Nodes[i].ID); err != nil || s.Trust < m.Trust.Version {
				behind.Store(true)
			}
		})
	}
	wg.Wait()
	return !behind.Load() && (a.FrontendsFollowed == nil || a.FrontendsFollowed(m.Trust.Version))
}
