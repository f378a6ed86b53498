package node

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// authority signs certificates for tests and keeps their files.
type authority struct {
	t    *testing.T
	dir  string
	key  *ecdsa.PrivateKey
	cert *x509.Certificate
}

func newAuthority(t *testing.T) *authority {
	t.Helper()
	a := &authority{t: t, dir: t.TempDir()}
	a.cert, a.key = a.issue("ca", &x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign})
	return a
}

func (a *authority) path(name string) string { return filepath.Join(a.dir, name) }

// issue writes name.pem and name.key, valid for the present hour unless c says
// otherwise.
func (a *authority) issue(name string, c *x509.Certificate) (*x509.Certificate, *ecdsa.PrivateKey) {
	a.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		a.t.Fatal(err)
	}
	c.SerialNumber, c.Subject = big.NewInt(time.Now().UnixNano()), pkix.Name{CommonName: name}
	if c.NotAfter.IsZero() {
		c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	}
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = c, key
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, signer)
	if err != nil {
		a.t.Fatal(err)
	}
	secret, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		a.t.Fatal(err)
	}
	for file, block := range map[string]*pem.Block{
		name + ".pem": {Type: "CERTIFICATE", Bytes: der}, name + ".key": {Type: "EC PRIVATE KEY", Bytes: secret},
	} {
		if err := os.WriteFile(a.path(file), pem.EncodeToMemory(block), 0o600); err != nil {
			a.t.Fatal(err)
		}
	}
	out, err := x509.ParseCertificate(der)
	if err != nil {
		a.t.Fatal(err)
	}
	return out, key
}

// TestCertificateThatPeersRefuse: with one that the others do not take, a node would
// join, say that it is ready, and be reached by nobody.
func TestCertificateThatPeersRefuse(t *testing.T) {
	t.Parallel()
	ca, other := newAuthority(t), newAuthority(t)
	here := []net.IP{net.IPv4(127, 0, 0, 1)}
	past, future := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	tests := []struct {
		name string
		by   *authority
		cert x509.Certificate
		tell string // the advertised address
		want string // part of the error, "" for none
	}{
		{name: "right", by: ca, cert: x509.Certificate{IPAddresses: here}},
		{name: "a name", by: ca, cert: x509.Certificate{DNSNames: []string{"n1.example.org"}}, tell: "n1.example.org:7401"},
		{name: "both usages", by: ca, cert: x509.Certificate{
			IPAddresses: here, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		}},
		{name: "another name", by: ca, cert: x509.Certificate{DNSNames: []string{"n2.example.org"}}, tell: "n1.example.org:7401", want: "n1.example.org"},
		{name: "no address", by: ca, cert: x509.Certificate{DNSNames: []string{"n1.example.org"}}, want: "127.0.0.1"},
		{name: "of another authority", by: other, cert: x509.Certificate{IPAddresses: here}, want: "unknown authority"},
		{name: "expired", by: ca, cert: x509.Certificate{IPAddresses: here, NotBefore: past.Add(-time.Hour), NotAfter: past}, want: "expired"},
		{name: "of tomorrow", by: ca, cert: x509.Certificate{IPAddresses: here, NotBefore: future, NotAfter: future.Add(time.Hour)}, want: "not yet valid"},
		{name: "for servers only", by: ca, cert: x509.Certificate{IPAddresses: here, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}, want: "key usage"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.by.issue("node", &tt.cert)
			c := valid(t)
			c.Cluster.Groups, c.Cluster.Replicas = 1, 1
			c.Advertise.Peer = tt.tell
			c.TLS = TLS{PeerCert: tt.by.path("node.pem"), PeerKey: tt.by.path("node.key"), PeerCA: ca.path("ca.pem")}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			n, err := New(ctx, c, Options{Bootstrap: true}, slog.New(slog.DiscardHandler))
			if err == nil {
				defer func() {
					if err := n.Stop(ctx); err != nil {
						t.Error(err)
					}
				}()
			}
			if tt.want == "" && err != nil {
				t.Fatal(err)
			}
			if tt.want == "" {
				return
			}
			if err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), "tls.peer_cert") {
				t.Errorf("New = %v, want an error of tls.peer_cert with %q", err, tt.want)
			}
			if _, err := os.Stat(c.DataDir); err == nil {
				t.Error("something was written")
			}
		})
	}
}
