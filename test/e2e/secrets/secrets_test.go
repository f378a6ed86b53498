//go:build e2e

package secrets

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/oathtool"
	"github.com/chatnode/chatnode/test/receiver"
	"github.com/chatnode/chatnode/wire"
)

const newSecret = "the auth secret that replaces the first one"

// write replaces a secret file, and has the running nodes read it.
func (s *Setup) write(file, secret string) {
	s.t.Helper()
	s.must(os.WriteFile(file, []byte(secret), 0o600))
	for _, n := range s.Nodes {
		if n.PID() != 0 {
			n.Signal(s.t, syscall.SIGHUP)
		}
	}
}

// useNewSecret waits until the first node accepts the new secret, and then makes the application sign with it.
func (s *Setup) useNewSecret() {
	s.t.Helper()
	s.app = s.backend(backend.Config{Secret: []byte(newSecret)})
	clustertest.Until(s.t, "the new secret is accepted", func() error { return s.app.Do(s.t.Context(), backend.Request{Path: "/v1/me"}, nil) })
}

func (s *Setup) run(args ...string) string {
	s.t.Helper()
	out, errs, code := clustertest.Run(s.t, append(args, "--addr", s.Nodes[0].URL(), "--auth-secret-file", s.SecretFile())...)
	if code != 0 {
		s.t.Fatalf("%v: %s", args, errs)
	}
	return out
}

// connect opens a WebSocket, an event stream and a live view. Each context is canceled when the server has closed its connection.
func (s *Setup) connect(token string) map[string]context.Context {
	s.t.Helper()
	header, open := http.Header{"Authorization": {"Bearer " + token}}, make(map[string]context.Context)
	watch := func(name string, body io.Closer, readAll func()) {
		ctx, closed := context.WithCancel(context.Background())
		open[name] = ctx //nolint:fatcontext // each context is new, and only reports the end of its stream
		go func() { readAll(); closed() }()
		s.t.Cleanup(func() { _ = body.Close(); <-ctx.Done() })
	}
	dialer := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}}
	ws, upgraded, err := dialer.Dial("ws://"+s.Nodes[0].Client+"/v1/ws", header)
	s.must(err)
	s.must(upgraded.Body.Close())
	s.must(ws.WriteMessage(websocket.TextMessage, []byte(`{"type":"hello","ref":1,"device":"socket"}`)))
	if _, welcome, err := ws.ReadMessage(); err != nil || !strings.Contains(string(welcome), `"welcome"`) {
		s.t.Fatalf("the answer to hello is %s, %v", welcome, err)
	}
	watch("WebSocket", ws, func() {
		for err := error(nil); err == nil; {
			_, _, err = ws.ReadMessage()
		}
	})
	for _, path := range []string{"events?after=0", "live"} {
		req, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, s.Nodes[0].URL()+"/v1/conversations/"+room+"/"+path, nil)
		s.must(err)
		req.Header = header
		resp, err := http.DefaultClient.Do(req)
		s.must(err)
		if resp.StatusCode != http.StatusOK {
			s.t.Fatalf("%s: %s", path, resp.Status)
		}
		watch(path, resp.Body, func() { _, _ = io.Copy(io.Discard, resp.Body) })
	}
	return open
}

func wantClosed(t *testing.T, open map[string]context.Context) {
	t.Helper()
	deadline := time.After(5 * time.Second)
	for name, ctx := range open {
		select {
		case <-ctx.Done():
		case <-deadline:
			t.Fatalf("%s is still open after 5 seconds", name)
		}
	}
}

func wantOpen(t *testing.T, open map[string]context.Context) {
	t.Helper()
	for name, ctx := range open {
		if ctx.Err() != nil {
			t.Errorf("%s has been closed", name)
		}
	}
}

// An operator replaces a leaked secret while the node runs. Its connections end, and its webhooks are paused until their owners confirm
// them. Second factors and whatever an API key has opened continue.
func TestLeakedSecretIsReplaced(t *testing.T) {
	t.Parallel()
	s := Start(t, "", 1, 1)
	leaked, ofBot := s.connect(s.Token(t, "ann")), s.connect(s.botKey)
	s.WantDeliveries("before the leak")

	s.write(s.SecretFile(), newSecret)
	s.useNewSecret()
	wantClosed(t, leaked)
	s.WantSignIn(s.Nodes[0])
	s.awaitStatus(s.Nodes[0], s.SecretFile(), "has paused the webhook hook of sync", "cluster webhook archive has stopped")
	if list := s.run("user", "sessions", "sync"); !regexp.MustCompile(`(?m)^hook +hook +127\.0\.0\.1:\d+ +paused `).MatchString(list) {
		t.Errorf("the paused webhook is not listed:\n%s", list)
	}
	const text = "after the leak"
	s.say(text)
	s.hooks.Await(t, "the message at the bot's webhook", delivers("bot", text))
	s.say("a later message")
	s.hooks.Await(t, "the later message at the bot's webhook", delivers("bot", "a later message"))
	archived := func(r receiver.Request) bool { return strings.Contains(string(r.Body), text) }
	if slices.ContainsFunc(s.hooks.Journal(), delivers("sync", text)) || slices.ContainsFunc(s.archive.All(), archived) {
		t.Error("a webhook that was set up with the leaked secret has received a message")
	}
	wantOpen(t, ofBot)

	s.must(s.registerHook(s.app, "sync", "sync"))
	s.must(s.app.ResumeWebhook(t.Context(), "archive", false))
	s.awaitDeliveries(text)

	s.run("user", "sessions", "sync", "--revoke", "hook")
	if list := s.run("user", "sessions", "sync"); strings.Contains(list, "hook") {
		t.Errorf("the revoked webhook is still listed:\n%s", list)
	}
}

