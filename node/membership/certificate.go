package membership

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// holder renews the certificate of a node or front-end, and closes connections that the cluster's trust settings (the
// TLS mode and the trusted CAs) no longer allow.
type holder struct {
	keys     *certs.Keyring // nil with operator-supplied certificates
	log      *slog.Logger
	wake     wake.Signal
	followed atomic.Uint64 // see [holder.Followed]
	blamed   string        // last error logged, to avoid repeats
}

func newHolder(d *Deps) *holder {
	return &holder{keys: d.Keys, log: d.Logger, wake: wake.New()}
}

// Followed returns the latest version of the cluster's trust settings (the TLS mode and the trusted CAs) that this
// process has fully applied.
func (h *holder) Followed() uint64 { return h.followed.Load() }

// follow applies the trust settings (the TLS mode and the trusted CAs) of a newer placement map. Call follow before any
// connection is opened with that map.
func (h *holder) follow(m *shard.Map) error {
	if h.keys == nil {
		return nil
	}
	return h.keys.Follow(m)
}

// keep calls the function `look` when a new placement map arrives, when a certificate renewal is due, and after a
// failed attempt. It never sleeps for long, because the wall clock may jump.
func (h *holder) keep(ctx context.Context, look func(context.Context) (done bool)) {
	if h.keys == nil {
		return
	}
	for failures := 0; ; {
		wait := agentEvery
		if !look(ctx) {
			failures++
			wait = agentBackoff.Delay(failures)
		} else {
			failures = 0
			if h.keys.Own() != nil {
				wait = min(wait, max(h.keys.RenewAt().Sub(h.keys.Clock.Now()), agentBackoff.Min))
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-h.wake:
			failures = 0
		case <-time.After(wait):
		}
	}
}

// refresh applies the trust settings (the TLS mode and the trusted CAs) of the placement map m. It calls the function
// `renew` if a new certificate is due, and the function `save` to persist the state. It reports whether both calls
// succeeded.
func (h *holder) refresh(ctx context.Context, m *shard.Map, renew func(context.Context) error, save func() error) bool {
	if h.keys.Mode() == shard.TLSOff {
		return true
	}
	h.keys.Sweep(ctx)
	var err error
	if !h.keys.Clock.Now().Before(h.keys.RenewAt()) {
		if err = renew(ctx); err == nil && !h.keys.Clock.Now().Before(h.keys.RenewAt()) {
			err = errors.New("the new certificate is already due for renewal: check that the clocks of the nodes are synchronized")
		} else if err == nil {
			h.log.Info("certificate renewed", "ends", h.keys.Own().Leaf.NotAfter.UTC().Format(time.RFC3339))
		}
	}
	saveErr := save() // also after a failed renewal, because the trust settings may have changed
	if err = cmp.Or(err, saveErr); err != nil {
		if text := network.Fault(err); text != h.blamed && ctx.Err() == nil {
			h.blamed = text
			h.log.Warn("failed to renew the peer certificate; will retry", "err", err)
		}
		return false
	}
	h.blamed = ""
	if m != nil {
		h.followed.Store(m.Trust.Version)
	}
	return true
}

// LoadCertificate loads a node's stored certificate and the placement map m, which may be nil, into the keyring `keys`.
// A missing or corrupt certificate is not an error: the node requests a new one after it starts.
func LoadCertificate(dir *store.Dir, keys *certs.Keyring, m *shard.Map, log *slog.Logger) error {
	id, known := dir.Identity()
	if keys == nil || !known {
		return nil
	}
	file, err := datadir.ReadCertificate(dir.Disk(), dir.Path())
	if file != nil {
		err = keys.Load(file, id.Cluster, id.Node)
	}
	if err != nil {
		log.Warn("cannot use the stored peer certificate; requesting a new one", "file", dir.Join(datadir.CertificateFile), "err", err)
	}
	if m == nil {
		return nil
	}
	return keys.Follow(m)
}

// saveCertificate writes the keyring to the data directory if it has changed.
func (d *Deps) saveCertificate() error {
	file, err := d.Keys.Encode()
	if err != nil || file == nil {
		return err
	}
	if kept, _ := datadir.ReadCertificate(d.Dir.Disk(), d.Dir.Path()); bytes.Equal(kept, file) { // an unreadable file is replaced
		return nil
	}
	return datadir.WriteCertificate(d.Dir.Disk(), d.Dir.Path(), file)
}

// KeepCertificate renews the node's certificate until ctx is canceled. On the leader of the meta group, it also carries
// out the remaining steps of enabling TLS or rotating the CA.
func (a *Agent) KeepCertificate(ctx context.Context) {
	a.holder.keep(ctx, func(ctx context.Context) bool {
		m := a.Router.Map()
		save := func() error { return errors.Join(a.saveCertificate(), a.flushTrust(ctx)) }
		return a.holder.refresh(ctx, m, a.renew, save) && a.advanceTrust(ctx, m)
	})
}

// flushTrust flushes the local meta group replica to disk after the trust settings change, so that the CA keys survive
// a power failure. Recovering the keys by replaying the Raft log would need a quorum, and a node with an expired
// certificate cannot reach a quorum.
func (a *Agent) flushTrust(ctx context.Context) error {
	var version uint64 // 0 if this node has no replica
	_ = a.viewMeta(func(r fsm.Reader) error {
		m, ok, err := meta.Read(r)
		if err == nil && ok {
			version = m.Trust.Version
		}
		return err // the agent handles corruption when it reads the replica itself
	})
	if version == 0 {
		a.flushed = 0 // a replica added later starts empty
	}
	if version == a.flushed || a.reserve.Full() { // a flush would wait for disk space and block renewals
		return nil
	}
	state, err := a.State.Group(shard.Meta)
	if err != nil {
		return err
	}
	// A flush can run out of space even if the free disk space is above the setting storage.reserve_bytes. The flush then
	// blocks until space is freed or the store is closed, and the disk is reported as full in the meantime.
	done := make(chan error, 1)
	go func() { done <- state.Barrier() }()
	for !a.reserve.Full() {
		select {
		case err := <-done:
			if err == nil {
				a.flushed = version
			}
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
	return nil
}

// renew obtains a new certificate. A node that has a replica of the meta group signs its own certificate and needs no
// quorum to do so. A cluster can therefore restart even after all its certificates have expired.
func (a *Agent) renew(ctx context.Context) error {
	m := a.Router.Map()
	if m == nil || m.Trust.Mode == shard.TLSOff {
		return errNoMap
	}
	err := a.signOwn(m)
	if !errors.Is(err, errNoAuthority) {
		return err
	}
	peers := slices.DeleteFunc(append(a.signers(), a.Peers...), func(addr string) bool { return addr == a.own.Peer })
	for _, addr := range peers {
		var got peer.Enrolled
		if got, err = a.renewAt(ctx, addr, a.own); err == nil {
			return a.useRenewed(got)
		}
		err = fmt.Errorf("request a new peer certificate from %s: %w", addr, err)
	}
	return err
}

func (a *Agent) signOwn(m *shard.Map) error {
	key, public, err := certs.NewKey()
	if err != nil {
		return err
	}
	der, err := a.sign(m, certs.Name{ID: a.own.ID}, public)
	if err != nil {
		return err
	}
	return a.Keys.Use(certs.Credentials{Certificate: der, Key: key})
}

// renewAt requests a certificate from the node at addr. A node that has lost its certificate authenticates with a join
// token instead, and keeps its data.
func (d *Deps) renewAt(ctx context.Context, addr string, own shard.Node) (peer.Enrolled, error) {
	got, err := peer.EnrolAt(ctx, d.Network, d.Keys, addr, peer.Enrolment{Purpose: peer.ToRenew, Node: own}, d.Prover())
	if chat.CodeOf(err) != chat.Unauthenticated {
		return got, err
	}
	tokens, unread := d.JoinTokens()
	for _, token := range tokens {
		if got, err = d.enrolByToken(ctx, addr, own, token); chat.CodeOf(err) != chat.BadToken {
			break
		}
	}
	return got, cmp.Or(unread, err)
}

// renewForRepair replaces a corrupt or expired certificate of a node that cannot start. If that fails, the old one may still work.
func (d *Deps) renewForRepair(ctx context.Context, m *shard.Map) {
	if d.Keys == nil || d.Keys.Mode() == shard.TLSOff || d.Keys.Clock.Now().Before(d.Keys.RenewAt()) {
		return
	}
	own, _ := m.Node(d.Node.ID) // as the cluster knows it, so that the request changes no address
	var err error
	for _, id := range m.Groups[shard.Meta].Replicas {
		if id == own.ID {
			continue
		}
		var got peer.Enrolled
		if got, err = d.renewAt(ctx, m.Peer(id), *own); err == nil && got.Map.Cluster == m.Cluster {
			if err = errors.Join(d.Keys.Follow(got.Map), d.Keys.Use(got.Credentials)); err == nil {
				return
			}
		}
	}
	d.Logger.Warn("failed to renew the peer certificate before repairing corrupt data", "err", err)
}

func (a *Agent) useRenewed(got peer.Enrolled) error {
	if got.Map.Cluster != a.Router.Map().Cluster {
		return chat.E("enrol", chat.WrongClust, "the responding node belongs to another cluster", nil)
	}
	if err := a.adopt(got.Map); err != nil {
		return err
	}
	return a.Keys.Use(got.Credentials)
}

// signers returns the peer addresses of the other meta group replicas, reachable ones first.
func (a *Agent) signers() []string {
	var up, down []string
	m := a.Map()
	for _, id := range m.Groups[shard.Meta].Replicas {
		if a.Pool.Up(id) {
			up = append(up, m.Peer(id))
		} else if id != a.own.ID {
			down = append(down, m.Peer(id))
		}
	}
	return append(up, down...)
}
