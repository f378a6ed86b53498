package certs

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// Keyring is what a process shows and trusts. The zero value has nothing, and lets connections
// be without TLS.
type Keyring struct {
	now atomic.Pointer[ring]
	mu  sync.Mutex // one change at a time

	open connections
}

// ring is one state of a keyring. Nobody changes it once it is there.
type ring struct {
	m           *shard.Map // nil while none is known
	authorities []*x509.Certificate
	own         *tls.Certificate
	strict      bool // TLS is required while no map tells of it
}

func (k *Keyring) ring() *ring {
	if r := k.now.Load(); r != nil {
		return r
	}
	return &ring{}
}

func (k *Keyring) change(fn func(*ring) error) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	next := *k.ring()
	err := fn(&next)
	if err == nil {
		k.now.Store(&next)
	}
	return err
}

// Require refuses connections without TLS before any map says so, as while a cluster is founded.
func (k *Keyring) Require() {
	_ = k.change(func(r *ring) error { r.strict = true; return nil }) // fn cannot fail
}

// Follow goes by a map, unless it knows a newer one.
func (k *Keyring) Follow(m *shard.Map) error {
	return k.change(func(r *ring) error {
		if r.m != nil && r.m.Epoch > m.Epoch {
			return nil
		}
		r.m = m
		if m.Trust.Mode == shard.TLSOff {
			return nil
		}
		var err error
		r.authorities, err = x509.ParseCertificates(slices.Concat(m.Trust.Authorities...))
		return err
	})
}

// Credentials are a certificate, as DER, and its key.
type Credentials struct {
	Certificate []byte
	Key         *ecdsa.PrivateKey
}

// Use shows other credentials from now on, if an authority that is trusted has signed them.
func (k *Keyring) Use(c Credentials) error {
	return k.change(func(r *ring) error { return r.use(c) })
}

func (r *ring) use(c Credentials) error {
	leaf, err := x509.ParseCertificate(c.Certificate)
	if err != nil {
		return err
	}
	if !c.Key.PublicKey.Equal(leaf.PublicKey) {
		return errors.New("the certificate does not match the private key")
	}
	r.own = &tls.Certificate{Certificate: [][]byte{c.Certificate}, PrivateKey: c.Key, Leaf: leaf}
	_, err = r.signed(leaf)
	return err
}

// Mode says whether connections have TLS.
func (k *Keyring) Mode() shard.TLSMode { return k.ring().mode() }

func (r *ring) mode() shard.TLSMode {
	switch {
	case r.m != nil && r.m.Trust.Mode != shard.TLSOff:
		return r.m.Trust.Mode
	case r.strict:
		return shard.TLSRequired
	}
	return shard.TLSOff
}

// Own is the certificate of this process, nil while it has none. It may have ended.
func (k *Keyring) Own() *tls.Certificate { return k.ring().own }

// RenewAt is when the process needs another certificate: after two thirds of its life, and at
// once, which is the zero time, when it has none of the authority that signs.
func (k *Keyring) RenewAt() time.Time {
	r := k.ring()
	if r.own == nil {
		return time.Time{}
	}
	leaf := r.own.Leaf
	if r.m != nil && r.m.Trust.Mode != shard.TLSOff && !issuedBy(leaf, r.authorities[r.m.Trust.Signer]) {
		return time.Time{}
	}
	return leaf.NotAfter.Add(-leaf.NotAfter.Sub(leaf.NotBefore) / 3)
}

// issuedBy goes by the name alone, which is drawn for each authority.
func issuedBy(leaf, authority *x509.Certificate) bool {
	return slices.Equal(leaf.RawIssuer, authority.RawSubject)
}

// Refusal says why a certificate does not hold.
type Refusal string

// Error implements error.
func (r Refusal) Error() string { return string(r) }

// ErrNone says that this process cannot open a connection yet.
const ErrNone = Refusal("this process has no peer certificate yet")

// Signed gives the name in a certificate that a trusted authority has signed, though it may have ended.
func (k *Keyring) Signed(leaf *x509.Certificate) (Name, error) { return k.ring().signed(leaf) }

func (r *ring) signed(leaf *x509.Certificate) (Name, error) {
	name, ok := NameOf(leaf)
	if !ok || !slices.ContainsFunc(r.authorities, func(a *x509.Certificate) bool { return issuedBy(leaf, a) && leaf.CheckSignatureFrom(a) == nil }) {
		return name, Refusal("the certificate was not issued by this cluster's certificate authority")
	}
	return name, nil
}

// Valid is Signed for a certificate that has not ended.
func (k *Keyring) Valid(leaf *x509.Certificate, now time.Time) (Name, error) {
	name, err := k.Signed(leaf)
	if err == nil && now.After(leaf.NotAfter) {
		err = Refusal(fmt.Sprintf("the certificate of %s expired at %s (the local time is %s)",
			name.ID, leaf.NotAfter.UTC().Format(time.RFC3339), now.UTC().Format(time.RFC3339)))
	}
	return name, err
}

// Member refuses the name of a front-end, and that of a node which was removed. A node that has
// joined after the newest map known here is taken at the authority's word.
func (k *Keyring) Member(n Name) error {
	switch {
	case n.Frontend:
		return Refusal("expected a store node, but the certificate belongs to front-end " + n.ID)
	case k.ring().removed(n):
		return Refusal("node " + n.ID + " was removed from the cluster")
	}
	return nil
}

func (r *ring) removed(n Name) bool {
	if n.Frontend || r.m == nil || r.m.Epoch < n.Epoch {
		return false
	}
	_, member := r.m.Node(n.ID)
	return !member
}
