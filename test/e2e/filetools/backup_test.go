//go:build e2e

package filetools

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// report is what backup and restore print.
type report struct {
	Path     string
	Files    backup.FileCount
	InBucket int64 `json:"files_in_bucket"`
}

func command(t *testing.T, args ...string) (r report) {
	t.Helper()
	out, errs, code := clustertest.Run(t, append(args, "--json")...)
	if code != 0 || json.Unmarshal([]byte(out), &r) != nil {
		t.Fatalf("%q: code %d: %s%s", args, code, out, errs)
	}
	return r
}

func takeBackup(t *testing.T, c *clustertest.Cluster, dir string, flags ...string) report {
	t.Helper()
	return command(t, append([]string{"backup", dir, "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile()}, flags...)...)
}

// restored starts a new cluster from a backup.
func restored(t *testing.T, cfg clustertest.Config, dir string, flags ...string) (*clustertest.Node, *client.Client, report) {
	t.Helper()
	c := clustertest.New(t, cfg)
	n := c.Add(t)
	r := command(t, append([]string{"restore", dir, "--data-dir", n.Dir, "--node-id", n.ID}, flags...)...)
	n.Start(t)
	return n, dial(t, c, n.URL()), r
}

func damage(t *testing.T, paths []string, f shared) {
	t.Helper()
	if len(paths) != 1 {
		t.Fatalf("the file is in %q, want one place", paths)
	}
	if err := os.WriteFile(paths[0], noise("damage", len(f.data)), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestBackup(t *testing.T) {
	t.Parallel()
	s := objectStore{s3test.Start(t)}
	c := clustertest.Start(t, s.config(t))
	ann, dir := begin(t, c), filepath.Join(t.TempDir(), "backups")
	small, large, erased := shareNoise(t, ann, "small", 1000), shareNoise(t, ann, "large", 300_000), shareNoise(t, ann, "erased", 1000)
	rotten := shareNoise(t, ann, "rots in the backup", 1000)
	s.awaitMoved(t, large, c.Nodes[0])

	bare := takeBackup(t, c, dir, "--without-files")
	if len(small.in(dir)) > 0 {
		t.Error("--without-files has copied a file")
	}
	first := takeBackup(t, c, dir)
	erase(t, ann, erased)
	s.Fail(s3test.InternalError) // the second backup needs nothing of what the first has copied
	if second := takeBackup(t, c, dir); first.Files.Files != 4 || second.Files.Files != 3 || second.Files.Missing != 0 {
		t.Errorf("the backups have %+v and %+v, want 4 and 3 files", first.Files, second.Files)
	}
	s.Fail(s3test.Healthy)
	pruneAfterRemoving(t, dir, erased, bare.Path, first.Path)
	damage(t, rotten.in(dir), rotten)

	t.Run("without a bucket", func(t *testing.T) {
		_, again, r := restored(t, clustertest.Config{Groups: 2}, dir, "--accept-loss")
		if r.Files.Files != 2 || r.Files.Missing != 1 {
			t.Errorf("restored %+v, want 2 files and 1 missing", r.Files)
		}
		small.mustDownload(t, again)
		large.mustDownload(t, again)
		if _, err := again.FilePreview(t.Context(), tea, large.Attachment); err != nil {
			t.Error(err)
		}
		if err := rotten.download(t, again); chat.CodeOf(err) != chat.Expired {
			t.Errorf("a file that the backup has lost: got %v, want expired", err)
		}
	})
	t.Run("a rehearsal does not delete from the bucket", func(t *testing.T) {
		n, again, r := restored(t, s.config(t), dir, "--leave-in-bucket", "--accept-loss")
		if r.InBucket != 1 || len(large.in(n.Dir)) > 0 {
			t.Errorf("%d files were left in the bucket, want 1", r.InBucket)
		}
		large.mustDownload(t, again)
		erase(t, again, large)
		awaitLog(t, n, "s3_delete")
		large.mustDownload(t, ann)

		c.Nodes[0].Kill(t)
		if err := s.open(t).Delete(t.Context(), "chatnode-cluster"); err != nil {
			t.Fatal(err)
		}
		s.awaitGone(t, large.data)
	})
}

// pruneAfterRemoving sees a file stay until the last backup that names it is removed.
func pruneAfterRemoving(t *testing.T, dir string, f shared, backups ...string) {
	t.Helper()
	prune := func() (string, int) {
		out, errs, code := clustertest.Run(t, "backup", "prune", dir)
		return out + errs, code
	}
	for _, path := range backups {
		if said, code := prune(); code != 0 || len(f.in(dir)) != 1 {
			t.Fatalf("prune has failed, or removed what %s names: %s", path, said)
		}
		for _, name := range []string{"manifest.json", "manifest.copy.json"} {
			if err := os.Remove(filepath.Join(path, name)); err != nil {
				t.Fatal(err)
			}
		}
		if said, code := prune(); code == 0 || !strings.Contains(said, "is in progress") {
			t.Errorf("prune beside a backup that is not whole: %s", said)
		}
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
	}
	if said, code := prune(); code != 0 || len(f.in(dir)) > 0 {
		t.Errorf("the erased file stays: %s", said)
	}
}

func TestBackupOfADamagedFile(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Replicas: 1, Groups: 1})
	f, dir := shareNoise(t, begin(t, c), "damaged", 1000), t.TempDir()
	clustertest.Until(t, "the upload has its final name", func() error {
		if paths := f.in(c.Nodes[0].Dir); len(paths) != 1 || filepath.Ext(paths[0]) != "" {
			return fmt.Errorf("it is in %q", paths)
		}
		return nil
	})
	c.Nodes[0].Stop(t)
	paths := f.in(c.Nodes[0].Dir)
	damage(t, paths, f)
	if out, _, code := clustertest.Run(t, "check", c.Nodes[0].Dir); code != 1 || !strings.Contains(out, paths[0]) {
		t.Errorf("check ends with %d and does not name the file:\n%s", code, out)
	}
	c.Nodes[0].Start(t)
	if r := takeBackup(t, c, dir); r.Files.Files != 0 || r.Files.Missing != 1 {
		t.Errorf("the backup has %+v, want the file counted as missing", r.Files)
	}
}
