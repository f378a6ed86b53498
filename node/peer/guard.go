package peer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// Guard applies the TLS policy to a process's inbound and outbound peer connections. The zero value uses no TLS.
type Guard struct {
	Own  func() *tls.Config // returns the operator-supplied TLS settings for each connection; may be nil or return nil
	Keys *certs.Keyring     // cluster-issued certificates; nil with operator-supplied ones

	Network network.Network // nil means the real network
}

func (g Guard) own() *tls.Config {
	if g.Own == nil {
		return nil
	}
	return g.Own()
}

func (g Guard) mode() shard.TLSMode {
	if g.Keys == nil {
		return shard.TLSOff
	}
	return g.Keys.Mode()
}

func (g Guard) track(c net.Conn, other *x509.Certificate) {
	if g.Keys != nil {
		g.Keys.Track(c, other)
	}
}

// Dialer returns a dialer for one protocol of the peer port. Each connection uses TLS if the cluster's TLS mode calls
// for TLS when the connection is opened.
func (g Guard) Dialer(protocol string) Dialer {
	if g.own() != nil {
		return TLSDialer(g.Network, g.Own, protocol)
	}
	return func(ctx context.Context, addr string) (net.Conn, error) {
		var own *tls.Certificate
		if mode := g.mode(); mode >= shard.TLSPreferred {
			if own = g.Keys.Own(); own == nil && mode == shard.TLSRequired {
				return nil, certs.ErrNone
			}
		}
		ctx, cancel := context.WithTimeout(ctx, connectTime)
		defer cancel()
		raw, err := network.Dial(ctx, g.Network, addr)
		if err != nil {
			return nil, err
		}
		if own == nil {
			g.track(raw, nil)
			return raw, nil
		}
		t := secure(tls.Client, raw, &tls.Config{
			Certificates: []tls.Certificate{*own}, NextProtos: []string{protocol}, MinVersion: tls.VersionTLS13,
			InsecureSkipVerify: true, VerifyConnection: g.verifyServer, // the certificate identifies a node, not a host name
		})
		if err := t.HandshakeContext(ctx); err != nil {
			return nil, errors.Join(err, raw.Close())
		}
		g.track(raw, certificateOf(t))
		return t, nil
	}
}

// connectTime bounds a connection attempt to another node.
const connectTime = 3 * time.Second

// verifyServer uses the time that has certainly been reached, so that a node whose clock is far ahead can connect and find that out.
func (g Guard) verifyServer(s tls.ConnectionState) error {
	name, err := g.Keys.Valid(s.PeerCertificates[0], g.Keys.Clock.Expiry())
	if err == nil {
		err = g.Keys.Member(name)
	}
	return err
}

// verifyClient verifies the certificate of a connecting process. It accepts a removed node, so that the node can fetch
// the placement map and learn that it was removed.
func (g Guard) verifyClient(s tls.ConnectionState) error {
	_, err := g.Keys.Valid(s.PeerCertificates[0], g.Keys.Clock.Expiry())
	return err
}

// server returns the server TLS configuration for cluster-issued certificates, or nil if this node has no certificate
// yet. A client without a certificate can use only the protocol for requesting one ([ALPNEnrol]).
func (g Guard) server() *tls.Config {
	if g.Keys == nil || g.Keys.Own() == nil {
		return nil
	}
	return &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		conf := &tls.Config{Certificates: []tls.Certificate{*g.Keys.Own()}, MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true}
		if slices.Contains(hello.SupportedProtos, ALPNEnrol) {
			conf.NextProtos, conf.ClientAuth = []string{ALPNEnrol}, tls.RequestClientCert
		} else {
			conf.NextProtos, conf.ClientAuth, conf.VerifyConnection = []string{ALPN, ALPNRaft, ALPNFiles, alpnTunnel}, tls.RequireAnyClientCert, g.verifyClient
		}
		return conf, nil
	}}
}

// Verify returns an error unless the remote side of c has the certificate of the node `id`. There are two exceptions:
// Verify accepts plaintext connections, and it accepts operator-supplied certificates, because those do not identify a
// node.
func (g Guard) Verify(id shard.NodeID, c net.Conn) error {
	other := certificateOf(c)
	if g.Keys == nil || other == nil {
		return nil
	}
	name, _ := certs.NameOf(other) // verified during the handshake
	if id != "" && name.ID != id {
		return certs.Refusal(fmt.Sprintf("the certificate was issued to %s, but %s was expected", name.ID, id))
	}
	return g.Keys.Member(name)
}

// Expecting wraps the dialer `dial`, so that a connection attempt fails unless the remote side is the node `id`.
func (g Guard) Expecting(dial Dialer, id shard.NodeID) Dialer {
	if g.Keys == nil {
		return dial
	}
	return func(ctx context.Context, addr string) (net.Conn, error) {
		c, err := dial(ctx, addr)
		if err != nil {
			return nil, err
		}
		if err := g.Verify(id, c); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

// member returns an error unless the caller's certificate belongs to a cluster node. If the argument `from` is set, the
// certificate must belong to that node.
func (g Guard) member(from string, c net.Conn) error {
	if err := g.Verify(shard.NodeID(from), c); err != nil {
		return chat.E("connect", chat.Forbidden, err.Error(), nil)
	}
	return nil
}
