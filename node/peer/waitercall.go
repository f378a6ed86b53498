package peer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"

	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer/certs"
)

// callMagic begins a private connection between two nodes that have no cluster yet. The other node echoes it, and TLS follows. Neither side
// has a certificate that the other knows, so both prove that they have the auth secret, as in [ALPNEnrol].
const callMagic = "Restore1"

// The roles in those proofs differ from the roles in an enrolment, so that neither can be used for the other.
const (
	sideCalls  = "calls"
	sideCalled = "called"
)

// DialWaiter opens an encrypted, authenticated connection to a node that has not joined or created a cluster yet.
func DialWaiter(ctx context.Context, via network.Network, addr string, p Prover) (_ net.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	c, err := network.Dial(ctx, via, addr)
	if err != nil {
		return nil, errors.New(unreached(addr, err))
	}
	stop := context.AfterFunc(ctx, func() { c.Close() })
	defer func() {
		if !stop() && err == nil {
			err = ctx.Err()
		}
		if err != nil {
			c.Close()
		}
	}()
	echo := make([]byte, len(callMagic))
	if _, err = io.WriteString(c, callMagic); err == nil {
		_, err = io.ReadFull(c, echo)
	}
	if err != nil || string(echo) != callMagic {
		return nil, errors.New("it belongs to a cluster, or is still starting")
	}
	secure := tls.Client(c, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true}) //nolint:gosec // the proof authenticates the session
	if err = secure.HandshakeContext(ctx); err == nil {
		err = prove(secure, sideCalls, p)
	}
	if err == nil {
		err = checkProof(secure, sideCalled, p)
	}
	return secure, err
}

func acceptCall(ctx context.Context, c net.Conn, p Prover) (net.Conn, error) {
	own, err := certs.NewAuthority("waiting")
	if err != nil {
		return nil, err
	}
	key, err := x509.ParsePKCS8PrivateKey(own.Key)
	if err != nil {
		return nil, err
	}
	if _, err := io.WriteString(c, callMagic); err != nil {
		return nil, err
	}
	secure := tls.Server(c, &tls.Config{
		MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true, Certificates: []tls.Certificate{{Certificate: [][]byte{own.Certificate}, PrivateKey: key}},
	})
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	if err := checkProof(secure, sideCalls, p); err != nil {
		_, _ = secure.Write(joinParts(nil)) // an empty proof tells the caller why
		return nil, err
	}
	return secure, prove(secure, sideCalled, p)
}

func prove(c *tls.Conn, side string, p Prover) error {
	text, err := boundText(c, side, nil)
	if err == nil {
		_, err = c.Write(joinParts(p.Prove(text)))
	}
	return err
}

func checkProof(c *tls.Conn, side string, p Prover) error {
	text, err := boundText(c, side, nil)
	if err != nil {
		return err
	}
	proof, err := readPart(c, proofBytesMax)
	if err == nil && !p.Proves(text, proof) {
		err = ErrOtherSecret
	}
	return err
}
