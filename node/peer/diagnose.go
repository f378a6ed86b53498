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
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// probeTimeout bounds each attempt to find out what listens at an address.
const probeTimeout = time.Second

// Diagnose finds out why the node at addr could not be spoken to, and gives an error that
// says what to do about it. dial is what was used, and secure whether it has the operator's certificates. The
// error has the code unavailable when nobody listens, timeout when somebody does and says
// nothing, and invalid when it takes another address or other certificates.
//
// It sends nothing secret, and believes nothing that it reads.
func Diagnose(ctx context.Context, dial Dialer, secure bool, addr string) *chat.Error {
	wrong := func(format string, args ...any) *chat.Error {
		return chat.E("connect", chat.Invalid, fmt.Sprintf(format, args...), nil)
	}
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return wrong("%q is not a valid peer address: use HOST:PORT with the node's peer port (7401 by default)", addr)
	}
	plain := net.Dialer{Timeout: probeTimeout}
	c, err := plain.DialContext(ctx, "tcp", addr)
	if err != nil {
		return chat.E("connect", chat.Unavailable, unreached(addr, err), nil)
	}
	c.Close() // it has shown that somebody listens
	protocol, hasTLS := tlsAt(ctx, addr)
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
	case hasTLS && protocol != ALPN, !hasTLS && speaksHTTP(ctx, addr):
		return wrong(port, addr)
	case hasTLS && !secure:
		return wrong("the node at %s uses TLS between nodes, but this node does not: give --tls-peer-cert, --tls-peer-key and --tls-peer-ca", addr)
	case !hasTLS && secure && speaksPlainly(ctx, addr):
		return wrong("this node uses TLS between nodes, but the node at %s does not: set --tls-peer-cert, "+
			"--tls-peer-key and --tls-peer-ca on all nodes or on none", addr)
	}
	return chat.E("connect", chat.Timeout, fmt.Sprintf("%s accepts connections but does not respond as a chatnode peer: the node may still be starting, "+
		"or another program may be using the port", addr), nil)
}

// amongEnrolled is [Diagnose] for a node whose cluster makes its own certificates. Those renew themselves,
// so that what is wrong with them may pass.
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

// unreached says what to look at when nobody could be connected to.
func unreached(addr string, err error) string {
	host, _, _ := net.SplitHostPort(addr) // it was dialed
	if e, ok := errors.AsType[*net.DNSError](err); ok && !e.IsTimeout {
		return fmt.Sprintf("cannot resolve the host name %s", host)
	}
	if errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Sprintf("nobody listens at %s (connection refused): check that the node is running and that this is its peer port", addr)
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return fmt.Sprintf("connecting to %s timed out: check that the machine is up and that no firewall blocks the port", addr)
	}
	return fmt.Sprintf("cannot connect to %s: %v", addr, err)
}

// opens gives the error that a new connection ends with.
func opens(ctx context.Context, dial Dialer, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	c, err := dial(ctx, addr)
	if err == nil {
		defer c.Close()                                     // nothing was said
		_ = c.SetReadDeadline(time.Now().Add(probeTimeout)) // reading tells
		_, err = c.Read(make([]byte, 1))                    // a certificate is refused after the handshake
	}
	return err
}

// certificateAlerts are the TLS alerts that reject a certificate (RFC 8446, section 6.2): bad, unsupported, revoked,
// expired or unknown certificate, unknown CA, and certificate required.
var certificateAlerts = []tls.AlertError{42, 43, 44, 45, 46, 48, 116}

// refusedThere reports whether the remote side rejected this process's certificate with a TLS alert.
func refusedThere(err error) bool {
	e, ok := errors.AsType[*net.OpError](err)
	// Package tls does not export the type of a received alert, but formats it like the corresponding AlertError.
	return ok && e.Op == "remote error" && slices.ContainsFunc(certificateAlerts, func(a tls.AlertError) bool { return e.Err.Error() == a.Error() })
}

// refusedTLS says why one end refuses the other's certificate, "" when it does not.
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

// tlsAt asks which protocol a port speaks by TLS.
func tlsAt(ctx context.Context, addr string) (protocol string, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	d := tls.Dialer{Config: &tls.Config{
		InsecureSkipVerify: true, // nothing is said to whoever it is
		MinVersion:         tls.VersionTLS12, NextProtos: []string{ALPNEnrol, ALPN, "http/1.1"},
	}}
	c, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return "", false
	}
	defer c.Close() // nothing was said
	return c.(*tls.Conn).ConnectionState().NegotiatedProtocol, true
}

// speaksHTTP reports whether a port answers HTTP/1.1 without TLS. A port that wants TLS
// does so, too, to say that.
func speaksHTTP(ctx context.Context, addr string) bool {
	c, err := (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	defer c.Close()                                 // it has told what it is
	_ = c.SetDeadline(time.Now().Add(probeTimeout)) // reading tells
	if _, err := io.WriteString(c, "GET /healthz HTTP/1.1\r\nHost: "+addr+"\r\nConnection: close\r\n\r\n"); err != nil {
		return false
	}
	line, _ := bufio.NewReaderSize(io.LimitReader(c, 1<<10), 1<<10).ReadString('\n')
	return strings.HasPrefix(line, "HTTP/1.")
}

// speaksPlainly reports whether a node of some cluster answers without TLS.
func speaksPlainly(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	_, err := MeetAt(ctx, nil, addr, "", shard.Node{}, 0)
	return chat.CodeOf(err) == chat.WrongClust
}
