package peer

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// probeTimeout limits each probe that identifies what is listening at an address.
const probeTimeout = time.Second

// Diagnose determines why the node at addr could not be contacted, and returns an error with advice for the operator.
// The argument `dial` is the dialer that failed, and `secure` specifies whether that dialer uses operator-supplied
// certificates.
//
// The error code is "unavailable" if nothing is listening, "timeout" if the listener does not respond, and "invalid" if
// the address or the certificates must be changed. Diagnose sends no secrets and does not trust the data that it reads.
func Diagnose(ctx context.Context, via network.Network, dial Dialer, secure bool, addr string) *chat.Error {
	wrong := func(format string, args ...any) *chat.Error {
		return chat.E("connect", chat.Invalid, fmt.Sprintf(format, args...), nil)
	}
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return wrong("%q is not a valid peer address: use HOST:PORT with the node's peer port (7401 by default)", addr)
	}
	c, err := network.Dialer(via, probeTimeout)(ctx, "tcp", addr)
	if err != nil {
		return chat.E("connect", chat.Unavailable, unreached(addr, err), nil)
	}
	c.Close() // the dial only checks that something is listening
	protocol, hasTLS := tlsAt(ctx, via, addr)
	if protocol == ALPNEnrol {
		return amongEnrolled(ctx, dial, secure, addr)
	}
	if secure {
		if text := refusedTLS(ctx, dial, addr); text != "" {
			return chat.E("connect", chat.Invalid, text, nil)
		}
	}
	const port = "%s is a port for clients: use that node's peer port (7401 by default), which it prints in its \"ready client=… peer=…\" line"
	switch {
	case hasTLS && protocol != ALPN, !hasTLS && speaksHTTP(ctx, via, addr):
		return wrong(port, addr)
	case hasTLS && !secure:
		return wrong("the node at %s uses TLS between nodes, but this node does not: give --tls-peer-cert, --tls-peer-key and --tls-peer-ca", addr)
	case !hasTLS && secure && speaksPlainly(ctx, via, addr):
		return wrong("this node uses TLS between nodes, but the node at %s does not: set --tls-peer-cert, "+
			"--tls-peer-key and --tls-peer-ca on all nodes or on none", addr)
	}
	return chat.E("connect", chat.Timeout, fmt.Sprintf("%s accepts connections but does not respond as a chatnode peer: the node may still be starting, "+
		"or another program may be using the port", addr), nil)
}

// amongEnrolled is the variant of [Diagnose] for a node whose cluster issues its own certificates. Such certificates
// are renewed automatically, so a certificate problem is reported as temporary.
func amongEnrolled(ctx context.Context, dial Dialer, secure bool, addr string) *chat.Error {
	if secure {
		return chat.E("connect", chat.Invalid, fmt.Sprintf("the cluster at %s issues its own peer certificates: remove --tls-peer-cert, "+
			"--tls-peer-key and --tls-peer-ca", addr), nil)
	}
	why := "the node did not respond in time"
	err := opens(ctx, dial, addr)
	if refusal, ok := errors.AsType[certs.Refusal](err); ok {
		why = refusal.Error()
	} else if refusedThere(err) {
		why = "the node rejected this process's certificate: check that certificate renewal works and that the clocks are synchronized"
	}
	return chat.E("connect", chat.Unavailable, fmt.Sprintf("cannot connect to the node at %s: %s", addr, why), nil)
}

// unreached returns advice for a failed TCP connection attempt.
func unreached(addr string, err error) string {
	host, _, _ := net.SplitHostPort(addr) // already validated
	if e, ok := errors.AsType[*net.DNSError](err); ok && !e.IsTimeout {
		return fmt.Sprintf("cannot resolve the host name %s (%s)", host, e.Err)
	}
	if errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Sprintf("nothing is listening at %s (connection refused): check that the node is running and that this is its peer port", addr)
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return fmt.Sprintf("connecting to %s timed out: check that the machine is up and that no firewall blocks the port", addr)
	}
	return fmt.Sprintf("cannot connect to %s: %v", addr, err)
}

