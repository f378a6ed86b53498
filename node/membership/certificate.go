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
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// holder keeps the certificate of a node or a front-end fresh, and its connections within the map's trust.
type holder struct {
	keys     *certs.Keyring // nil beside the operator's certificates
	log      *slog.Logger
	wake     chan struct{}
	followed atomic.Uint64 // see [holder.Followed]
	blamed   string        // what was logged last of a failure
}

func newHolder(d *Deps) *holder {
	return &holder{keys: d.Keys, log: d.Logger, wake: make(chan struct{}, 1)}
}

// Followed is the newest version of the map's trust that asks nothing more of this process.
func (h *holder) Followed() uint64 { return h.followed.Load() }

// follow takes a newer map, before anybody dials by it.
func (h *holder) follow(m *shard.Map) error {
	if h.keys == nil {
		return nil
	}
	return h.keys.Follow(m)
}

// keep calls look when there is a newer map, when a renewal is due, and again after it was not done.
// The clock may jump, so it never sleeps long.
func (h *holder) keep(ctx context.Context, look func(context.Context) (done bool)) {
	if h.keys == nil {
		return
	}
	for pause := agentRetry; ; {
		wait := agentEvery
		if !look(ctx) {
			wait, pause = pause, min(2*pause, agentRetryLater)
		} else {
			pause = agentRetry
			if h.keys.Own() != nil {
				wait = min(wait, max(time.Until(h.keys.RenewAt()), agentRetry))
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-h.wake:
			pause = agentRetry
		case <-time.After(wait):
		}
	}
}

// refresh does what the trust of m asks: renew gets a certificate, and save keeps it. It reports whether all is done.
func (h *holder) refresh(ctx context.Context, m *shard.Map, renew func(context.Context) error, save func() error) bool {
	if h.keys.Mode() == shard.TLSOff {
		return true
	}
	h.keys.Sweep(ctx)
	var err error
	if !time.Now().Before(h.keys.RenewAt()) {
		if err = renew(ctx); err == nil && !time.Now().Before(h.keys.RenewAt()) {
			err = errors.New("the new certificate is already due for renewal: check that the clocks of the nodes are synchronized")
		} else if err == nil {
			h.log.Info("certificate renewed", "ends", h.keys.Own().Leaf.NotAfter.UTC().Format(time.RFC3339))
		}
	}
	if err = cmp.Or(err, save()); err != nil {
		if text := err.Error(); text != h.blamed && ctx.Err() == nil {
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

// LoadCertificate gives keys what a member's directory has: its certificate, and its map, which may be nil.
// A certificate that is lost or damaged is replaced once the node runs.
func LoadCertificate(dir *store.Dir, keys *certs.Keyring, m *shard.Map, log *slog.Logger) error {
	id, known := dir.Identity()
	if keys == nil || !known {
		return nil
	}
	file, err := datadir.ReadCertificate(dir.Path())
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

// saveCertificate writes the keyring to the directory, unless it is there.
func (d *Deps) saveCertificate() error {
	file, err := d.Keys.Encode()
	if err != nil || file == nil {
		return err
	}
	if kept, _ := datadir.ReadCertificate(d.Dir.Path()); bytes.Equal(kept, file) { // one that cannot be read is replaced
		return nil
	}
	return datadir.WriteCertificate(d.Dir.Path(), file)
}

// KeepCertificate renews the node's certificate until ctx ends. On the leader of the meta group it also
// takes a change of the trust to its end.
func (a *Agent) KeepCertificate(ctx context.Context) {
	a.holder.keep(ctx, func(ctx context.Context) bool {
		m := a.Router.Map()
		save := func() error { return errors.Join(a.saveCertificate(), a.flushTrust(ctx)) }
		return a.holder.refresh(ctx, m, a.renew, save) && a.advanceTrust(ctx, m)
	})
}

// flushTrust puts a changed trust, with its keys, into the files of the own replica of the meta group. After a
// power cut the log would be replayed only with a quorum, and a node whose certificate has ended finds none.
func (a *Agent) flushTrust(ctx context.Context) error {
	var version uint64 // 0 without a replica
	_ = a.viewMeta(func(r fsm.Reader) error {
		m, ok, err := meta.Read(r)
		if err == nil && ok {
			version = m.Trust.Version
		}
		return err // the agent reads it, too, and minds damage
	})
	if version == 0 {
		a.flushed = 0 // a later replica begins empty
	}
	if version == a.flushed || a.reserve.Full() { // a flush would wait for space, and renewals with it
		return nil
	}
	state, err := a.State.Group(shard.Meta)
	if err != nil {
		return err
	}
	// A flush can find too little space although the reserve is there. It then waits until there is more or the store
	// is closed, and the disk counts as full meanwhile.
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

// renew gets a certificate. A replica of the meta group signs its own, and needs no quorum for it: so a
// cluster comes back that was off for longer than its certificates last.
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
		if got, err = a.renewAt(ctx, addr); err == nil {
			return a.useRenewed(got)
		}
		err = fmt.Errorf("at %s: %w", addr, err)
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

// renewAt asks another node. A member that has lost its certificate joins again, with the directory that it has.
func (a *Agent) renewAt(ctx context.Context, addr string) (peer.Enrolled, error) {
	got, err := peer.EnrolAt(ctx, a.Keys, addr, peer.Enrolment{Purpose: peer.ToRenew, Node: a.own}, a.Prover())
	if chat.CodeOf(err) != chat.Unauthenticated {
		return got, err
	}
	tokens, unread := a.JoinTokens()
	for _, token := range tokens {
		if got, err = a.enrolByToken(ctx, addr, a.own, token); chat.CodeOf(err) != chat.BadToken {
			break
		}
	}
	return got, cmp.Or(unread, err)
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

// signers are the peer addresses of the other replicas of the meta group, those that are reached first.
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