// A planned rotation stops nothing but the connections that have not renewed their tokens.
func TestPlannedRotation(t *testing.T) {
	t.Parallel()
	old := filepath.Join(t.TempDir(), "old.secret")
	if err := os.WriteFile(old, []byte(clustertest.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	s := Start(t, "", 1, 1, "--auth-accept-secret-files", old)
	early := s.connect(s.Token(t, "ann"))
	s.write(s.SecretFile(), newSecret)
	s.useNewSecret()
	token, err := s.app.Token("sync", backend.TokenOptions{})
	s.must(err)
	late := s.connect(token)
	s.AwaitSealed()
	wantOpen(t, early)

	s.write(old, "")
	wantClosed(t, early)
	s.WantDeliveries("after the rotation")
	s.WantSignIn(s.Nodes[0])
	wantOpen(t, late)
}

// The secret changes while the node is stopped, as with an environment variable or a lost volume. The node seals everything again, so that
// it no longer needs its memory of the old secret.
func TestSecretChangesDuringRestart(t *testing.T) {
	t.Parallel()
	s := Start(t, "", 1, 1)
	n := s.Nodes[0]
	n.Stop(t)
	s.write(s.SecretFile(), newSecret)
	n.Start(t)
	s.useNewSecret()
	s.AwaitSealed()
	n.Stop(t)
	s.must(os.Remove(filepath.Join(n.Dir, "storage.keys")))
	n.Start(t)
	s.WantSignIn(n)
	s.say("after the restart")
	s.hooks.Await(t, "the message at the bot's webhook", delivers("bot", "after the restart"))
}

// A node that is started with a wrong secret, and leads, must not seal anything with it. The other nodes could not check codes any more.
func TestWrongSecretOnOneNode(t *testing.T) {
	t.Parallel()
	s := Start(t, "", 3, 1)
	n, wrong := s.Nodes[2], filepath.Join(t.TempDir(), "secret")
	s.write(wrong, newSecret)
	n.Stop(t)
	n.Start(t, "--auth-secret-file", wrong)
	clustertest.Until(t, "the node declines to seal", func() error {
		for _, group := range []string{"1", "2"} { // repeated, because the cluster balances its leaders
			clustertest.Run(t, "groups", "transfer-leadership", group, n.ID, "--addr", s.Nodes[0].URL(), "--auth-secret-file", s.SecretFile())
		}
		if !strings.Contains(n.Log(), "another node does not accept this node's auth secret") {
			return errors.New("it has not logged that")
		}
		return nil
	})
	n.Stop(t)
	s.WantSignIn(s.Nodes[0])
	s.WantDeliveries("without that node")
}

// A backup is useless for computing codes or signatures without the auth secret. A restore that lacks it can be repaired by adding it.
func TestBackupIsSealed(t *testing.T) {
	t.Parallel()
	s := Start(t, "", 1, 1)
	old := filepath.Join(t.TempDir(), "old.secret")
	s.write(old, "")
	restored := s.WantBackupSealed("--auth-accept-secret-files", old)
	s.write(old, clustertest.Secret)
	clustertest.Until(t, "the restored node checks codes", func() error {
		return s.signIn(s.people[0], restored, oathtool.Next(t, s.people[0].secret))
	})
}

// Disabling a user ends their administrator's token and its connections. The built-in operator can always enable them again.
func TestDisabledAdministrator(t *testing.T) {
	t.Parallel()
	s := Start(t, "", 1, 0)
	mint, _, _ := clustertest.Run(t, "token", "ann", "--admin", "--auth-secret-file", s.SecretFile())
	token, users := strings.TrimSpace(mint), s.Nodes[0].URL()+"/v1/admin/users"
	open := s.connect(token)
	for _, u := range []string{"operator", "ann"} {
		s.run("user", "disable", u)
	}
	wantClosed(t, open)
	if _, err := s.Get(users, token); err == nil || !strings.Contains(err.Error(), "disabled") {
		t.Errorf("the disabled administrator's request: %v", err)
	}
	s.run("user", "enable", "ann")
	_, err := s.Get(users, token)
	s.must(err)
}
