// Package credentials loads the TLS certificates and the auth secrets of a process, and keeps them up to date when their files change.
package credentials

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/node/reload"
)

// TLSConfig names the certificate files. The peer port uses mutual TLS: every node presents a certificate that PeerCA has signed or, if
// these files are not set, a certificate that the cluster has issued.
type TLSConfig struct {
	ClientCert string `json:"client_cert" help:"PEM certificate file that enables TLS on the client port"`
	ClientKey  string `json:"client_key" help:"PEM private key file for tls.client_cert"`
	PeerCert   string `json:"peer_cert" help:"PEM certificate file for mutual TLS between nodes, instead of automatic certificates"`
	PeerKey    string `json:"peer_key" help:"PEM private key file for tls.peer_cert"`
	PeerCA     string `json:"peer_ca" help:"PEM file with the CA certificates that verify other nodes"`

	PeerAuto bool          `json:"peer_auto" help:"use peer certificates from the cluster, unless tls.peer_cert is set; false creates or joins one without TLS"`
	PeerLife time.Duration `json:"peer_life" help:"validity period of automatically issued peer certificates"`
}

// Validate returns an error for each incomplete set of files.
func (t TLSConfig) Validate() error {
	var errs []error
	if (t.ClientCert == "") != (t.ClientKey == "") {
		errs = append(errs, errors.New("tls.client_cert and tls.client_key: set both or neither"))
	}
	if (t.PeerCert == "") != (t.PeerKey == "") || (t.PeerCert == "") != (t.PeerCA == "") {
		errs = append(errs, errors.New("tls.peer_cert, tls.peer_key and tls.peer_ca: set all three or none"))
	}
	return errors.Join(errs...)
}

// Certificates holds the certificates that a process presents and trusts.
type Certificates struct {
	Keyring *certs.Keyring // the certificates that the cluster issues; nil if the operator supplies a peer certificate

	cfg      TLSConfig
	clock    *clustertime.Clock
	network  network.Network
	client   atomic.Pointer[tls.Certificate] // nil if it is not configured
	peer     atomic.Pointer[peerTrust]       // nil if it is not configured
	peerAddr *string                         // nil until VerifyPeer is called
}

// peerTrust is an operator-supplied peer certificate together with the trusted CAs.
type peerTrust struct {
	conf   *tls.Config
	expiry time.Time // when the last of the CAs expires
}

// NewCertificates returns the certificates of a process. Call [Certificates.Load] before using them.
func NewCertificates(cfg TLSConfig, via network.Network, clock *clustertime.Clock) *Certificates {
	c := &Certificates{cfg: cfg, network: via, clock: clock}
	if cfg.PeerCert == "" {
		c.Keyring = &certs.Keyring{Clock: clock}
	}
	return c
}

// Load reads the configured files, has them watched, and registers a metric for the expiry of each certificate.
func (c *Certificates) Load(watcher *reload.Watcher, metrics prometheus.Registerer) error {
	t := &c.cfg
	if t.ClientCert != "" {
		if err := watcher.Load("tls.client_cert", []string{t.ClientCert, t.ClientKey}, c.useClient); err != nil {
			return err
		}
		metrics.MustRegister(expiryGauge("client", func() time.Time { return c.client.Load().Leaf.NotAfter }))
	}
	if t.PeerCert == "" {
		metrics.MustRegister(enrolledExpiry{c.Keyring})
		return nil
	}
	if err := watcher.Load("tls.peer_cert", []string{t.PeerCert, t.PeerKey, t.PeerCA}, c.usePeer); err != nil {
		return err
	}
	metrics.MustRegister(expiryGauge("peer", func() time.Time { return c.PeerTLS().Certificates[0].Leaf.NotAfter }),
		expiryGauge("peer_ca", func() time.Time { return c.peer.Load().expiry }))
	return nil
}

// VerifyPeer returns an error if other nodes would reject the peer certificate when they connect to addr, which is "" for a front-end.
// Reloaded certificates must pass the same check, so call VerifyPeer before the watcher runs.
func (c *Certificates) VerifyPeer(addr string) error {
	c.peerAddr = &addr
	return acceptable(c.PeerTLS(), addr)
}

// Guard returns the TLS policy for peer connections.
func (c *Certificates) Guard() peer.Guard {
	return peer.Guard{Own: c.PeerTLS, Keys: c.Keyring, Network: c.network}
}