// opens opens a connection and returns the error of the dial or the first read.
func opens(ctx context.Context, dial Dialer, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	c, err := dial(ctx, addr)
	if err == nil {
		defer c.Close()                                     // no data was sent
		_ = c.SetReadDeadline(time.Now().Add(probeTimeout)) // if this fails, so does the read
		_, err = c.Read(make([]byte, 1))                    // in TLS 1.3, a rejection arrives after the handshake
	}
	return err
}

// certificateAlerts are the TLS alerts that reject a certificate (RFC 8446, section 6.2): bad, unsupported, revoked,
// expired or unknown certificate, unknown CA, and certificate required.
var certificateAlerts = []tls.AlertError{42, 43, 44, 45, 46, 48, 116}

// refusedThere reports whether the remote side rejected this process's certificate with a TLS alert.
func refusedThere(err error) bool {
	e, ok := errors.AsType[*net.OpError](err)
	// Package tls does not export the type of a received alert, but the alert's error text matches the text of the corresponding
	// AlertError.
	return ok && e.Op == "remote error" && slices.ContainsFunc(certificateAlerts, func(a tls.AlertError) bool { return e.Err.Error() == a.Error() })
}

// refusedTLS returns the reason why either side rejects the other's certificate, or "" if neither does.
func refusedTLS(ctx context.Context, dial Dialer, addr string) string {
	err := opens(ctx, dial, addr)
	if e, ok := errors.AsType[x509.HostnameError](err); ok {
		return fmt.Sprintf("the certificate of the node at %s is not valid for %s: connect to a name that the certificate lists, "+
			"or reissue the certificate", addr, e.Host)
	}
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Sprintf("cannot verify the certificate of the node at %s (%v): all nodes need certificates signed by the CA in --tls-peer-ca", addr, e.Err)
	}
	if refusedThere(err) {
		return fmt.Sprintf("the node at %s rejected this node's certificate (%v): all nodes need certificates signed by the CA in --tls-peer-ca", addr, err)
	}
	return ""
}

// tlsAt returns the ALPN protocol that the port negotiates. If the port does not accept TLS, the result `ok` is false.
func tlsAt(ctx context.Context, via network.Network, addr string) (protocol string, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	raw, err := network.Dial(ctx, via, addr)
	if err != nil {
		return "", false
	}
	host, _, _ := net.SplitHostPort(addr) // already validated
	c := tls.Client(raw, &tls.Config{
		ServerName:         host,
		InsecureSkipVerify: true, // no data is sent on this connection
		MinVersion:         tls.VersionTLS12, NextProtos: []string{ALPNEnrol, ALPN, "http/1.1"},
	})
	defer c.Close() //nolint:errcheck // no data was sent
	if c.HandshakeContext(ctx) != nil {
		return "", false
	}
	return c.ConnectionState().NegotiatedProtocol, true
}

// speaksHTTP reports whether the port responds to a plaintext HTTP/1.1 request. This is also true of an HTTPS port,
// which sends an error response.
func speaksHTTP(ctx context.Context, via network.Network, addr string) bool {
	c, err := network.Dialer(via, probeTimeout)(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	defer c.Close()                                 // the probe is finished
	_ = c.SetDeadline(time.Now().Add(probeTimeout)) // if this fails, so does the read
	if _, err := io.WriteString(c, "GET /healthz HTTP/1.1\r\nHost: "+addr+"\r\nConnection: close\r\n\r\n"); err != nil {
		return false
	}
	line, _ := bufio.NewReaderSize(io.LimitReader(c, 1<<10), 1<<10).ReadString('\n')
	return strings.HasPrefix(line, "HTTP/1.")
}

// speaksPlainly reports whether a node of any cluster responds in plaintext.
func speaksPlainly(ctx context.Context, via network.Network, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	_, err := MeetAt(ctx, plainDialer(via), addr, "", shard.Node{}, 0)
	return chat.CodeOf(err) == chat.WrongClust
}
