//go:build e2e

package filetools

import (
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/files/offload"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// Three nodes are recovered in place after their bucket has lost its attachments, with or without the object that names its owner.
func TestRecoveryWithALostBucket(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	for name, tt := range map[string]struct {
		keepsOwner, withBackup bool
		inBucket               bool
		says                   string
	}{
		"into the bucket": {withBackup: true, inBucket: true, says: "1 of them are in the S3 bucket"},
		"onto the nodes":  {keepsOwner: true, withBackup: true, says: "lacks at least"},
		"without backup":  {keepsOwner: true, says: "missing: a file attached to message"},
	} {
		t.Run(name, func(t *testing.T) {
			s := objectStore{s3test.Start(t)}
			c := clustertest.New(t, clustertest.Config{Groups: 2, Args: []string{"--files-s3", s.setting(t)}})
			c.AddWaiting(t, 3)
			run := func(args ...string) string {
				out, errs, code := clustertest.Run(t, slices.Concat(args, []string{"--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile()})...)
				if code != 0 {
					t.Fatalf("%q: code %d: %s%s", args, code, out, errs)
				}
				return out + errs
			}
			for _, n := range c.Nodes {
				n.LaunchWaiting(t)
			}
			run("init")
			c.WaitHealthy(t)
			large := shareNoise(t, begin(t, c), "large", 300_000)
			for _, n := range c.Nodes {
				s.awaitMoved(t, large, n)
			}
			args := []string{"init", "--recover", "--rolled-back", "--accept-loss"}
			if tt.withBackup {
				args = append(args, "--backup", c.Backup(t))
			}
			old, err := c.Report(t, c.Nodes[0])
			must(t, err)
			for _, n := range c.Nodes {
				n.Stop(t)
			}
			bucket := s.open(t)
			must(t, bucket.List(t.Context(), "", func(o s3.Object) error {
				if o.Key == offload.OwnerKey && tt.keepsOwner {
					return nil
				}
				return bucket.Delete(t.Context(), o.Key)
			}))
			for _, n := range c.Nodes {
				n.LaunchWaiting(t, "--abandon", old.Cluster)
			}

			if said := run(args...); !strings.Contains(said, tt.says) || s.has(t, large.data) != tt.inBucket {
				t.Errorf("the bucket has the attachment: %v; the command says:\n%s", s.has(t, large.data), said)
			}
			for _, n := range c.Nodes {
				n.WaitReady(t)
				if tt.withBackup {
					large.mustDownload(t, dial(t, c, n.URL()))
				}
			}
			stopAndCompare(t, c)
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
