package node

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
)

// certificates are those that this node shows and trusts, as their files had them last.
// What is nil is not configured.
type certificates struct {
	client atomic.Pointer[tls.Certificate]
	peer   atomic.Pointer[peerTrust]
}

// peerTrust is how nodes know each other.
type peerTrust struct {
	conf *tls.Config
	ends time.Time // the last authority
}

func newKeyring(t TLS) *certs.Keyring {
	if t.PeerCert != "" {
		return nil
	}
	return &certs.Keyring{}
}

// openCertificates reads the certificates that are configured.
func (n *base) openCertificates() error {
	t := &n.cfg.TLS
	if t.ClientCert != "" {
		s := &source{setting: "tls.client_cert", files: []string{t.ClientCert, t.ClientKey}, use: n.useClientCertificate}
		if err := n.addSource(s); err != nil {
			return err
		}
		n.metrics.expiry("client", func() time.Time { return n.certs.client.Load().Leaf.NotAfter })
	}
	if t.PeerCert != "" {
		s := &source{setting: "tls.peer_cert", files: []string{t.PeerCert, t.PeerKey, t.PeerCA}, use: n.usePeerCertificate}
		if err := n.addSource(s); err != nil {
			return err
		}
		n.metrics.expiry("peer", func() time.Time { return n.certs.peer.Load().conf.Certificates[0].Leaf.NotAfter })
		n.metrics.expiry("peer_ca", func() time.Time { return n.certs.peer.Load().ends })
	} else {
		n.metrics.MustRegister(enrolledExpiry{n.keys})
	}
	return nil
}

// useClientCertificate shows clients another certificate, unless they would refuse it
// and take the present one.
func (n *base) useClientCertificate(c [][]byte) error {
	cert, err := keyPair("tls.client_cert", c[0], c[1])
	if err != nil {
		return err
	}
	holds := func(c *tls.Certificate) bool {
		now := time.Now()
		return !now.Before(c.Leaf.NotBefore) && !now.After(c.Leaf.NotAfter)
	}
	if old := n.certs.client.Load(); old != nil && holds(old) && !holds(cert) {
		return fmt.Errorf("tls.client_cert: the certificate is expired or not yet valid: "+
			"it is valid from %s to %s", cert.Leaf.NotBefore.Format(time.RFC3339), cert.Leaf.NotAfter.Format(time.RFC3339))
	}
	n.certs.client.Store(cert)
	return nil
}

// usePeerCertificate shows other nodes another certificate, or trusts another authority.
// Before the ports are bound nobody knows whether others take it; see [acceptable].
func (n *base) usePeerCertificate(c [][]byte) error {
	trust, err := peerTLS(c[0], c[1], c[2])
	if err != nil {
		return err
	}
	if n.addrs != (Addresses{}) {
		if err := acceptable(trust.conf, n.addrs.Peer); err != nil {
			return err
		}
	}
	n.certs.peer.Store(trust)
	return nil
}

// clientTLS gives the configuration of the client port, nil without TLS.
func (n *base) clientTLS() *tls.Config {
	if n.certs.client.Load() == nil {
		return nil
	}
	return &tls.Config{
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return n.certs.client.Load(), nil },
		MinVersion:     tls.VersionTLS12, NextProtos: []string{"http/1.1"},
	}
}

// peerTLS gives the configuration for both ends of the next peer connection, nil
// without TLS.
func (n *base) peerTLS() *tls.Config {
	if trust := n.certs.peer.Load(); trust != nil {
		return trust.conf
	}
	return nil
}

// peerTLS makes the configuration for both ends of peer connections. Each end shows a
// certificate that the authority signed.
func peerTLS(cert, key, ca []byte) (*peerTrust, error) {
	own, err := keyPair("tls.peer_cert", cert, key)
	if err != nil {
		return nil, err
	}
	ca, err = textfile.Decode(ca)
	if err != nil {
		return nil, fmt.Errorf("tls.peer_ca: %w", err)
	}
	pool, trust := x509.NewCertPool(), &peerTrust{}
	for block, rest := pem.Decode(textfile.Lines(ca)); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if block.Type != "CERTIFICATE" || err != nil {
			continue // keys and comments may be there, too
		}
		pool.AddCert(c)
		if c.NotAfter.After(trust.ends) {
			trust.ends = c.NotAfter
		}
	}
	if trust.ends.IsZero() {
		return nil, fmt.Errorf("tls.peer_ca: the file contains no PEM certificate%s", insteadOfPEM(ca))
	}
	trust.conf = &tls.Config{
		Certificates:           []tls.Certificate{*own},
		RootCAs:                pool,
		ClientCAs:              pool,
		ClientAuth:             tls.RequireAndVerifyClientCert,
		MinVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true, // one would outlive the authority that it was given under
	}
	return trust, nil
}

// keyPair reads a certificate with its chain, and its key.
func keyPair(setting string, cert, key []byte) (*tls.Certificate, error) {
	cert, err := textfile.Decode(cert)
	if err == nil {
		key, err = textfile.Decode(key)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	cert, key = textfile.Lines(cert), textfile.Lines(key)
	begin, end := []byte("-----BEGIN"), []byte("-----END")
	if bytes.Count(cert, begin) > bytes.Count(cert, end) {
		return nil, fmt.Errorf("%s: the certificate file is truncated", setting)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("%s: %w%s", setting, err, cmp.Or(insteadOfPEM(cert), insteadOfPEM(key)))
	}
	return &pair, nil
}

// insteadOfPEM says what a file is in which no certificate or key was found.
func insteadOfPEM(b []byte) string {
	block, _ := pem.Decode(b)
	switch _, err := textfile.Plain(b); {
	case bytes.HasPrefix(b, []byte{0x30, 0x82}):
		return " (the file is in DER format: convert it to PEM with openssl x509 -inform der or openssl pkey -inform der)"
	case bytes.Contains(b, []byte("ENCRYPTED")):
		return " (passphrase-protected keys are not supported: decrypt the key with openssl pkey -in KEY -out PLAIN)"
	case err != nil && block == nil:
		return " (" + err.Error() + ")"
	}
	return ""
}

// acceptable refuses a certificate that other nodes refuse, by the rules by which they
// do: this node would join and serve, and nobody would reach it at addr. A front-end has no
// address for them.
func acceptable(conf *tls.Config, addr string) error {
	if conf == nil {
		return nil
	}
	chain, rest := conf.Certificates[0], x509.NewCertPool()
	for _, der := range chain.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			rest.AddCert(c)
		}
	}
	check := func(name string, usage x509.ExtKeyUsage) error {
		_, err := chain.Leaf.Verify(x509.VerifyOptions{
			Roots: conf.RootCAs, Intermediates: rest, DNSName: name, KeyUsages: []x509.ExtKeyUsage{usage},
		})
		return err
	}
	if addr == "" {
		if err := check("", x509.ExtKeyUsageClientAuth); err != nil {
			return fmt.Errorf("tls.peer_cert: the store nodes would reject this certificate: %w", err)
		}
		return nil
	}
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if peer.FrontendCertificate(chain.Leaf) {
		return fmt.Errorf("tls.peer_cert: this is a front-end certificate (its OU is %s): a store node needs a certificate without that OU", peer.UnitFrontend)
	}
	if err := cmp.Or(check(host, x509.ExtKeyUsageServerAuth), check("", x509.ExtKeyUsageClientAuth)); err != nil {
		return fmt.Errorf("tls.peer_cert: other nodes, which connect to this node at %s, would reject this certificate: %w", addr, err)
	}
	return nil
}
