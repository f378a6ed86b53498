//go:build e2e

package compat

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/oathtool"
	"github.com/chatnode/chatnode/wire/twofactor"
)

// A released CLI signs in as before until the account has a second factor, and then says why it cannot.
func TestOldLoginWithSecondFactor(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < fsm.Level2 || old.level >= fsm.Level7 {
			return // it has no accounts, or supports codes
		}
		c := clustertest.Start(t, clustertest.Config{Replicas: 1, Groups: 1, Args: []string{"--auth-registration", "open"}})
		account := &client.Account{Addresses: c.Addrs(), User: "ann", Password: "correct horse"}
		_, err := account.Register(t.Context(), client.Registration{})
		noError(t, err)
		login := func() ([]byte, error) {
			cmd := exec.CommandContext(t.Context(), old.binary, "login", "ann", "--addr", c.Nodes[0].URL())
			cmd.Stdin, cmd.Env = strings.NewReader("correct horse\n"), []string{"HOME=" + t.TempDir()}
			return cmd.CombinedOutput()
		}
		if out, err := login(); err != nil {
			t.Fatalf("without a second factor: %v: %s", err, out)
		}

		ann, err := client.Dial(t.Context(), c.Addrs(), account.Token, client.DefaultConfig())
		noError(t, err)
		defer func() { _ = ann.Close() }()
		challenge, err := ann.TOTPChallenge(t.Context())
		noError(t, err)
		_, err = ann.AddFactor(t.Context(), twofactor.Proof{Challenge: challenge.Challenge, Code: oathtool.Code(t, challenge.TOTP.Secret)})
		noError(t, err)
		if out, err := login(); err == nil || !strings.Contains(string(out), "two-factor") {
			t.Errorf("with a second factor: %v: %s", err, out)
		}
	})
}
