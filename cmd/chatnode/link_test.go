//go:build e2e

package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestLinksSelectTheirServer(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1})
	const password = "correct horse\n"
	addr, ann, bob := c.Nodes[0].URL(), "HOME="+t.TempDir(), "HOME="+t.TempDir()
	linkIn := func(text string) string { return strings.TrimSpace(text[strings.LastIndex(text, "http://"):]) }
	operator := []string{"CHATNODE_ADDR=" + addr, "CHATNODE_AUTH_SECRET=" + clustertest.Secret}

	invitation := linkIn(runWith(t, operator, cli.ExitOK, "", "user", "invite"))
	runWith(t, []string{ann}, cli.ExitOK, "\ufeff"+password, "account", "register", "ann", "--invitation", invitation)
	runWith(t, []string{ann}, cli.ExitOK, password, "login", "ann") // the byte-order mark is not part of the password
	runWith(t, []string{ann}, cli.ExitOK, "", "conversation", "create", "tea")
	runWith(t, []string{ann}, cli.ExitOK, "", "conversation", "update", "tea", "--retention", "30d")
	invitation = linkIn(runWith(t, []string{ann}, cli.ExitOK, "", "conversation", "invite", "tea", "--expires", "1w"))
	if out := runWith(t, []string{bob}, cli.ExitOK, password, "account", "register", "bob", "--invitation", invitation); !strings.Contains(out, "joined tea") {
		t.Errorf("register printed %q", out)
	}

	runWith(t, []string{ann}, cli.ExitOK, "", "conversation", "create", "cake")
	invitation = linkIn(runWith(t, []string{ann}, cli.ExitOK, "", "conversation", "invite", "cake"))
	app := &cli.App{Environ: []string{bob}}
	if err := errors.Join(app.SaveSession("http://127.0.0.1:1", client.Grant{User: "bob"}), app.SaveAddress("http://127.0.0.1:1")); err != nil {
		t.Fatal(err)
	}
	runWith(t, []string{bob}, cli.ExitOK, "", "conversation", "accept", invitation)
}
