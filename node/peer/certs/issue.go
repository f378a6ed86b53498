package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// UnitFrontend is the organizational unit (OU) that restricts a certificate to front-end access on the peer port.
const UnitFrontend = "chatnode-frontend"

// Name identifies the owner of a certificate. It is encoded as the URI chatnode://CLUSTER/node/ID?epoch=N.
type Name struct {
	Cluster  string
	ID       shard.NodeID
	Frontend bool
	Epoch    uint64 // epoch of a placement map that lists the node
}

const scheme = "chatnode"

func (n Name) role() string {
	if n.Frontend {
		return "frontend"
	}
	return "node"
}

// NameOf returns the [Name] in a certificate. It returns false if the certificate has no such name.
func NameOf(c *x509.Certificate) (n Name, ok bool) {
	if len(c.URIs) != 1 || c.URIs[0].Scheme != scheme {
		return n, false
	}
	u := c.URIs[0]
	role, id, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
	epoch, err := strconv.ParseUint(u.Query().Get("epoch"), 10, 64)
	n = Name{Cluster: u.Host, ID: shard.NodeID(id), Frontend: role != "node", Epoch: epoch}
	return n, err == nil && role == n.role() && shard.ValidNodeID(n.ID)
}

// NewKey generates a private key, and returns its public key in the encoding that [Issue] expects.
func NewKey() (key *ecdsa.PrivateKey, public []byte, err error) {
	if key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err == nil {
		public, err = x509.MarshalPKIXPublicKey(key.Public())
	}
	return key, public, err
}

// NewAuthority generates a certificate authority (CA). The CA's certificate has no expiry date (RFC 5280, section
// 4.1.2.5), so the CA is valid until it is rotated.
func NewAuthority(cluster string) (a meta.Authority, err error) {
	key, _, err := NewKey()
	if err != nil {
		return a, err
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "chatnode " + cluster, SerialNumber: rand.Text()},
		NotBefore: time.Now(), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}
	if a.Certificate, err = x509.CreateCertificate(rand.Reader, template, template, key.Public(), key); err == nil {
		a.Key, err = x509.MarshalPKCS8PrivateKey(key)
	}
	return a, err
}

// Fingerprint returns a short hash that identifies a CA certificate to operators.
func Fingerprint(certificate []byte) string {
	sum := sha256.Sum256(certificate)
	return hex.EncodeToString(sum[:8])
}

// ErrKey is returned for a key of an unsupported type.
var ErrKey = errors.New("the key must be an ECDSA key on the P-256 curve")

// Issue signs a certificate for a public key.
func Issue(a meta.Authority, name Name, public []byte, now time.Time, life time.Duration) ([]byte, error) {
	key, err := x509.ParsePKIXPublicKey(public)
	if k, ok := key.(*ecdsa.PublicKey); err != nil || !ok || k.Curve != elliptic.P256() {
		return nil, ErrKey
	}
	parent, err := x509.ParseCertificate(a.Certificate)
	if err != nil {
		return nil, fmt.Errorf("parse the CA certificate: %w", err)
	}
	signer, err := x509.ParsePKCS8PrivateKey(a.Key)
	if err != nil {
		return nil, fmt.Errorf("parse the CA private key: %w", err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: string(name.ID)}, NotBefore: now, NotAfter: now.Add(life),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		URIs: []*url.URL{{
			Scheme: scheme, Host: name.Cluster, Path: "/" + name.role() + "/" + string(name.ID), RawQuery: "epoch=" + strconv.FormatUint(name.Epoch, 10),
		}},
	}
	if name.Frontend {
		template.Subject.OrganizationalUnit = []string{UnitFrontend}
	} else {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	return x509.CreateCertificate(rand.Reader, template, parent, key, signer)
}
