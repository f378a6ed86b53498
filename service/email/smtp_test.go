package email_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

var hello = email.Message{To: "ann@example.org", Subject: "Hello"}

func TestTLS(t *testing.T) {
	pem := emailtest.SelfSigned(t)
	cert, err := tls.X509KeyPair(pem, pem)
	if err != nil {
		t.Fatal(err)
	}
	starttls := emailtest.Options{TLS: &tls.Config{Certificates: []tls.Certificate{cert}}}
	implicit := emailtest.Options{TLS: starttls.TLS, ImplicitTLS: true}
	const remote, remoteTLS = "smtp://u@mail.example.org", "smtps://u@mail.example.org"
	for name, tt := range map[string]struct {
		url, refusal, want string
		server             emailtest.Options
		roots              []byte
		insecure           bool
	}{
		"STARTTLS":             {url: remote, server: starttls, roots: pem},
		"implicit":             {url: remoteTLS, server: implicit, roots: pem},
		"not offered":          {url: remote, want: "does not offer TLS"},
		"declined":             {url: remote, server: starttls, roots: pem, refusal: "454 TLS not available", want: "454"},
		"unknown CA":           {url: remote, server: starttls, want: "SSL_CERT_FILE"},
		"implicit, unknown CA": {url: remoteTLS, server: implicit, want: "SSL_CERT_FILE"},
		"wrong name":           {url: "smtp://u@localhost.example.org", server: starttls, roots: pem, want: "not localhost.example.org"},
		"wrong scheme":         {url: remoteTLS, server: starttls, want: "use smtp://"},
		"insecure, plain":      {url: remote, insecure: true},
		"insecure, unknown CA": {url: remote, server: starttls, insecure: true},
		"loopback, plain":      {url: "smtp://u@127.0.0.2"},
		"loopback, unknown CA": {url: "smtp://u@localhost", server: starttls},
		"loopback, declined":   {url: "smtp://u@[::1]", server: starttls, refusal: "454 TLS not available"},
	} {
		t.Run(name, func(t *testing.T) {
			tt.server.User, tt.server.Password, tt.server.Extensions = "u", "hunter2", []string{"AUTH PLAIN"}
			s := emailtest.Start(t, tt.server)
			s.Refuse("STARTTLS", tt.refusal)
			m := newMailer(t, email.Config{SMTPURL: tt.url, PasswordFile: "file", Insecure: tt.insecure})
			m.Redirect(func(string) (net.Conn, error) { return net.Dial("tcp", s.Addr) }, tt.roots)
			expectOutage(t, errors.Join(m.SetPassword([]byte("hunter2")), m.Send(t.Context(), hello)), tt.want)
			if session := fmt.Sprint(s.Commands()); strings.Contains(session, "AUTH PLAIN") != (tt.want == "") {
				t.Errorf("unexpected session: %q", session)
			}
		})
	}
}

