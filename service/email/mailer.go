// Package email renders messages and submits them to an SMTP server. It has no queue: callers keep what must be retried.
//
// Invariants:
//
//	E1  The password and the messages travel over verified TLS, unless the server is on loopback or email.insecure is set.
//	E2  The text of a [Message] never becomes a header or markup.
//	E3  Errors contain neither the password nor the recipient's address, so callers may log them.
//	E4  A paused mailer opens no connection.
package email

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"os"
	"strings"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/textfile"
)

// ConnectionsMax is the number of messages that a mailer sends at the same time. Further calls of [Mailer.Send] wait. Providers allow an
// account only a few connections.
const ConnectionsMax = 3

const errorRunesMax = 400 // an error must fit in the status report of a front-end

// Mailer sends email. It is safe for concurrent use. A nil Mailer means that email is disabled.
type Mailer struct {
	settings
	paused      func() error
	password    atomic.Pointer[string]
	connections chan struct{} // a semaphore
	attempts    *prometheus.CounterVec
	trouble     atomic.Pointer[trouble] // the failure of the last attempt, or nil
}

// New returns a mailer, or nil if email is not configured. While paused returns an error, the mailer sends nothing; paused may be nil.
// The caller passes the contents of the password file to [Mailer.SetPassword].
func New(cfg Config, paused func() error) (*Mailer, error) {
	if cfg.disabled() {
		return nil, nil
	}
	s, err := cfg.parse()
	if err != nil {
		return nil, err
	}
	if paused == nil {
		paused = func() error { return nil }
	}
	s.server.dial = new(net.Dialer).DialContext
	m := &Mailer{settings: s, paused: paused, connections: make(chan struct{}, ConnectionsMax), attempts: newAttempts()}
	m.password.Store(new(""))
	return m, nil
}

// SetPassword takes the password for new connections from the contents of the password file.
func (m *Mailer) SetPassword(file []byte) error {
	if doubt := textfile.Doubt(file); doubt != "" {
		return fmt.Errorf("email.password_file: %s", doubt)
	}
	password := textfile.Word(file)
	if password == "" || strings.ContainsAny(password, "\r\n\x00") {
		return errors.New("email.password_file: the file must contain the password as a single line of text")
	}
	m.password.Store(&password)
	return nil
}

// Link returns the public URL of a path, such as "/#reset=TOKEN". The caller escapes the path.
func (m *Mailer) Link(pathAndFragment string) string {
	return m.site.String() + "/" + strings.TrimPrefix(pathAndFragment, "/")
}

// Site returns the name by which messages refer to this server: the display name in email.from, or else the host of the public URL.
func (m *Mailer) Site() string {
	if m.from.Name != "" {
		return m.from.Name
	}
	return m.site.Hostname()
}

// Send returns once the SMTP server has accepted the message. [FailureOf] classifies its errors.
func (m *Mailer) Send(ctx context.Context, msg Message) error {
	if err := m.paused(); err != nil {
		return err
	}
	to, err := ParseAddress(msg.To)
	if err != nil {
		return &sendError{rejected, err.Error()}
	}
	select {
	case m.connections <- struct{}{}:
		defer func() { <-m.connections }()
	case <-ctx.Done():
		return fmt.Errorf("SMTP server %s: waiting for a free connection: %w", m.server.address(), ctx.Err())
	}
	data, err := m.compose(to, msg)
	if err != nil {
		return &sendError{deferred, "render the email: " + err.Error()}
	}
	at, err := m.deliver(ctx, to, data, msg.Outdated)
	if errors.Is(err, ErrOutdated) {
		return err
	}
	if err != nil {
		if errors.Is(ctx.Err(), context.Canceled) {
			return ctx.Err()
		}
		err = &sendError{classify(at, err), fmt.Sprintf("SMTP server %s: %s: %s", m.server.address(), at, m.redact(m.server.explain(at, err)))}
	}
	m.record(err)
	return err
}

// explain describes an error, with advice for the usual mistakes in the settings.
func (s server) explain(at step, err error) string {
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		return fmt.Sprintf("%d %s", reply.Code, reply.Msg)
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return err.Error() + " (for a private CA, set SSL_CERT_FILE)"
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok && s.implicitTLS {
		return "this port does not use implicit TLS: use smtp:// instead of smtps://"
	}
	text := err.Error()
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, net.ErrClosed) { // the caller's deadline closes the connection
		text = "the server did not respond in time"
	} else if errors.Is(err, io.EOF) {
		text = "the server closed the connection"
	}
	if at == stepGreeting && !s.implicitTLS {
		text += " (if this port uses implicit TLS, use smtps://)"
	}
	return text
}

// redact removes what a server may quote in its reply: the password, and every address except the sender's.
func (m *Mailer) redact(text string) string {
	if password := *m.password.Load(); password != "" {
		encode := base64.StdEncoding.EncodeToString
		for _, secret := range []string{encode([]byte("\x00" + m.server.user + "\x00" + password)), encode([]byte(password)), password} {
			text = strings.ReplaceAll(text, secret, "(hidden)")
		}
	}
	text = anyAddress.ReplaceAllStringFunc(text, func(address string) string {
		if address == m.from.Address {
			return address
		}
		return "recipient"
	})
	return oneLine(text, errorRunesMax)
}
