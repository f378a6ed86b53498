// Package emailtest provides an in-process SMTP server for tests.
package emailtest

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/email"
)

// Options selects the features of a [Server]. The zero value is an open relay without TLS.
type Options struct {
	TLS            *tls.Config // offer STARTTLS
	ImplicitTLS    bool        // use TLS from the first byte instead
	User, Password string      // require authentication
	Extensions     []string    // further lines of the EHLO reply, such as "AUTH LOGIN"
	Grant          url.Values  // the token request that [Server.ServeHTTP] accepts
	Limits         Limits
	Delay          time.Duration // before the reply to a message
}

// Server is an SMTP server on loopback that records the messages that it accepts.
type Server struct {
	Addr    string
	options Options
	session func(net.Conn) // serves a connection in the background

	mu       sync.Mutex
	replies  map[string]string
	commands []string
	mail     []Mail
	returned map[string]int // the number of messages that Next has returned, by recipient
	arrived  chan struct{}  // closed and replaced when a message arrives
	accepted []time.Time
	open     int // connections
	excess   int
	tokens   map[string]time.Time // the valid XOAUTH2 responses, and until when
}

// Start starts a server, which stops when the test ends.
func Start(tb testing.TB, options Options) *Server {
	tb.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	s := InMemory(tb, options)
	s.Addr = l.Addr().String()
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			s.session(conn)
		}
	})
	tb.Cleanup(func() { l.Close(); accepting.Wait() })
	return s
}

// InMemory returns a server that only [Server.Dial] reaches. It works in virtual time.
func InMemory(tb testing.TB, options Options) *Server {
	tb.Helper()
	s := &Server{options: options, replies: map[string]string{}, returned: map[string]int{}, arrived: make(chan struct{}), tokens: map[string]time.Time{}}
	var running sync.WaitGroup
	s.session = func(conn net.Conn) {
		running.Go(func() {
			defer conn.Close()
			defer context.AfterFunc(tb.Context(), func() { conn.Close() })()
			s.serve(tb.Context(), conn)
		})
	}
	tb.Cleanup(running.Wait)
	return s
}

// Dial opens a connection without a socket.
func (s *Server) Dial(string) (net.Conn, error) {
	client, server := net.Pipe()
	s.session(server)
	return client, nil
}

// Config returns the settings for a server without authentication or implicit TLS. Links begin with https://chat.example.org.
func (s *Server) Config() email.Config {
	return email.Config{SMTPURL: "smtp://" + s.Addr, From: "Example Chat <chat@example.org>", PublicURL: "https://chat.example.org", Connections: 3}
}

// Mailer returns a mailer with the settings of [Server.Config].
func (s *Server) Mailer(tb testing.TB) *email.Mailer {
	tb.Helper()
	m, err := email.New(s.Config(), email.Deps{})
	if err != nil {
		tb.Fatal(err)
	}
	return m
}

// Refuse makes the server reply with an error, such as "550 5.1.1 No such user". The trigger is a recipient's address, a command such as
// "MAIL", "CONNECT" for the greeting, or "." for the end of a message. An empty reply restores normal behavior.
func (s *Server) Refuse(trigger, reply string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replies[trigger] = reply
}

func (s *Server) reply(trigger, normal string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.replies[trigger], normal)
}

// Commands returns the command lines of all sessions so far.
func (s *Server) Commands() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.commands)
}

// Mail returns all messages that the server has accepted.
func (s *Server) Mail() []Mail {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.mail)
}

// Next waits for the oldest message to an address that Next has not returned yet.
func (s *Server) Next(tb testing.TB, to string) Mail {
	tb.Helper()
	for timeout := time.After(time.Minute); ; {
		s.mu.Lock()
		unseen := slices.DeleteFunc(slices.Clone(s.mail), func(m Mail) bool { return m.To != to })[s.returned[to]:]
		s.returned[to] += min(len(unseen), 1)
		arrived := s.arrived
		s.mu.Unlock()
		if len(unseen) > 0 {
			return unseen[0]
		}
		select {
		case <-arrived:
		case <-timeout:
			tb.Fatalf("no email for %s arrived", to)
		}
	}
}
