//go:build e2e

package filetools

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestInitCancel cancels a restore that another command is running. It then makes the mistakes of an operator who tries again.
func TestInitCancel(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	v := newVault(t, server.Address("backups"), s3test.KeyID, s3test.Secret)
	c := clustertest.New(t, clustertest.Config{Replicas: 1, Groups: 2})
	c.AddWaiting(t, 1)
	n := c.Nodes[0]
	restart := func(flags ...string) {
		n.Kill(t)
		n.LaunchWaiting(t, flags...)
	}
	cluster := func() string {
		t.Helper()
		n.WaitReady(t)
		report, err := c.Report(t, n)
		if err != nil {
			t.Fatal(err)
		}
		return report.Cluster
	}
	n.LaunchWaiting(t)
	wantExit(t, v.start(t, c, "init"), 0, "created cluster")
	first, ann := cluster(), begin(t, c)
	saved := shareNoise(t, ann, "in the backup", 1000)
	v.backUp(t, c)
	later := shareNoise(t, ann, "after the backup", 1000)

	// A request for a table holds the restore halfway.
	var held atomic.Bool
	server.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodGet || !strings.Contains(r.URL.Path, "/tables/") {
			return false
		}
		held.Store(true)
		<-r.Context().Done()
		return true
	})
	restart("--abandon", first)
	running := v.restore(t, c, "--accept-loss")
	wait.True(t, "the node asks for a table", held.Load)
	wantExit(t, v.start(t, c, "init", "--cancel"), 0, "set it to "+first+"/2")
	wantExit(t, running, 1, "canceled")
	server.Intercept(nil)
	n.WaitReady(t)
	later.mustDownload(t, dial(t, c, n.URL()))
	wantExit(t, v.start(t, c, "init", "--cancel"), 0, "nothing was changed")
	wantExit(t, v.restore(t, c), 1, "--abandon "+first+"/2")

	restart("--abandon", first+"/2")
	wantExit(t, v.restore(t, c, "--accept-loss"), 0, "created cluster")
	second := cluster()
	saved.mustDownload(t, dial(t, c, n.URL()))
	wantExit(t, v.start(t, c, "init", "--cancel"), 1, "cluster.discard: "+second)
	wantExit(t, v.restore(t, c), 0, "this command has restored nothing")

	n.Kill(t)
	n.Start(t) // deletes the first cluster
	restart("--abandon", second)
	wantExit(t, v.restore(t, c, "--dry-run"), 0, "WARNING: the backup is of cluster "+first)
	wantExit(t, v.restore(t, c), 1, "add --accept-loss")
}
