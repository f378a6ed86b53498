// Package secrets tests what happens to connections, second factors, API keys and webhooks when the auth secret changes. The tests of
// upgrades use its [Setup] too.
package secrets

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/oathtool"
	"github.com/chatnode/chatnode/test/receiver"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const (
	password   = "correct horse battery"
	hookSecret = "the secret of a device's webhook"
	room       = "board"
)

// Setup is a cluster with everything that depends on the auth secret: users with authenticator apps, a bot with an API key and a webhook,
// an application's user with a webhook, and a cluster webhook.
type Setup struct {
	*clustertest.Cluster

	t             *testing.T
	app           *backend.Client
	hooks         *pushtest.Server
	archive       *receiver.Receiver
	archiveSecret string
	botKey        string
	people        []person
	signedIn      int // each person signs in only once, because a second code would have to wait for the next time step
}

type person struct {
	name, secret string
	recovery     []string
}

// Start runs nodes of the given binary, and sets up as many authenticator apps as the test needs sign-ins.
func Start(t *testing.T, binary string, nodes, signIns int, args ...string) *Setup {
	t.Helper()
	s := &Setup{t: t, hooks: pushtest.New(t)}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	s.must(err)
	s.archive = receiver.Start(t, l)
	s.Cluster = clustertest.New(t, clustertest.Config{Groups: 2, Replicas: nodes, Args: append(args, "--push-allow", "127.0.0.1")})
	for range nodes {
		n := s.Add(t)
		n.Binary = binary
		n.Setenv("SSL_CERT_FILE", s.hooks.CertFile(t))
		n.Start(t)
	}
	s.WaitHealthy(t)
	s.app = s.backend(backend.Config{Secret: []byte(clustertest.Secret)})

	s.botKey, err = s.app.CreateBot(t.Context(), "bot")
	s.must(err)
	s.must(s.registerHook(s.bot(), "", "bot"))
	s.must(s.registerHook(s.app, "sync", "sync"))
	s.must(s.app.EnableChanges(t.Context()))
	s.archiveSecret, err = s.app.PutWebhook(t.Context(), "archive", backend.WebhookSettings{URL: s.archive.URL})
	s.must(err)
	members := []chat.Change{{User: "ann", Role: chat.Owner}, {User: "bot", Role: chat.Reader}, {User: "sync", Role: chat.Reader}}
	_, err = s.app.CreateConversation(t.Context(), client.Conversation{Conv: room, Members: members})
	s.must(err)
	for range signIns {
		s.Enroll()
	}
	return s
}

func (s *Setup) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *Setup) backend(cfg backend.Config) *backend.Client {
	s.t.Helper()
	cfg.Addresses = s.Addrs()
	c, err := backend.New(cfg)
	s.must(err)
	return c
}

func (s *Setup) bot() *backend.Client {
	return s.backend(backend.Config{Token: func(context.Context) (string, error) { return s.botKey, nil }})
}

func (s *Setup) registerHook(by *backend.Client, as chat.UserID, name string) error {
	r := backend.Request{Method: http.MethodPut, Path: "/v1/devices/hook/push", Body: s.hooks.Hook(name, hookSecret), User: as, Idempotent: true}
	return by.Do(s.t.Context(), r, nil)
}

// Enroll adds a user with an authenticator app.
func (s *Setup) Enroll() {
	s.t.Helper()
	ctx, name := s.t.Context(), fmt.Sprint("person", len(s.people))
	_, err := s.app.CreateUser(ctx, chat.UserID(name), password)
	s.must(err)
	account := &client.Account{Addresses: s.Addrs(), User: name, Password: password}
	c, err := client.Dial(ctx, s.Addrs(), account.Token, client.DefaultConfig())
	s.must(err)
	defer func() { _ = c.Close() }()
	challenge, err := c.TOTPChallenge(ctx)
	s.must(err)
	added, err := c.AddFactor(ctx, twofactor.Proof{Challenge: challenge.Challenge, Code: oathtool.Code(s.t, challenge.TOTP.Secret)})
	s.must(err)
	s.people = append(s.people, person{name, challenge.TOTP.Secret, added.RecoveryCodes})
}

func (s *Setup) signIn(p person, n *clustertest.Node, code string) error {
	account := &client.Account{Addresses: []string{n.URL()}, User: p.name, Password: password}
	_, err := account.SignIn(s.t.Context(), twofactor.Proof{Code: code})
	return err
}

