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

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// Keyring holds a process's own certificate and the CAs that it trusts. The zero value is empty and allows plaintext
// connections.
type Keyring struct {
	Clock *clustertime.Clock // nil means the system clock

	now atomic.Pointer[ring]
	mu  sync.Mutex // serializes changes

	open connections
}

// ring is an immutable snapshot of a [Keyring].
type ring struct {
	m           *shard.Map // nil until a placement map is known
	authorities []*x509.Certificate
	own         *tls.Certificate
	strict      bool // require TLS even if no map requires it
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

// Require makes the process reject plaintext connections even though no placement map requires TLS yet, for example
// while a cluster is being created.
func (k *Keyring) Require() {
	_ = k.change(func(r *ring) error { r.strict = true; return nil }) // fn cannot fail
}

// Follow applies the TLS mode and the trusted CAs of the placement map m, unless the keyring already has a newer map.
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

// Credentials are a DER-encoded certificate and its private key.
type Credentials struct {
	Certificate []byte
	Key         *ecdsa.PrivateKey
}

// Use replaces this process's credentials. It fails unless a trusted CA signed the certificate.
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

// Mode returns the current TLS mode of peer connections.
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

// Own returns this process's certificate, or nil if it has none. The certificate may have expired.
func (k *Keyring) Own() *tls.Certificate { return k.ring().own }

// RenewAt returns the time at which the certificate is due for renewal, which is after two thirds of the certificate's
// lifetime. If the process has no certificate from the current signing CA, RenewAt returns the zero time, which means
// that renewal is due immediately.
func (k *Keyring) RenewAt() time.Time {
	r := k.ring()
	if r.own == nil {
		return time.Time{}
	}
	leaf := r.own.Leaf
	if r.m != nil && r.m.Trust.Mode != shard.TLSOff && !issuedBy(leaf, r.authorities[r.m.Trust.Signer]) {
		return time.Time{}
	}
	if k.Clock.Since(leaf.NotBefore) < -2*clustertime.LargeStep { // issued under a wrong clock, and therefore valid for too long
		return time.Time{}
	}
	return leaf.NotAfter.Add(-leaf.NotAfter.Sub(leaf.NotBefore) / 3)
}

// issuedBy reports whether the CA certificate `authority` is the issuer of the certificate `leaf`. It compares only the
// issuer name, which is random and therefore unique for each CA. It does not check the signature.
func issuedBy(leaf, authority *x509.Certificate) bool {
	return slices.Equal(leaf.RawIssuer, authority.RawSubject)
}

// Refusal is an error that explains why a certificate was rejected.
type Refusal string

// Error implements error.
func (r Refusal) Error() string { return string(r) }

// ErrNone is returned when TLS is required but this process has no certificate yet.
const ErrNone = Refusal("this process has no peer certificate yet")

// Signed verifies that a trusted CA signed the certificate, and returns its [Name]. It does not check expiry.
func (k *Keyring) Signed(leaf *x509.Certificate) (Name, error) { return k.ring().signed(leaf) }

func (r *ring) signed(leaf *x509.Certificate) (Name, error) {
	name, ok := NameOf(leaf)
	if !ok || !slices.ContainsFunc(r.authorities, func(a *x509.Certificate) bool { return issuedBy(leaf, a) && leaf.CheckSignatureFrom(a) == nil }) {
		return name, Refusal("the certificate was not issued by this cluster's certificate authority")
	}
	return name, nil
}

// Valid is like [Keyring.Signed], but also rejects an expired certificate.
func (k *Keyring) Valid(leaf *x509.Certificate, now time.Time) (Name, error) {
	name, err := k.Signed(leaf)
	if err == nil && now.After(leaf.NotAfter) {
		err = Refusal(fmt.Sprintf("the certificate of %s expired at %s (the local time is %s)",
			name.ID, leaf.NotAfter.UTC().Format(time.RFC3339), now.UTC().Format(time.RFC3339)))
	}
	return name, err
}

// Member returns an error if n identifies a front-end or a removed node. A node that joined too recently to appear in
// the latest known placement map is accepted, because the CA signed its certificate.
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
