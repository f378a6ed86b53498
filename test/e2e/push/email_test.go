//go:build e2e

package push

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
)

// TestEmailNoticeSurvives keeps a notice pending through an SMTP outage, a slot move and the loss of its leader, and in a backup.
func TestEmailNoticeSurvives(t *testing.T) {
	t.Parallel()
	const site, address = "https://chat.example.org", "bob@example.org"
	smtp := mailpit.Start(t)
	flags := append(smtp.Flags(site), "--email-notice-delay=1s", "--push-enabled=false", "--auth-registration=open")
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: flags})
	n := c.Nodes[0]
	account := map[string]string{"user": "bob", "password": "correct horse", "email": address}
	call(t, c, n, "bob", http.MethodPost, "/v1/register", clientID("bob"), account, nil)
	_, token, _ := strings.Cut(smtp.Next(t, address).Links[0], "=")
	call(t, c, n, "bob", http.MethodPost, "/v1/email/confirm", "", map[string]string{"token": token}, nil)

	send := func(text string) {
		call(t, c, n, "ann", http.MethodPost, "/v1/conversations/d~ann~bob/messages", clientID(text), map[string]string{"to": "bob", "text": text}, nil)
	}
	moveBob := func(to shard.GroupID) {
		if _, errs, code := clustertest.Run(t, "groups", "move", "--slot", fmt.Sprint(shard.SlotOf("bob")), fmt.Sprint(to), "--wait",
			"--addr", n.Client, "--auth-secret-file", c.SecretFile()); code != 0 {
			t.Fatal(errs)
		}
	}
	waitsIn := func(g shard.GroupID) {
		clustertest.Until(t, "the leader has tried to send the notice", func() error {
			if !strings.Contains(c.Leader(t, g).Log(), "cannot send email notices") {
				return errors.New("its log has no warning")
			}
			return nil
		})
	}
	from := shard.Spread(2)[shard.SlotOf("bob")]
	smtp.Kill()
	send("during the outage")
	waitsIn(from)
	backup := c.Backup(t)
	moveBob(3 - from)
	waitsIn(3 - from)
	leader := c.Leader(t, 3-from)
	leader.Kill(t)
	n = c.Nodes[(slices.Index(c.Nodes, leader)+1)%3]
	smtp.Restart(t)
	if m := smtp.Next(t, address); !strings.Contains(m.Text, "during the outage") {
		t.Fatalf("the first notice is:\n%s", m.Text)
	}
	send("afterwards")
	if m := smtp.Next(t, address); !strings.Contains(m.Text, "afterwards") || strings.Contains(m.Text, "outage") {
		t.Fatalf("the second notice is:\n%s", m.Text)
	}

	c = clustertest.New(t, config())
	n = c.AddWith(t, append([]string{"start", "--auth-secret-file", c.SecretFile()}, flags...)...)
	out, _, _ := clustertest.Run(t, "restore", backup, "--data-dir", n.Dir, "--node-id", n.ID)
	_, id, _ := strings.Cut(strings.TrimSpace(out), "--push-resume ")
	n.Start(t)
	send("on the copy")
	n.Stop(t)
	n.Start(t, "--push-resume", id)
	if m := smtp.Next(t, address); !strings.Contains(m.Text, "during the outage") || !strings.Contains(m.Text, "on the copy") {
		t.Fatalf("the notice of the restored cluster is:\n%s", m.Text)
	}
}
