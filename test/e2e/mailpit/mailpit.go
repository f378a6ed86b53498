// Package mailpit runs the SMTP server Mailpit for process and browser tests. The server requires STARTTLS and authentication.
package mailpit

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// Password is the password that the server requires.
const Password = "correct-horse-battery"

// Server is a Mailpit process. It accepts recipients at example.org, and permanently rejects all others.
type Server struct {
	PasswordFile string // the file from which nodes read the password

	smtp, api string
	process   launch.Process
	returned  map[string]bool // the Message-ID of each message that Next has returned
}

// Start starts a server, which stops when the test ends.
func Start(tb testing.TB) *Server {
	tb.Helper()
	dir := tb.TempDir()
	write := func(name string, content []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			tb.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	s := &Server{PasswordFile: write("password", []byte(Password+"\n")), smtp: clustertest.Addr(tb), api: clustertest.Addr(tb), returned: map[string]bool{}}
	cert := write("cert.pem", emailtest.SelfSigned(tb))
	s.process = launch.Process{Name: "mailpit", Path: require.Program(tb, "mailpit"), Log: filepath.Join(dir, "log"), Args: []string{
		"--smtp", s.smtp, "--listen", s.api, "--database", filepath.Join(dir, "mail.db"), "--disable-version-check", "--smtp-disable-rdns",
		"--smtp-tls-cert", cert, "--smtp-tls-key", cert, "--smtp-require-starttls", "--smtp-auth-file", write("users", []byte("chat@example.org:"+Password)),
		"--smtp-strict-rfc-headers", "--smtp-allowed-recipients", `@example\.org$`, "--enable-chaos",
	}}
	tb.Cleanup(s.Kill)
	s.Restart(tb)
	return s
}

// Flags returns the flags with which a node or front-end sends email through the server.
func (s *Server) Flags(publicURL string) []string {
	return []string{
		"--email-smtp-url", "smtp://chat@example.org@" + s.smtp, "--email-password-file", s.PasswordFile,
		"--email-from", "Example Chat <chat@example.org>", "--email-public-url", publicURL,
	}
}

// Kill causes an outage. The received messages are kept.
func (s *Server) Kill() { s.process.Kill() }

// Restart starts the server after [Server.Kill].
func (s *Server) Restart(tb testing.TB) {
	tb.Helper()
	if err := s.process.Start(); err != nil {
		tb.Fatal(err)
	}
	for _, addr := range []string{s.smtp, s.api} {
		clustertest.Until(tb, "Mailpit listens", func() error {
			conn, err := net.Dial("tcp", addr)
			if err != nil {
				return fmt.Errorf("%w\n%s", err, s.process.Tail(5))
			}
			return conn.Close()
		})
	}
}

// Fail makes the server reply with an SMTP error code at a stage: "Authentication", "Sender" or "Recipient". It replaces the previous failure.
func (s *Server) Fail(tb testing.TB, stage string, code int) {
	tb.Helper()
	s.call(tb, http.MethodPut, "chaos", fmt.Sprintf(`{%q:{"ErrorCode":%d,"Probability":100}}`, stage, code))
}

// Recover undoes [Server.Fail].
func (s *Server) Recover(tb testing.TB) {
	tb.Helper()
	s.call(tb, http.MethodPut, "chaos", "{}")
}

// Mail returns the received messages, oldest first.
func (s *Server) Mail(tb testing.TB) (all []emailtest.Mail) {
	tb.Helper()
	var list struct{ Messages []struct{ ID string } }
	if err := json.Unmarshal(s.call(tb, http.MethodGet, "messages?limit=500", ""), &list); err != nil {
		tb.Fatal(err)
	}
	for _, listed := range slices.Backward(list.Messages) {
		m, err := emailtest.Parse(s.call(tb, http.MethodGet, "message/"+listed.ID+"/raw", ""))
		if err != nil {
			tb.Fatal(err)
		}
		all = append(all, m)
	}
	return all
}

// Next waits for the oldest message to an address that Next has not returned yet.
func (s *Server) Next(tb testing.TB, to string) (next emailtest.Mail) {
	tb.Helper()
	clustertest.Until(tb, "an email for "+to, func() error {
		all := s.Mail(tb)
		for _, next = range all {
			if id := next.Header.Get("Message-ID"); next.To == to && !s.returned[id] {
				s.returned[id] = true
				return nil
			}
		}
		return fmt.Errorf("found %d other messages", len(all))
	})
	return next
}

func (s *Server) call(tb testing.TB, method, path, body string) []byte {
	tb.Helper()
	req, err := http.NewRequestWithContext(tb.Context(), method, "http://"+s.api+"/api/v1/"+path, strings.NewReader(body))
	if err != nil {
		tb.Fatal(err)
	}
	req.Close = true // a connection would not survive a restart
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		tb.Fatal(err)
	}
	defer res.Body.Close()
	content, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		tb.Fatalf("Mailpit: %s %s: %s: %s (error: %v)", method, path, res.Status, content, err)
	}
	return content
}
