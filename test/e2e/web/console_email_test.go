//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
)

func TestConsoleSendsTestEmail(t *testing.T) {
	t.Parallel()
	smtp, c := mailpit.Start(t), clustertest.New(t, clustertest.Config{Groups: 1})
	n := c.Add(t)
	n.Start(t, smtp.Flags(n.URL())...)
	ops := open(chromium(t), t, n.URL()+"/console/email", laptop())
	signInWithToken(ops, c.RoleToken(t, auth.RoleOperate))
	send := func(to, want string) {
		t.Helper()
		call[bool](ops, "fill", "#to", to)
		call[bool](ops, "press", "form .btn:enabled", "Send test email")
		call[string](ops, "says", "form [role]", want)
	}
	send("ann@example.org", "accepted the message from n1")
	if link := smtp.Next(t, "ann@example.org").Links[0]; link != n.URL()+"/" {
		t.Errorf("the link is %q", link)
	}
	send("ann@example.net", "RCPT TO: 550")
	smtp.Fail(t, "Recipient", 451)
	send("ann@example.org", "RCPT TO: 451")
	smtp.Fail(t, "Authentication", 535)
	send("ann@example.org", "AUTH: 535")
	call[string](ops, "says", ".facts", "AUTH: 535")
	accessible(ops)
	call[bool](ops, "press", `a[href="/console"]`, "")
	call[string](ops, "says", ".todo", "Email cannot be sent")
}
