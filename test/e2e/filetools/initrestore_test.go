//go:build e2e

package filetools

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"filippo.io/age"

	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// vault is an encrypted backup destination in a bucket.
type vault struct {
	dest, identity, recipient string
	env                       []string // with the S3 credentials, which only the commands get
	secrets                   []string // must not reach a node's disk or log
}

func newVault(t *testing.T, dest, keyID, secret string) *vault {
	t.Helper()
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return &vault{
		dest: dest, identity: writeTemp(t, key.String()), recipient: key.Recipient().String(), secrets: []string{key.String(), secret},
		env: []string{"AWS_ACCESS_KEY_ID=" + keyID, "AWS_SECRET_ACCESS_KEY=" + secret, "HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir()},
	}
}

// start starts a command against the cluster's last node.
func (v *vault) start(t *testing.T, c *clustertest.Cluster, args ...string) *launch.Process {
	t.Helper()
	p := &launch.Process{Name: args[0], Path: clustertest.Binary(t), Log: filepath.Join(t.TempDir(), "log"), Env: v.env}
	p.Args = slices.Concat(args, []string{"--addr", c.Nodes[len(c.Nodes)-1].URL(), "--auth-secret-file", c.SecretFile()})
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	return p
}

func (v *vault) backUp(t *testing.T, c *clustertest.Cluster, flags ...string) {
	t.Helper()
	wantExit(t, v.start(t, c, append([]string{"backup", v.dest, "--recipient", v.recipient, "--rate", "0"}, flags...)...), 0, "")
}

func (v *vault) restore(t *testing.T, c *clustertest.Cluster, flags ...string) *launch.Process {
	t.Helper()
	return v.start(t, c, append([]string{"init", "--restore", v.dest, "--identity", v.identity}, flags...)...)
}

func wantExit(t *testing.T, p *launch.Process, code int, text string) {
	t.Helper()
	wait.True(t, p.Name+" exits", func() bool { return !p.Running() })
	if p.ExitCode() != code || !bytes.Contains(p.Output(), []byte(text)) {
		t.Fatalf("%q exited with %d, want %d and %q in:\n%s", p.Args, p.ExitCode(), code, text, p.Output())
	}
	t.Logf("%s:\n%s", p.Name, p.Output())
}

// wantNoSecrets searches the logs and all files of the nodes. It skips files that a running node deletes meanwhile.
func (v *vault) wantNoSecrets(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	search := func(where string, data []byte) {
		for i, secret := range v.secrets {
			if bytes.Contains(data, []byte(secret)) {
				t.Errorf("%s contains secret %d", where, i)
			}
		}
	}
	for _, n := range c.Nodes {
		search("the log of "+n.ID, []byte(n.Log()))
		for _, path := range filesIn(n.Dir) {
			data, _ := os.ReadFile(path)
			search(path, data)
		}
	}
}

func filesIn(dir string) (paths []string) {
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

// stopAndCompare has chatnode check compare the replicas of all nodes.
func stopAndCompare(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	args := []string{"check"}
	for _, n := range c.Nodes {
		n.Kill(t)
		args = append(args, n.Dir)
	}
	check := exec.CommandContext(t.Context(), clustertest.Binary(t), args...) // a large cluster can take longer than clustertest.Run waits
	check.Env = []string{"TMPDIR=" + t.TempDir()}
	if out, err := check.CombinedOutput(); err != nil {
		t.Fatalf("check failed with %v: %s", err, out)
	}
}

// TestInitRestore has a restore onto three nodes rejected for several reasons, and then interrupts it twice.
func TestInitRestore(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	v := newVault(t, server.Address("backups"), s3test.KeyID, s3test.Secret)
	old := clustertest.Start(t, clustertest.Config{Replicas: 1, Groups: 2})
	ann := begin(t, old)
	sent := []shared{shareNoise(t, ann, "in the full backup", 1000)}
	v.backUp(t, old)
	sent = append(sent, shareNoise(t, ann, "in the increment", 1000))
	v.backUp(t, old, "--incremental")

	c := clustertest.New(t, clustertest.Config{})
	c.AddWaiting(t, 3)
	wantRejections(t, v, old, c)

	// The attachments are restored after the Raft groups have been loaded, so a request for one holds the restore halfway.
	var held atomic.Int64
	server.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if !strings.Contains(r.URL.Path, "/files/") {
			return false
		}
		held.Add(1)
		defer held.Add(-1)
		<-r.Context().Done()
		return true
	})
	first := v.restore(t, c)
	wait.True(t, "a node asks for an attachment", func() bool { return held.Load() > 0 })
	first.Kill()
	wait.True(t, "the nodes stop working", func() bool { return held.Load() == 0 })
	wantExit(t, v.restore(t, c, "--groups", "5"), 1, "--start-over")

	second := v.restore(t, c)
	wait.True(t, "a node asks for an attachment again", func() bool { return held.Load() > 0 })
	c.Nodes[0].Kill(t)
	second.Kill()
	c.Nodes[0].LaunchWaiting(t)
	wantExit(t, v.start(t, c, "init", "--wait", "1ms"), 1, "restore") // no empty cluster takes its place
	v.wantNoSecrets(t, c)
	for _, n := range c.Nodes {
		if _, err := c.Get(n.URL()+"/readyz", ""); err == nil || strings.Contains(n.Log(), "ready client=") {
			t.Errorf("%s became ready during the restore", n.ID)
		}
	}

	server.Intercept(nil)
	wantExit(t, v.restore(t, c), 0, "on 3 nodes")
	c.WaitHealthy(t)
	for _, n := range c.Nodes {
		n.WaitReady(t)
		reader := dial(t, c, n.URL())
		for _, f := range sent {
			f.mustDownload(t, reader)
		}
	}
	wantExit(t, v.restore(t, c), 0, "nothing was changed")
	stopAndCompare(t, c)
	v.wantNoSecrets(t, c)
}

// wantRejections starts the nodes of c, and leaves them waiting and empty.
func wantRejections(t *testing.T, v *vault, old, c *clustertest.Cluster) {
	t.Helper()
	small := c.Nodes[1]
	c.Nodes[0].LaunchWaiting(t)
	c.Nodes[2].LaunchWaiting(t)
	small.LaunchWaiting(t, "--storage-reserve-bytes", fmt.Sprint(int64(1)<<50))

	wantExit(t, v.restore(t, c), 1, "node "+small.ID+" has only")
	wantExit(t, v.start(t, c, "init", "--restore", v.dest), 1, "--identity")
	wantExit(t, v.restore(t, old), 1, "the node has the data of cluster")
	wantExit(t, v.restore(t, c, "--wait", "1ms", "--peer", c.Nodes[0].Peer+","+old.Nodes[0].Peer), 1, old.Nodes[0].Peer)
	for token, want := range map[string]int{"": http.StatusUnauthorized, c.Token(t, "ann"): http.StatusForbidden} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.Nodes[0].URL()+node.RestorePath, strings.NewReader(`{"dest":"`+t.TempDir()+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		req.Close = true
		if token != "" {
			req.Header.Set("Authorization", "Bearer "+token)
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if resp.StatusCode != want {
			t.Errorf("a request without an admin token got status %d, want %d", resp.StatusCode, want)
		}
	}
	for _, n := range c.Nodes {
		if written, _ := filepath.Glob(filepath.Join(n.Dir, datadir.RestoreDir+"*")); len(written) > 0 {
			t.Errorf("the rejected commands have written %q", written)
		}
	}
	small.Kill(t)
	small.LaunchWaiting(t)
}
