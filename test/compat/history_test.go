//go:build e2e

package compat

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestOldClientsVerifyChangedChannels gives a channel every setting of feature level 4. The CLI of a release must still read the
// channel, and recompute its Merkle root from an export.
func TestOldClientsVerifyChangedChannels(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < fsm.Level3 {
			t.Skip("SKIPPED: this release cannot export")
		}
		c := clustertest.Start(t, clustertest.Config{Groups: 1, Replicas: 1})
		ann, bob := dial(t, c, "ann", c.Addrs()...), dial(t, c, "bob", c.Addrs()...)
		ok := func(_ any, err error) { t.Helper(); noError(t, err) }
		ok(ann.Create(t.Context(), client.Conversation{Conv: "news", Kind: chat.Channel, Listed: true, Data: `{"a":[1,{"title":2}]}`}))
		ok(ann.Send(t.Context(), client.Message{Conv: "news", Text: "before bob"}))
		ok(bob.Join(t.Context(), "news"))
		ok(ann.Alter(t.Context(), "news", client.Changes{Open: new(false), Invite: new(chat.PermitMembers), Everyone: new(chat.PermitMembers)}))
		ok(ann.Alter(t.Context(), "news", client.Changes{Policy: new(chat.AllHistory), ShareHistory: true}))
		ok(ann.Alter(t.Context(), "news", client.Changes{Policy: new(chat.FromJoin)}))

		run := func(args ...string) string {
			t.Helper()
			stdout, stderr, code := clustertest.RunBinary(t, old.binary, args...)
			if code != 0 {
				t.Fatalf("%v exits with status %d: %s%s", args, code, stdout, stderr)
			}
			return stdout
		}
		if out := run("tail", "news", "--addr", c.Nodes[0].Client, "--token", c.Token(t, "bob")); !strings.Contains(out, "before bob") {
			t.Errorf("the shared message is missing from:\n%s", out)
		}
		file := filepath.Join(t.TempDir(), "news.jsonl")
		run("export", "conversation", "news", file, "--addr", c.Nodes[0].Client, "--token", c.AdminToken(t))
		run("export", "verify", file)
	})
}
