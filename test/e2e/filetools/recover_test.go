//go:build e2e

package filetools

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestRecover: two of three nodes are lost with their disks, and nobody had time to stop.
func TestRecover(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2})
	addUser := func(c *clustertest.Cluster, name string) string {
		t.Helper()
		out, errs, code := clustertest.Run(t, "user", "add", name, "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())
		if code != 0 {
			t.Fatalf("user add: code %d: %s", code, errs)
		}
		return out + errs
	}
	if out := addUser(c, "first"); !strings.Contains(out, "administrator") {
		t.Fatalf("the first user is no administrator: %s", out)
	}
	ann, behind, survivor := begin(t, c), c.Nodes[2], c.Nodes[1]
	behind.Kill(t) // from here on, all that is acknowledged is on both others
	var sent []shared
	for i := range 3 {
		sent = append(sent, shareNoise(t, ann, fmt.Sprint("file ", i), 1000))
	}

	again := clustertest.New(t, clustertest.Config{})
	n := again.Add(t)
	recovers := func(wantCode int, want string, args ...string) {
		t.Helper()
		out, errs, code := clustertest.Run(t, append([]string{"recover", "--data-dir", n.Dir, "--node-id", n.ID, "--no-probe"}, args...)...)
		if _, err := os.Stat(n.Dir); code != wantCode || !strings.Contains(out+errs, want) || (err == nil) != (code == 0) {
			t.Fatalf("recover %q: code %d, directory: %v; want code %d and %q in:\n%s%s", args, code, err, wantCode, want, out, errs)
		}
		t.Logf("recover %q:\n%s%s", args, out, errs)
	}
	recovers(1, "stop it first", survivor.Dir)
	c.Nodes[0].Kill(t)
	survivor.Kill(t)
	recovers(1, "start them instead", behind.Dir, survivor.Dir)
	recovers(1, "--accept-loss", behind.Dir, survivor.Dir, "--rolled-back")
	recovers(1, "1 of 3", survivor.Dir)
	recovers(0, "with 3 files", survivor.Dir, "--accept-loss", "--groups", "3")

	n.Start(t)
	if out := addUser(again, "second"); strings.Contains(out, "administrator") {
		t.Errorf("the next user is an administrator: %s", out)
	}
	sent = append(sent, shareNoise(t, dial(t, again, n.URL()), "afterwards", 1000))
	joined := again.Add(t)
	joined.Start(t)
	again.WaitHealthy(t)
	ann = dial(t, again, joined.URL())
	for _, f := range sent {
		f.mustDownload(t, ann)
	}
}
