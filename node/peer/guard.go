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
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// Guard decides about TLS at both ends of a process's peer connections. The zero value has none.
type Guard struct {
	Own  func() *tls.Config // the operator's certificates, asked for each connection; nil, or giving nil, for none
	Keys *certs.Keyring     // the cluster's; nil beside the operator's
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

// Dialer dials peer ports for one protocol, with TLS where it is due at that moment.
func (g Guard) Dialer(protocol string) Dialer {
	if g.own() != nil {
		return TLSDialer(g.Own, protocol)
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
		raw, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
		if err != nil {
			return nil, err
		}
		if own == nil {
			g.track(raw, nil)
			return raw, nil
		}
		t := secure(tls.Client, raw, &tls.Config{
			Certificates: []tls.Certificate{*own}, NextProtos: []string{protocol}, MinVersion: tls.VersionTLS13,
			InsecureSkipVerify: true, VerifyConnection: g.verifyServer, // the certificate names a node, and no host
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

func (g Guard) verifyServer(s tls.ConnectionState) error {
	name, err := g.Keys.Valid(s.PeerCertificates[0], time.Now())
	if err == nil {
		err = g.Keys.Member(name)
	}
	return err
}

// verifyClient lets a removed node through: it may ask for the map, and learn of its removal.
func (g Guard) verifyClient(s tls.ConnectionState) error {
	_, err := g.Keys.Valid(s.PeerCertificates[0], time.Now())
	return err
}

// server configures the accepting end with the cluster's certificates, nil while this node has none.
// Who comes to enrol needs no certificate, and gets no other protocol.
func (g Guard) server() *tls.Config {
	if g.Keys == nil || g.Keys.Own() == nil {
		return nil
	}
	return &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		conf := &tls.Config{Certificates: []tls.Certificate{*g.Keys.Own()}, MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true}
		if slices.Contains(hello.SupportedProtos, ALPNEnrol) {
			conf.NextProtos, conf.ClientAuth = []string{ALPNEnrol}, tls.RequestClientCert
		} else {
			conf.NextProtos, conf.ClientAuth, conf.VerifyConnection = []string{ALPN, ALPNRaft, ALPNFiles}, tls.RequireAnyClientCert, g.verifyClient
		}
		return conf, nil
	}}
}

// Verify refuses a connection whose other end does not have the certificate of that member. The
// operator's certificates name nobody: each opens the port for any node.
func (g Guard) Verify(id shard.NodeID, c net.Conn) error {
	other := certificateOf(c)
	if g.Keys == nil || other == nil {
		return nil
	}
	name, _ := certs.NameOf(other) // the handshake has checked it
	if id != "" && name.ID != id {
		return certs.Refusal(fmt.Sprintf("the certificate was issued to %s, but %s was expected", name.ID, id))
	}
	return g.Keys.Member(name)
}

// Expecting refuses to talk to anybody but one node.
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

// member refuses a caller that is not the member whose name it gives, if it gives one.
func (g Guard) member(from string, c net.Conn) error {
	if err := g.Verify(shard.NodeID(from), c); err != nil {
		return chat.E("connect", chat.Forbidden, err.Error(), nil)
	}
	return nil
}
