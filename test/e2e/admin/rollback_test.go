//go:build e2e

package admin

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The only node starts twice from one image, so it is elected twice in the same term.
func TestBackupNoticesTwoLeadersInOneTerm(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	n, image := c.Nodes[0], filepath.Join(t.TempDir(), "image")
	run := func(want string, args ...string) {
		t.Helper()
		_, errs, code := clustertest.Run(t, append(args, "--addr", n.URL(), "--auth-secret-file", c.SecretFile())...)
		if (code == 0) != (want == "") || !strings.Contains(errs, want) {
			t.Fatalf("%v ended with %d: %s", args, code, errs)
		}
	}
	send := func() {
		ann, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(c.Token(t, "ann")), client.DefaultConfig())
		if err != nil {
			t.Fatal(err)
		}
		defer ann.Close()
		if _, err := ann.Send(t.Context(), client.Message{To: "bob", Text: "hello"}); err != nil {
			t.Fatal(err)
		}
	}
	restart := func(from, to string) {
		n.Stop(t)
		if err := errors.Join(os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); err != nil {
			t.Fatal(err)
		}
		n.Start(t)
		c.WaitHealthy(t)
		send()
	}
	followed, common := c.Backup(t), c.Backup(t)
	restart(n.Dir, image)
	run("", "backup", followed, "--incremental")
	full := c.Backup(t)

	restart(image, n.Dir)
	for range 3 { // the node is then ahead of the backup
		send()
	}
	run("rolled back", "backup", followed, "--incremental")
	run("rolled back", "backup", full, "--incremental")
	run("", "backup", common, "--incremental")

	restart(image, n.Dir) // now behind the backup
	run("rolled back", "backup", common, "--incremental")
	run("", "backup", common)
	run("", "backup", common, "--incremental")
	if out, _, _ := clustertest.Run(t, "status", "--addr", n.URL(), "--auth-secret-file", c.SecretFile()); !strings.Contains(out, "two histories") {
		t.Errorf("the status does not mention the fork:\n%s", out)
	}
}