// WantSignIn checks that a node requires the next user's second factor, and accepts a code from their app.
func (s *Setup) WantSignIn(n *clustertest.Node) {
	s.t.Helper()
	p := s.people[s.signedIn]
	s.signedIn++
	if reason, _ := chat.ReasonOf(s.signIn(p, n, "")); reason != chat.ReasonSecondFactorRequired {
		s.t.Fatalf("signing in to %s without a code: the reason is %q", n.ID, reason)
	}
	s.must(s.signIn(p, n, oathtool.Next(s.t, p.secret)))
}

func (s *Setup) say(text string) {
	s.t.Helper()
	_, err := s.app.SendAs(s.t.Context(), "ann", client.Message{Conv: room, Text: text})
	s.must(err)
}

// delivers matches the correctly signed requests with a text to a device's webhook.
func delivers(name, text string) func(pushtest.Delivery) bool {
	return func(d pushtest.Delivery) bool {
		return d.Path == "/"+name && d.Status < http.StatusMultipleChoices && bytes.Contains(d.Payload, []byte(text))
	}
}

// WantDeliveries sends a message. It checks that the API key works, and that all webhooks receive the message with valid signatures.
func (s *Setup) WantDeliveries(text string) {
	s.t.Helper()
	s.say(text)
	s.must(s.bot().Do(s.t.Context(), backend.Request{Path: "/v1/me"}, nil))
	s.awaitDeliveries(text)
}

func (s *Setup) awaitDeliveries(text string) {
	s.t.Helper()
	for _, name := range []string{"bot", "sync"} {
		s.hooks.Await(s.t, text+" at the webhook of "+name, delivers(name, text))
	}
	s.must(s.archive.Await(s.t, http.StatusNoContent, text).Verify(s.archiveSecret))
}

// WantBackupSealed takes a backup, and restores it under another auth secret. It checks that the new node names all stored secrets as
// unreadable, and that it still requires the second factors. It returns that node, whose cluster is not the one of s.
func (s *Setup) WantBackupSealed(args ...string) *clustertest.Node {
	s.t.Helper()
	t, backup, other := s.t, s.Backup(s.t), filepath.Join(s.t.TempDir(), "secret")
	s.must(os.WriteFile(other, []byte("the auth secret of whoever has found the backup"), 0o600))
	n := clustertest.New(t, clustertest.Config{}).AddWith(t, append([]string{"start", "--auth-secret-file", other}, args...)...)
	if _, errs, code := clustertest.Run(t, "restore", backup, "--data-dir", n.Dir, "--node-id", n.ID); code != 0 {
		t.Fatal(errs)
	}
	n.Start(t)
	want := []string{"the cluster webhook archive", "the webhook hook of bot", "the webhook hook of sync"}
	for _, p := range s.people {
		want = append(want, "the authenticator app of "+p.name)
	}
	s.awaitStatus(n, other, want...)

	p := s.people[0]
	for code, want := range map[string]chat.Reason{"": chat.ReasonSecondFactorRequired, oathtool.Next(t, p.secret): chat.ReasonAuthenticatorUnreadable} {
		if got, _ := chat.ReasonOf(s.signIn(p, n, code)); got != want {
			t.Errorf("signing in to the restored node with the code %q: the reason is %q, want %q", code, got, want)
		}
	}
	s.must(s.signIn(p, n, p.recovery[0]))
	return n
}

// awaitStatus waits until the output of chatnode status contains all texts.
func (s *Setup) awaitStatus(n *clustertest.Node, secretFile string, texts ...string) {
	s.t.Helper()
	clustertest.Until(s.t, "the status of "+n.ID, func() error {
		out, errs, _ := clustertest.Run(s.t, "status", "--addr", n.URL(), "--auth-secret-file", secretFile)
		for _, text := range texts {
			if !strings.Contains(strings.Join(strings.Fields(out), " "), text) {
				return fmt.Errorf("it lacks %q:\n%s%s", text, out, errs)
			}
		}
		return nil
	})
}

// AwaitSealed waits until the leaders have brought all stored secrets up to date with the signing secret.
func (s *Setup) AwaitSealed() {
	s.t.Helper()
	clustertest.Until(s.t, "the stored secrets are sealed", func() error {
		var report struct {
			Health  string
			Pending bool `json:"secrets_pending"`
		}
		err := s.app.Do(s.t.Context(), backend.Request{Path: "/v1/admin/status"}, &report)
		if err == nil && (report.Pending || report.Health != "healthy") {
			err = fmt.Errorf("the status is %+v", report)
		}
		return err
	})
}
