// Package email renders messages and submits them to an SMTP server. It has no queue: callers keep what must be retried.
//
// Invariants:
//
//	E1  The password and the messages travel over verified TLS, unless the server is on loopback or email.insecure is set.
//	E2  The text of a [Message] never becomes a header or markup.
//	E3  Errors contain neither the password nor the recipient's address, so callers may log them.
//	E4  A paused mailer opens no connection.
//	E5  Every connection has a lease from a [Limiter].
package email

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/textproto"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/net/stall"
)

const (
	errorRunesMax = 400 // an error must fit in the status report of a front-end
	attemptsMax   = 7   // the pauses between them add up to a minute or more
)

// Mailer sends email. It is safe for concurrent use. A nil Mailer means that email is disabled.
type Mailer struct {
	settings
	config   Config
	paused   func() error
	name     func() string // of the workspace
	cluster  ReadFunc      // reaches the cluster's limiter; may be nil
	limiter  Limiter       // applies while the cluster's limiter is unavailable
	attempts *prometheus.CounterVec
	trouble  atomic.Pointer[trouble] // the failure of the last attempt, or nil

	password, refreshToken atomic.Pointer[string]
	token                  atomic.Pointer[accessToken]
}

// Deps are the dependencies of a [Mailer]. All are optional.
type Deps struct {
	Paused    func() error  // returns an error while no email may be sent
	Cluster   ReadFunc      // reaches the cluster's limiter; without it, the limits apply to this mailer alone
	Workspace func() string // returns the workspace's name, or ""
	Network   network.Network
	Clock     *clustertime.Clock
}

// New returns a Mailer, or nil if email is disabled. The caller passes the contents of the files to [Mailer.SetPassword] and
// [Mailer.SetRefreshToken].
func New(cfg Config, deps Deps) (*Mailer, error) {
	if cfg.disabled() {
		return nil, nil
	}
	s, err := cfg.parse()
	if err != nil {
		return nil, err
	}
	if deps.Paused == nil {
		deps.Paused = func() error { return nil }
	}
	if deps.Workspace == nil {
		deps.Workspace = func() string { return "" }
	}
	s.server.dial = cmp.Or(deps.Network, network.OS).DialContext
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.DialContext = network.Dialer(deps.Network, 30*time.Second)
	transport.HTTP2 = stall.Pings(setupTimeout)
	s.server.transport = transport
	m := &Mailer{
		settings: s, config: cfg, paused: deps.Paused, name: deps.Workspace, cluster: deps.Cluster, limiter: Limiter{Clock: deps.Clock}, attempts: newAttempts(),
	}
	m.password.Store(new(""))
	m.refreshToken.Store(new(""))
	return m, nil
}

// SetPassword takes the password or client secret for new connections from the contents of its file.
func (m *Mailer) SetPassword(file []byte) error {
	return m.setSecret(&m.password, "email.password_file", file)
}

// SetRefreshToken takes the OAuth refresh token from the contents of its file.
func (m *Mailer) SetRefreshToken(file []byte) error {
	return m.setSecret(&m.refreshToken, "email.oauth.refresh_token_file", file)
}

func (m *Mailer) setSecret(into *atomic.Pointer[string], setting string, file []byte) error {
	if doubt := secretfile.Doubt(file); doubt != "" {
		return fmt.Errorf("%s: %s", setting, doubt)
	}
	secret := secretfile.Word(file)
	if secret == "" || strings.ContainsAny(secret, "\r\n\x00") {
		return fmt.Errorf("%s: the file must contain the secret as a single line of text", setting)
	}
	into.Store(&secret)
	m.token.Store(nil)
	return nil
}

// Connections returns the number of emails that the cluster may submit at the same time.
func (m *Mailer) Connections() int { return m.config.Connections }

// Link returns the public URL of a path, such as "/#reset=TOKEN". The caller escapes the path.
func (m *Mailer) Link(pathAndFragment string) string {
	return m.site.String() + "/" + strings.TrimPrefix(pathAndFragment, "/")
}

// Site returns the name by which messages refer to this server: the workspace's name, the display name in email.from, or else the host
// of the public URL.
func (m *Mailer) Site() string {
	return cmp.Or(m.name(), m.from.Name, m.site.Hostname())
}

// Send returns once the SMTP server has accepted the message. It waits for its turn, and retries while the server throttles the cluster.
// [FailureOf] classifies its errors.
func (m *Mailer) Send(ctx context.Context, msg Message) error {
	if err := m.paused(); err != nil {
		return err
	}
	to, err := ParseAddress(msg.To)
	if err != nil {
		return &sendError{rejected, err.Error()}
	}
	deadline := time.Now().Add(cmp.Or(msg.Patience, throttleMax))
	for attempt := 1; ; attempt++ {
		t := m.newTurn(msg.Priority)
		if err = t.await(ctx, deadline); err == nil {
			err = t.hold(ctx, func() error { return m.submit(ctx, to, msg) })
		} else if resultOf(err) == blocked {
			m.report(err)
		}
		t.ask(ctx, release)
		// A password reset stays in the queue even while the sender is blocked, so that it gets the first turn afterwards.
		again := t.result == throttled && msg.Priority != Test || t.result == blocked && msg.Priority == Reset
		if !again || attempt == attemptsMax || time.Now().After(deadline) {
			return err
		}
	}
}

// submit makes one attempt.
func (m *Mailer) submit(ctx context.Context, to string, msg Message) error {
	data, err := m.compose(to, msg)
	if err != nil {
		return &sendError{deferred, "render the email: " + err.Error()}
	}
	at := stepToken
	credential, err := m.credential(ctx)
	if err == nil {
		at, err = m.deliver(ctx, credential, to, data, msg.Outdated)
	}
	if errors.Is(err, ErrOutdated) {
		return err
	}
	if err != nil {
		if errors.Is(ctx.Err(), context.Canceled) {
			return ctx.Err()
		}
		text := m.redact(m.server.explain(at, err), credential)
		err = &sendError{classify(at, err, m.from.Address), fmt.Sprintf("SMTP server %s: %s: %s", m.server.address(), at, text)}
	}
	m.attempts.WithLabelValues(string(resultOf(err))).Inc()
	m.report(err)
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

// redact removes what a server may quote in its reply: the credentials, and every address except the sender's.
func (m *Mailer) redact(text, credential string) string {
	user := m.server.user
	plain, xoauth2 := "\x00"+user+"\x00"+credential, "user="+user+"\x01auth=Bearer "+credential+"\x01\x01"
	for _, secret := range []string{plain, xoauth2, credential, *m.password.Load(), *m.refreshToken.Load()} {
		if secret != "" {
			text = strings.NewReplacer(base64.StdEncoding.EncodeToString([]byte(secret)), "(hidden)", secret, "(hidden)").Replace(text)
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