// Dialer returns a dialer for one protocol of other nodes' peer ports.
func (c *Certificates) Dialer(protocol string) peer.Dialer { return c.Guard().Dialer(protocol) }

// useClient replaces the client certificate, unless the current one is valid and the new one is not.
func (c *Certificates) useClient(files [][]byte) error {
	cert, err := keyPair("tls.client_cert", files[0], files[1])
	if err != nil {
		return err
	}
	valid := func(cert *tls.Certificate) bool {
		now := c.clock.Now()
		return !now.Before(cert.Leaf.NotBefore) && !now.After(cert.Leaf.NotAfter)
	}
	if old := c.client.Load(); old != nil && valid(old) && !valid(cert) {
		return fmt.Errorf("tls.client_cert: the certificate is expired or not yet valid: "+
			"it is valid from %s to %s", cert.Leaf.NotBefore.Format(time.RFC3339), cert.Leaf.NotAfter.Format(time.RFC3339))
	}
	c.client.Store(cert)
	return nil
}

// usePeer replaces the peer certificate and the trusted CAs.
func (c *Certificates) usePeer(files [][]byte) error {
	trust, err := parsePeerTrust(files[0], files[1], files[2], c.clock.Now)
	if err != nil {
		return err
	}
	if c.peerAddr != nil {
		if err := acceptable(trust.conf, *c.peerAddr); err != nil {
			return err
		}
	}
	c.peer.Store(trust)
	return nil
}

// ClientTLS returns the TLS configuration of the client port, or nil if the port has no TLS.
func (c *Certificates) ClientTLS() *tls.Config {
	if c.client.Load() == nil {
		return nil
	}
	return &tls.Config{
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.client.Load(), nil },
		MinVersion:     tls.VersionTLS12, NextProtos: []string{"http/1.1"},
	}
}

// PeerTLS returns the TLS configuration for both ends of the next peer connection, or nil if the operator supplies no peer certificate.
func (c *Certificates) PeerTLS() *tls.Config {
	if trust := c.peer.Load(); trust != nil {
		return trust.conf
	}
	return nil
}

// parsePeerTrust builds the mutual TLS configuration from the contents of the peer certificate, key and CA files.
func parsePeerTrust(cert, key, ca []byte, now func() time.Time) (*peerTrust, error) {
	own, err := keyPair("tls.peer_cert", cert, key)
	if err != nil {
		return nil, err
	}
	ca = textfile.Decode(ca)
	pool, trust := x509.NewCertPool(), &peerTrust{}
	for block, rest := pem.Decode(ca); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if block.Type != "CERTIFICATE" || err != nil {
			continue // the file may also contain keys and comments
		}
		pool.AddCert(c)
		if c.NotAfter.After(trust.expiry) {
			trust.expiry = c.NotAfter
		}
	}
	if trust.expiry.IsZero() {
		return nil, fmt.Errorf("tls.peer_ca: the file contains no PEM certificate%s", insteadOfPEM(ca))
	}
	trust.conf = &tls.Config{
		Certificates:           []tls.Certificate{*own},
		Time:                   now,
		RootCAs:                pool,
		ClientCAs:              pool,
		ClientAuth:             tls.RequireAndVerifyClientCert,
		MinVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true, // a ticket would outlive the CA that verified the peer
	}
	return trust, nil
}

// keyPair parses a certificate chain and its private key.
func keyPair(setting string, cert, key []byte) (*tls.Certificate, error) {
	cert, key = textfile.Decode(cert), textfile.Decode(key)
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

// insteadOfPEM explains why no certificate or key was found in a file. It returns "" if the reason is unknown.
func insteadOfPEM(b []byte) string {
	block, _ := pem.Decode(b)
	switch _, err := textfile.Plain(b); {
	case len(bytes.TrimSpace(b)) == 0:
		return " (the file is empty)"
	case bytes.HasPrefix(b, []byte{0x30, 0x82}):
		return " (the file is in DER format: convert it to PEM with openssl x509 -inform der or openssl pkey -inform der)"
	case bytes.Contains(b, []byte("ENCRYPTED")):
		return " (passphrase-protected keys are not supported: decrypt the key with openssl pkey -in KEY -out PLAIN)"
	case err != nil && block == nil:
		return " (" + err.Error() + ")"
	}
	return ""
}

// acceptable returns an error if other nodes would reject the peer certificate of a process with the peer address addr. Such a node would
// join the cluster, but be unreachable.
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
