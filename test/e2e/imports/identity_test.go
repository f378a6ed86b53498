//go:build e2e

package imports

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestImportGrantsNoMoreThanItsSource(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 2}))
	links := filepath.Join(t.TempDir(), "links.csv")
	export := folder(t, map[string]string{"import.jsonl": `{"type":"version","version":1}
{"type":"team","team":{"name":"acme","type":"I"}}
{"type":"channel","channel":{"team":"acme","name":"plans","type":"O"}}
{"type":"user","user":{"username":"mia","teams":[{"name":"acme","channels":[{"name":"plans"}]}]}}
{"type":"user","user":{"username":"noah","teams":[{"name":"acme","channels":[{"name":"plans"}]}]}}
{"type":"channel","channel":{"team":"acme","name":"support","type":"O"}}
{"type":"user","user":{"username":"gus","roles":"system_guest","teams":[{"name":"acme","roles":"team_guest","channels":[{"name":"support"}]}]}}
{"type":"post","post":{"team":"acme","channel":"support","user":"gus","message":"help","create_at":1}}
{"type":"user","user":{"username":"contractor","teams":null}}
{"type":"post","post":{"team":"acme","channel":"plans","user":"noah","message":"secret","create_at":1,"replies":[{"user":"mia","message":"yes","create_at":2}]}}
{"type":"direct_post","direct_post":{"channel_members":["mia","noah"],"user":"noah","message":"secret","create_at":1}}
`})
	run := func(args ...string) string {
		return c.run(t, 0, append([]string{"import", "mattermost", export, "--links", links}, args...)...)
	}
	contains(t, run(), "not in the invite-only team", "guests; they can use only", "wrote 3 password links")
	contains(t, c.get(t, "gus", "/v1/conversations/support/messages"), "help")
	contains(t, c.get(t, "gus", "/v1/conversations/plans/messages"), "not_found")
	contains(t, c.get(t, "contractor", "/v1/conversations/plans/messages"), "unauthenticated")

	c.run(t, 0, "user", "delete", "noah", "--yes", "--erase")
	contains(t, run(), "deleted after an earlier import", "direct conversations of deleted users", "wrote 2 password links")
	renamed := filepath.Join(folder(t, map[string]string{"users.csv": "noah,other"}), "users.csv")
	contains(t, run("--prefix", "copy-", "--users", renamed), "wrote 2 password links")
	if copied := fmt.Sprint(c.entries(t, "copy-plans")); strings.Contains(copied, "secret") || !strings.Contains(copied, "yes") {
		t.Errorf("the copy has the entries %s, want only the reply", copied)
	}

	c.run(t, 0, "user", "delete", "ann", "--yes", "--erase") // she was never imported, so nothing tells her from a namesake
	contains(t, c.run(t, 1, "import", "slack", workspace(t, "board", "", "ann"), "--rename-taken"), "the account ann has been deleted")
}
