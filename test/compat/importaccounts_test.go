//go:build e2e

package compat

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestReleasedAccountsAreRecognized covers what a release at feature level 4 did not record: mappings, deletions, addresses and times.
func TestReleasedAccountsAreRecognized(t *testing.T) {
	t.Parallel()
	var c *clustertest.Cluster
	var n *clustertest.Node
	dir := t.TempDir()
	write := func(name, format string, args ...any) {
		noError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		noError(t, os.WriteFile(filepath.Join(dir, name), fmt.Appendf(nil, format, args...), 0o600))
	}
	expect := func(command string, want ...string) {
		t.Helper()
		args := append(strings.Fields(strings.ReplaceAll(command, "./", dir+"/")), "--addr", n.URL(), "--token", c.AdminToken(t))
		stdout, stderr, code := clustertest.RunBinary(t, cmp.Or(n.Binary, clustertest.Binary(t)), args...)
		for _, part := range want {
			if got := fmt.Sprint(stdout, stderr, "exit ", code); !strings.Contains(got, part) {
				t.Fatalf("%s does not print %q:\n%s", command, part, got)
			}
		}
	}
	slack := func(second int, ann, cy string) {
		write("slack/users.json", `[{"id":"U1","name":%q,"profile":{"email":"a@example.org"}},{"id":"U2","name":"bob"},{"id":"U3","name":%q},
				{"id":"U4","name":"dee","deleted":%t}]`, ann, cy, second > 1)
		write("slack/channels.json", `[{"id":"C1","name":"general","members":["U1","U2","U3"]}]`)
		write("slack/general/2020-09-13.json", `[{"bot_id":"B01","text":"hi","ts":"160000000%d.000100"}]`, second)
	}
	mattermost := func(mia, address string) {
		write("import.jsonl", `{"type":"user","user":{"username":%q,"email":"m@example.org"}}
				{"type":"user","user":{"username":"noah","email":%q}}
				{"type":"user","user":{"username":"olga","email":"o@example.org"}}
				{"type":"direct_post","direct_post":{"channel_members":["olga","noah"],"user":"noah","message":"hi","create_at":1}}`, mia, address)
	}
	slack(2, "ann", "cy")
	mattermost("mia", "n@example.org")
	write("bob.csv", "bob,robert")
	write("noah.csv", "noah,noah")
	c, n, _ = upgradedNode(t, fsm.Level4, "accounts", func(recording *clustertest.Cluster, old *clustertest.Node, _ string) {
		c, n = recording, old
		n.Start(t)
		c.WaitHealthy(t)
		expect("user add robert --link", "exit 0")
		expect("import slack ./slack --users ./bob.csv", "exit 0")
		expect("import mattermost ./import.jsonl", "exit 0")
		expect("user delete cy --erase", "exit 0")
	})
	slack(2, "anna", "cy")

	expect("import slack ./slack", "match no user of this export: robert.")
	slack(1, "anna", "cy")
	expect("import slack ./slack --users ./bob.csv", "a newer export", "have been deleted", "exit 0")
	expect("user links", "ann,ann,,", "wrote 4 ")
	slack(3, "anna", "cyril")
	expect("import slack ./slack", "4  users (1 with existing", "deleted after an earlier import", "bot-b01", "exit 0")
	mattermost("maria", "new@example.org")
	expect("import mattermost ./import.jsonl --rename-taken", "new@example.org,noah", "exit 1")
	expect("import mattermost ./import.jsonl --users ./noah.csv", "exit 0")
	expect("user links", "ann,anna,a@", "mia,maria,m@", "noah,noah,new@", "wrote 4 ")
	n.Stop(t)
	check(t, n)
}