// expectOutage expects an outage with the given text, or success if the text is empty.
func expectOutage(t *testing.T, err error, want string) {
	t.Helper()
	if want == "" && err != nil || want != "" && (email.FailureOf(err) != email.Outage || !strings.Contains(err.Error(), want)) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestAuthentication(t *testing.T) {
	const password = "pä55 w%rd"
	for _, tt := range []struct{ offer, file, refusal, want string }{
		{offer: "AUTH CRAM-MD5 PLAIN", file: password},
		{offer: "AUTH XOAUTH2 LOGIN", file: "\ufeff" + password + "\r\n"},
		{offer: "AUTH LOGIN", file: "wrong", want: "AUTH: 535 5.7.8"},
		{offer: "AUTH XOAUTH2", file: password, want: "offers only XOAUTH2"},
		{offer: "8BITMIME", file: password, want: "does not offer authentication"},
		{offer: "AUTH PLAIN", file: password, refusal: "535 " + password + " is wrong", want: "535 (hidden) is wrong"},
	} {
		s := emailtest.Start(t, emailtest.Options{User: "chat@example.org", Password: password, Extensions: []string{tt.offer}})
		s.Refuse("AUTH", tt.refusal)
		m := newMailer(t, email.Config{SMTPURL: "smtp://chat%40example.org@" + s.Addr, PasswordFile: "file"})
		expectOutage(t, errors.Join(m.SetPassword([]byte(tt.file)), m.Send(t.Context(), hello)), tt.want)
	}
}

func TestFailures(t *testing.T) {
	const to = "sender.relay@example.org" // its words must not influence the result
	s := emailtest.Start(t, emailtest.Options{})
	m := s.Mailer(t)
	for _, tt := range []struct {
		trigger, reply string
		want           email.Failure
		inStatus       bool
	}{
		{"CONNECT", "554 No service", email.Outage, true},
		{"EHLO", "421 4.7.0 Try again later", email.Throttled, true},
		{"MAIL", "550 5.1.1 No such user", email.Outage, true},
		{to, "421 4.3.2 Shutting down", email.Outage, true},
		{to, "530 5.7.0 Authentication required", email.Outage, true},
		{to, "554 5.7.1 <" + to + ">: Relay access denied", email.Deferred, true},
		{to, "454 4.7.1 Relay access denied", email.Deferred, true},
		{to, "550 relay not permitted", email.Deferred, true},
		{to, "550 Invalid recipient", email.Rejected, false},
		{to, "550 SMTP AUTH is required", email.Deferred, true},
		{to, "550 Zugriff verweigert", email.Deferred, true},
		{to, "550 5.1.0 <chat@example.org>: Sender address rejected: User unknown", email.Deferred, true},
		{to, "550-No such user\r\n550 Sender verify failed", email.Deferred, true},
		{".", "554 Message rejected: " + to + " is not verified", email.Deferred, true},
		{"DATA", "550 5.4.5 Daily sending limit exceeded", email.Outage, true},
		{".", "451 4.3.0 Queue file write error", email.Throttled, true},
		{to, "450 4.2.0 Greylisted", email.Deferred, false},
		{to, "552 5.2.2 Over quota", email.Deferred, false},
		{to, "550 5.1.1 <" + to + ">: User unknown in relay recipient table", email.Rejected, false},
		{to, "550 No such user " + strings.ToUpper(to), email.Rejected, false},
		{to, "556 5.1.10 Null MX", email.Rejected, false},
		{".", "550 5.1.1 No such user", email.Rejected, false},
		{"QUIT", "garbage", 0, false},
	} {
		s.Refuse(tt.trigger, tt.reply)
		err := m.Send(t.Context(), email.Message{To: to})
		s.Refuse(tt.trigger, "")
		if got := email.FailureOf(err); got != tt.want || (m.Status().Error != "") != tt.inStatus {
			t.Errorf("%q: got failure %d and status %+v, want %d", tt.reply, got, m.Status(), tt.want)
		}
		if err != nil && (!strings.Contains(err.Error(), ": "+tt.reply[:3]) || strings.Contains(strings.ToLower(err.Error()), to)) {
			t.Errorf("%q: the error lacks the code or contains the address: %v", tt.reply, err)
		}
	}
}

func TestEnvelope(t *testing.T) {
	for _, tt := range []struct{ site, to, want string }{
		{"https://chat.example.org:8443", "ann@bücher.example", "EHLO chat.example.org|MAIL FROM:<chat@example.org>|RCPT TO:<ann@xn--bcher-kva.example>"},
		{"http://localhost", "jörg@example.org", "EHLO [127.0.0.1]|MAIL FROM:<chat@example.org> SMTPUTF8|RCPT TO:<jörg@example.org>"},
	} {
		s := emailtest.Start(t, emailtest.Options{Extensions: []string{"SMTPUTF8"}})
		err := newMailer(t, email.Config{SMTPURL: "smtp://" + s.Addr, PublicURL: tt.site}).Send(t.Context(), email.Message{To: tt.to})
		if got := strings.Join(s.Commands(), "|"); err != nil || !strings.HasPrefix(got, tt.want) {
			t.Errorf("got %s (error: %v), want %s", got, err, tt.want)
		}
	}
	err := emailtest.Start(t, emailtest.Options{}).Mailer(t).Send(t.Context(), email.Message{To: "jörg@example.org"})
	if email.FailureOf(err) != email.Rejected {
		t.Errorf("without SMTPUTF8: %v", err)
	}
}

func TestPausedMailerSendsNothing(t *testing.T) {
	s := emailtest.Start(t, emailtest.Options{})
	m, err := email.New(s.Config(), email.Deps{Paused: func() error { return errors.New("restored") }})
	if err != nil {
		t.Fatal(err)
	}
	expectOutage(t, m.Send(t.Context(), hello), "restored")
	if got := s.Commands(); len(got) > 0 {
		t.Errorf("the server received %q", got)
	}
}

// scripted returns a mailer whose server writes a fixed text and then hangs. Its goroutines end only when the mailer closes the connection.
func scripted(t *testing.T, replies string, dials *atomic.Int32) *email.Mailer {
	t.Helper()
	m := newMailer(t, email.Config{Insecure: true})
	m.Redirect(func(string) (net.Conn, error) {
		dials.Add(1)
		client, server := net.Pipe()
		go io.Copy(io.Discard, server)
		go io.WriteString(server, replies)
		return client, nil
	}, nil)
	return m
}

func TestServerThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		replies := slices.Collect(strings.Lines("220 a\r\n250 b\r\n250 c\r\n250 d\r\n354 e\r\n250 f\r\n"))
		for i := range replies {
			m := scripted(t, strings.Join(replies[:i], ""), new(atomic.Int32))
			expectOutage(t, m.Send(t.Context(), hello), "did not respond in time")
			time.Sleep(time.Hour)
			if s := m.Status(); s.Error != "" {
				t.Errorf("an old failure is still shown: %+v", s)
			}
		}
		expectOutage(t, scripted(t, strings.Join(replies, ""), new(atomic.Int32)).Send(t.Context(), hello), "") // only QUIT hangs
		expectOutage(t, scripted(t, strings.Repeat("220-endless....\n", 1<<15), new(atomic.Int32)).Send(t.Context(), hello), "closed the connection")
	})
}

func TestConnectionsAreBoundedAndCancelable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dials atomic.Int32
		var senders sync.WaitGroup
		m, begin := scripted(t, "", &dials), time.Now()
		ctx, cancel := context.WithCancel(t.Context())
		for range 100 {
			senders.Go(func() { expectOutage(t, m.Send(ctx, hello), "canceled") })
		}
		synctest.Wait()
		if got := dials.Load(); got != 3 {
			t.Errorf("%d connections are open", got)
		}
		cancel()
		senders.Wait()
		if time.Since(begin) > 0 || m.Status().Error != "" {
			t.Errorf("canceling took %v and left the status %+v", time.Since(begin), m.Status())
		}
	})
}
