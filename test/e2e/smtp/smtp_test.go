//go:build e2e

package smtp

import (
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
)

const site = "https://chat.example.org"

// expectTest runs `chatnode cluster test-email`, and checks its output and whether it succeeds.
func expectTest(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, to, want string) {
	t.Helper()
	out, errs, code := clustertest.Run(t, "cluster", "test-email", to, "--addr", n.URL(), "--auth-secret-file", c.SecretFile())
	if !strings.Contains(out+errs, want) || (code == 0) != (want == "accepted") {
		t.Errorf("test-email on %s exited with %d and printed %q, want %q", n.ID, code, out+errs, want)
	}
}

func awaitHint(t *testing.T, c *clustertest.Cluster, want string) {
	t.Helper()
	clustertest.Until(t, "the hint "+want, func() error {
		out, errs, _ := clustertest.Run(t, "status", "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())
		if !strings.Contains(out, want) {
			return errors.New(out + errs)
		}
		return nil
	})
}

func TestOperatorSeesEachFailure(t *testing.T) {
	t.Parallel()
	s := mailpit.Start(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: s.Flags(site)})
	n, f := c.Nodes[0], c.AddFrontend(t)
	expectTest(t, c, n, "ann@example.org", "accepted")
	if m := s.Next(t, "ann@example.org"); m.Subject != "Test email from Example Chat" || !slices.Equal(m.Links, []string{site + "/"}) {
		t.Errorf("unexpected message: %s", m.Raw)
	}
	expectTest(t, c, n, "ann@example.org, bob@example.org", "must be one email address")
	expectTest(t, c, n, "ann@example.net", "RCPT TO: 550")
	s.Fail(t, "Recipient", 451)
	expectTest(t, c, n, "ann@example.org", "RCPT TO: 451")
	s.Fail(t, "Sender", 550)
	expectTest(t, c, n, "ann@example.org", "MAIL FROM: 550")
	s.Recover(t)
	expectTest(t, c, n, "ann@example.org", "accepted")
	s.Kill()
	expectTest(t, c, n, "ann@example.org", "connection refused")
	awaitHint(t, c, "n1 cannot send email: SMTP server")

	metrics, err := c.Get(n.URL()+"/metrics", "")
	for _, want := range []string{`"sent"} 2`, `"rejected"} 1`, `"deferred"} 1`, `"failed"} 2`} {
		if !strings.Contains(string(metrics), "chatnode_email_attempts_total{result="+want) {
			t.Errorf("the metrics lack %s (error: %v)", want, err)
		}
	}
	if log := n.Log(); strings.Contains(log, "ann@") || strings.Contains(log, mailpit.Password) {
		t.Errorf("the log contains an address or the password:\n%s", log)
	}
	f.Start(t)
	expectTest(t, c, f, "ann@example.org", "email is disabled on f1")
	awaitHint(t, c, "f1 cannot send email: email is disabled")
}

func TestPasswordIsReloaded(t *testing.T) {
	t.Parallel()
	s := mailpit.Start(t)
	setPassword := func(password string) {
		if err := os.WriteFile(s.PasswordFile, []byte(password), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	setPassword("outdated")
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: s.Flags(site)})
	expectTest(t, c, c.Nodes[0], "ann@example.org", "AUTH: 535")

	setPassword(mailpit.Password)
	c.Nodes[0].Signal(t, syscall.SIGHUP)
	sdk, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	if err != nil {
		t.Fatal(err)
	}
	clustertest.Until(t, "the new password is used", func() error { return sdk.SendTestEmail(t.Context(), "ann@example.org") })
	s.Next(t, "ann@example.org")
}

func TestBackendInvitesByEmail(t *testing.T) {
	t.Parallel()
	s := mailpit.Start(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: s.Flags(site)})
	sdk, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	if err == nil {
		err = sdk.InviteByEmail(t.Context(), "ann@example.org", "de", time.Hour)
	}
	if err != nil {
		t.Fatal(err)
	}
	if m := s.Next(t, "ann@example.org"); !strings.Contains(m.Text, "Einladung") || !strings.HasPrefix(m.Links[0], site+"/#invite=") {
		t.Errorf("unexpected message: %s", m.Raw)
	}
}

func TestRestoreTestSendsNothing(t *testing.T) {
	t.Parallel()
	s := mailpit.Start(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: s.Flags(site)})
	n, f := c.Nodes[0], c.AddFrontend(t)
	n.Restore(t, c.Backup(t), func() {})
	f.Start(t, s.Flags(site)...)
	for _, process := range []*clustertest.Node{n, f} {
		expectTest(t, c, process, "ann@example.org", "set push.resume")
	}
	awaitHint(t, c, "n1, f1 cannot send email: delivery is paused")
	if got := s.Mail(t); len(got) > 0 {
		t.Fatalf("the restored cluster sent %s", got[0].Raw)
	}

	report, err := c.Report(t, n)
	if err != nil {
		t.Fatal(err)
	}
	for _, process := range []*clustertest.Node{f, n} {
		process.Kill(t)
		process.Start(t, append(s.Flags(site), "--push-resume", report.Cluster)...)
		expectTest(t, c, process, "ann@example.org", "accepted")
		s.Next(t, "ann@example.org")
	}
}
