//go:build e2e

package filetools

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// s3Secret is unusual enough to be searched for in files.
const s3Secret = "secret-of-the-s3-server"

// s3Server is rclone's S3 server, which verifies request signatures and stores objects on disk. It has the bucket "media".
type s3Server struct {
	*launch.Process
	address, credentials string
}

func newS3Server(t *testing.T) s3Server {
	t.Helper()
	rclone, dir := require.Program(t, "rclone"), t.TempDir()
	if help, _ := exec.CommandContext(t.Context(), rclone, "serve", "s3", "--help").Output(); !bytes.Contains(help, []byte("--auth-key")) {
		require.Missing(t, "rclone 1.65 or later")
	}
	address, err := launch.FreeAddress("127.0.0.1")
	if err == nil {
		err = os.MkdirAll(filepath.Join(dir, "data", "media"), 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
	credentials := writeTemp(t, "[default]\naws_access_key_id=key\naws_secret_access_key="+s3Secret+"\n")
	s := s3Server{address: address, credentials: credentials, Process: &launch.Process{
		Name: "rclone", Path: rclone, Log: filepath.Join(dir, "log"), Env: []string{"HOME=" + dir, "TMPDIR=" + dir},
		Args: []string{"serve", "s3", "--addr", address, "--auth-key", "key," + s3Secret, filepath.Join(dir, "data")},
	}}
	s.start(t)
	t.Cleanup(s.Kill)
	return s
}

func (s s3Server) start(t *testing.T) {
	t.Helper()
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "rclone listens", func() error {
		conn, err := net.Dial("tcp", s.address)
		if err != nil {
			return fmt.Errorf("%w: %s", err, s.Tail(3))
		}
		return conn.Close()
	})
}

func (s s3Server) url(prefix string) string {
	return "s3://media/" + prefix + "?endpoint=http://" + s.address + "&credentials=" + s.credentials
}

func writeTemp(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func waitForBucketHealth(t *testing.T, c *clustertest.Cluster, failing int) {
	t.Helper()
	wait.Until(t, "the status and the metric show the state of the bucket", func() error {
		status, _, _ := clustertest.Run(t, "status", "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())
		metrics, err := c.Get(c.Nodes[0].URL()+"/metrics", c.AdminToken(t))
		sample := fmt.Appendf(nil, "\nchatnode_files_bucket_failing %d\n", failing)
		if strings.Contains(status, "S3 bucket") != (failing == 1) || !bytes.Contains(metrics, sample) {
			return fmt.Errorf("the status is %q, and reading the metrics returned %w", status, err)
		}
		return nil
	})
}

// TestRealS3Server offloads and backs up attachments, one of which needs a multipart upload, before and after an outage.
func TestRealS3Server(t *testing.T) {
	t.Parallel()
	server := newS3Server(t)
	c := clustertest.Start(t, clustertest.Config{Replicas: 1, Groups: 2, Args: []string{
		"--files-s3", server.url("files") + "&from=100KiB", "--storage-erase-within", "2s",
	}})
	ann := begin(t, c)
	waitUntilOffloaded := func(f shared) {
		wait.True(t, "the node deletes its copy", func() bool { return len(f.in(c.Nodes[0].Dir)) == 0 })
		f.mustDownload(t, ann)
	}
	large := shareNoise(t, ann, "large", s3.SingleBytesMax+1)
	waitUntilOffloaded(large)

	server.Kill()
	waiting := shareNoise(t, ann, "waiting", 300_000)
	waitForBucketHealth(t, c, 1)
	waiting.mustDownload(t, ann)
	if _, err := c.Get(c.Nodes[0].URL()+"/v1/files/tea/"+large.File, c.Token(t, "ann")); err == nil || !strings.Contains(err.Error(), string(chat.Unavailable)) {
		t.Errorf("a download during the outage returned %v, want unavailable", err)
	}
	server.start(t)
	waitUntilOffloaded(waiting)
	waitForBucketHealth(t, c, 0)

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	dest, identity := server.url("backups"), writeTemp(t, key.String())
	if got := takeBackup(t, c, dest, "--recipient", key.Recipient().String()).Files; got.Files != 2 || got.Missing != 0 {
		t.Errorf("the backup has %+v, want 2 files", got)
	}
	later := shareNoise(t, ann, "later", 1000)
	takeBackup(t, c, dest, "--recipient", key.Recipient().String(), "--incremental")

	// These are the flags of chatnode-drill.service.
	for _, flags := range [][]string{nil, {"--identity", identity}} {
		out, errs, code := clustertest.Run(t, append([]string{"backup", "verify", dest, "--deep", "--allow-missing-identity"}, flags...)...)
		if code != 0 || strings.Contains(errs, "SKIPPED") != (flags == nil) || strings.Contains(out, "completed a test restore") != (flags != nil) {
			t.Errorf("verify with %q exited with %d: %s%s", flags, code, out, errs)
		}
	}

	restoredCluster := clustertest.New(t, clustertest.Config{Groups: 2})
	n, secret := restoredCluster.Add(t), restoredCluster.SecretFile()
	out, errs, code := clustertest.Run(t, "restore", dest, "--data-dir", n.Dir, "--node-id", n.ID, "--identity", identity, "--auth-secret-file", secret)
	if code != 0 || !strings.Contains(out, "chatnode start --data-dir "+n.Dir+" --auth-secret-file "+secret+"\n") {
		t.Fatalf("restore exited with %d, or printed an incomplete start command: %s%s", code, out, errs)
	}
	n.Start(t)
	reader := dial(t, restoredCluster, n.URL())
	for _, f := range []shared{large, waiting, later} {
		f.mustDownload(t, reader)
	}
}
