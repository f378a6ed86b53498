//go:build e2e

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// An operator imports a history and manages it, and makes the usual mistakes. None of them loses data or passes without a word.
func TestOrdinaryMistakesAreCaught(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1})
	environ := []string{"CHATNODE_ADDR=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET=" + clustertest.Secret, "CHATNODE_USER=ann"}
	expect := func(code int, command, want string) {
		t.Helper()
		if out := withoutWaitNotes(runWith(t, environ, code, "", strings.Fields(command)...)); !strings.Contains(out, want) || want == "" && out != "" {
			t.Errorf("chatnode %s printed %q, want %q", command, out, want)
		}
	}
	lines := `{"type":"channel","channel":{"team":"t","name":"lobby","type":"O"}}
		{"type":"user","user":{"username":"ann","teams":[{"name":"t","channels":[{"name":"lobby","roles":"channel_admin"}]}]}}
		{"type":"user","user":{"username":"bob"}}`
	for _, days := range []int{40, 20, 10, 2} {
		lines += fmt.Sprintf("\n"+`{"type":"post","post":{"team":"t","channel":"lobby","user":"ann","message":"%d days old","create_at":%d,`+
			`"attachments":[{"path":"gone.txt"}]}}`, days, time.Now().AddDate(0, 0, -days).UnixMilli())
	}
	export := filepath.Join(t.TempDir(), "import.jsonl")
	if err := os.WriteFile(export, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(cli.ExitOK, "import mattermost --dry-run "+export, "the import will not start")
	expect(cli.ExitFailure, "import mattermost "+export, "nothing was imported, because the export lacks 4 of its attachments")
	expect(cli.ExitOK, "import mattermost --skip-missing-files "+export, "2  users (0 with existing accounts)")

	const update = "conversation update lobby --retention "
	expect(cli.ExitUsage, update+"6m", "delete up to 4 of the existing messages now; 6m means minutes, not months: write 180d")
	expect(cli.ExitUsage, update+"15d", "up to 2 of the existing")
	expect(cli.ExitOK, update+"180d", "")
	expect(cli.ExitOK, "tail lobby", "40 days old")
	expect(cli.ExitOK, update+"15d --yes", "")
	expect(cli.ExitOK, update+"16d", "")
	expect(cli.ExitOK, update+"0", "")

	expect(cli.ExitOK, "conversation update lobby --open=false", "")
	expect(cli.ExitUsage, "conversation update lobby --open", "every user could then read the channel's whole history")
	expect(cli.ExitOK, "conversation update lobby --open --yes", "")
	expect(cli.ExitOK, "conversation update lobby --listed", "")

	expect(cli.ExitOK, "conversation create tea --member bob,bbo", "no user named bbo")
	expect(cli.ExitUsage, "conversation update tea --retention 6m", "each new message")
	expect(cli.ExitOK, "conversation create cake --member Bob", "did you mean bob?")
	expect(cli.ExitOK, "conversation create many --member u01,u02,u03,u04,u05,u06,u07,u08", "no user named u08")
	expect(cli.ExitOK, "send tea hello --member obb", "no user named obb")
	expect(cli.ExitOK, "conversation ban tea bop", "no user named bop")
	expect(cli.ExitOK, "conversation ban tea bob", "")
	for i := range 8 {
		expect(cli.ExitOK, fmt.Sprint("channel set-member lobby typo", i), "no user named typo")
	}
}

// A proxy stands for the network to a server that redirects to HTTPS. It sees no password and no refresh token, whether the address has no
// scheme or is that of a session that began over HTTP.
func TestSecretsDoNotCrossTheNetworkInPlaintext(t *testing.T) {
	t.Parallel()
	const host = "chat.example.test"
	var tunnels atomic.Int32
	network := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodConnect:
			tunnels.Add(1)
			w.WriteHeader(http.StatusBadGateway)
		case r.URL.Path == "/healthz":
			http.Redirect(w, r, "https://"+host+"/healthz", http.StatusPermanentRedirect)
		default:
			t.Errorf("%s %s was sent in plaintext", r.Method, r.URL)
		}
	}))
	defer network.Close()
	environ := []string{"HOME=" + t.TempDir(), "HTTP_PROXY=" + network.URL, "HTTPS_PROXY=" + network.URL}
	if err := (&cli.App{Environ: environ}).SaveSession("http://"+host, client.Grant{User: "ann", Refresh: "secret"}); err != nil {
		t.Fatal(err)
	}
	for _, addr := range []string{host, "http://" + host} {
		for _, command := range []string{"login ann", "account whoami", "account logout"} {
			cmd := exec.CommandContext(t.Context(), clustertest.Binary(t), append(strings.Fields(command), "--addr", addr)...)
			cmd.Env, cmd.Stdin = environ, strings.NewReader("correct horse\n")
			out, _ := cmd.CombinedOutput()
			if tunnels.Swap(0) == 0 {
				t.Errorf("%s --addr %s did not try HTTPS: %s", command, addr, out)
			}
		}
	}
}
