//go:build e2e

package compat

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// TestOldClientsInLargeChannel checks that the SDKs of each release read, verify and post in a channel of more than 10,000 members.
func TestOldClientsInLargeChannel(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		verify := program(t, old, "verify")
		c, n := single(t, "segment", now)
		n.Start(t)
		c.WaitHealthy(t)
		admin := dial(t, c, owner, n.URL())
		_, err := admin.Create(t.Context(), client.Conversation{Conv: "town", Kind: chat.Channel, Policy: chat.AllHistory, MembersMax: 100_000})
		noError(t, err)
		for batch := range 101 {
			changes := make([]chat.Change, 100)
			for i := range changes {
				changes[i] = chat.Change{User: chat.UserID(fmt.Sprint("u", batch*100+i)), Role: chat.Writer}
			}
			_, err := admin.ChangeMembers(t.Context(), "town", changes...)
			noError(t, err)
		}
		run := func(want, name string, args ...string) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
				t.Fatalf("%s prints %s, %v, want %q", name, out, err, want)
			}
		}
		token := c.Token(t, "u9999")
		run("", old.binary, "send", "town", "hello", "--addr", n.URL(), "--token", token)
		run("town 104 0\n", verify, n.URL(), token, "town")
		if old.level >= fsm.Level4 {
			require.Program(t, "node")
			run("10101 105\n", "node", "testdata/largechannel.mjs", filepath.Join(old.tree, "client/ts/dist/index.js"), n.URL(), token)
		}
	})
}
