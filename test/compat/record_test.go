//go:build e2e

package compat

import (
	"encoding/json"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var write = flag.Bool("write", false, "write testdata/VERSION for released versions that have none, by their own binaries")

// TestRecord writes the test data that a release does not have yet. It does nothing without -write.
func TestRecord(t *testing.T) {
	if !*write {
		return
	}
	eachStoredRelease(t, func(t *testing.T, old release) {
		t.Helper()
		old.prepare(t)
		if _, err := os.Stat(stored(old, "cluster.json")); err != nil && slices.Contains(clusterLevels, old.level) {
			writeCluster(t, old)
		}
		if _, err := os.Stat(stored(old, "backup.tgz")); err != nil && old.level == fsm.Level2 { // later ones are in features.tgz
			writeBackup(t, old)
		}
		if _, err := os.Stat(stored(old, "bolt-killed.json")); err != nil { // the last that it writes
			writeDirectories(t, old)
		}
		if _, err := os.Stat(stored(old, "group-1.snapshot")); err != nil {
			writeSnapshot(t, old)
		}
		if _, err := os.Stat(stored(old, "features.json")); err != nil && old.level >= fsm.Level3 {
			writeFeatures(t, old)
		}
	})
}

// pack writes the content of dir to a .tgz archive, without the names of the local user and group.
func pack(t *testing.T, dir, archive string) {
	t.Helper()
	noError(t, clustertest.RunIn("", "tar", "-C", dir, "--owner=0", "--group=0", "--numeric-owner", "-czf", archive, "."))
}

// writeDirectories has a released binary write what testdata keeps of that version.
func writeDirectories(t *testing.T, old release) {
	t.Helper()
	if err := os.MkdirAll(stored(old, ""), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"segment", "pebble", "bolt"} {
		for _, end := range []string{"stopped", "killed"} {
			c, n := single(t, kind, old.binary)
			service := pushtest.New(t)
			n.Setenv("SSL_CERT_FILE", service.CertFile(t))
			n.Start(t, "--push-enabled", "--push-allow", "127.0.0.1", "--storage-erase-within", "1m")
			writeLevel1(t, c, n)
			if old.level >= fsm.Level6 {
				writeLevel6(t, c, n)
			}
			writeLevel2(t, c, n, service)
			if old.level >= fsm.Level5 {
				writeLevel5(t, c, n)
			}
			if old.level >= fsm.Level7 {
				writeLevel7(t, c, n)
			}
			if old.level >= fsm.Level8 {
				writeLevel8(t, c, n)
			}
			if old.level >= fsm.Level9 {
				writeLevel9(t, c, n)
			}
			if old.level >= fsm.Level4 {
				writeLevel4(t, c, n)
			}
			awaitIdle(t, c, n)
			if end == "killed" {
				n.Kill(t)
			} else {
				n.Stop(t)
			}
			archive := stored(old, kind+"-"+end+".tgz")
			pack(t, n.Dir, archive)
			c, n = single(t, kind, old.binary) // its checks and starts write to the directory
			unpack(t, archive, n.Dir)
			said := examine(t, c, n)
			b, err := json.MarshalIndent(said, "", " ")
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(stored(old, kind+"-"+end+".json"), append(b, '\n'), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// upgradedNode returns a running, finalized node on data that the release of a level has written. The archive NAME.tgz has that data, and the
// files that `record` has left in dir. With -write, a missing archive is recorded first.
func upgradedNode(
	t *testing.T, level fsm.Level, name string, record func(c *clustertest.Cluster, n *clustertest.Node, dir string),
) (c *clustertest.Cluster, n *clustertest.Node, dir string) {
	t.Helper()
	old := releaseAt(t, level)
	archive := stored(old, name+".tgz")
	if _, err := os.Stat(archive); err != nil && *write {
		old.prepare(t)
		c, n := single(t, "segment", old.binary)
		dir := t.TempDir()
		record(c, n, dir)
		n.Stop(t)
		noError(t, os.Rename(n.Dir, filepath.Join(dir, "data")))
		pack(t, dir, archive)
	}
	dir = t.TempDir()
	unpack(t, archive, dir)
	c, n = single(t, "segment", now)
	noError(t, os.Rename(filepath.Join(dir, "data"), n.Dir))
	n.Launch(t)
	raise(t, c)
	n.WaitReady(t)
	return c, n, dir
}

// writeBackup has a released binary back up its stored data directory.
func writeBackup(t *testing.T, old release) {
	t.Helper()
	c, n := single(t, "segment", old.binary)
	unpack(t, stored(old, "segment-stopped.tgz"), n.Dir)
	n.Start(t)
	dir := t.TempDir()
	command(t, n, "backup", filepath.Join(dir, "backup"), "--addr", n.URL(), "--token", c.AdminToken(t))
	pack(t, dir, stored(old, "backup.tgz"))
}

// awaitIdle waits until the Raft logs have stopped growing. Some jobs, such as revoking a disabled user's links, start after a delay.
// If one were left pending, the content of the directory would depend on how long a test lets the node run.
func awaitIdle(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	const idle = 4 * time.Second
	last, changed := uint64(0), time.Now()
	clustertest.Until(t, "the node is idle", func() error {
		report, err := c.Report(t, n)
		if err != nil {
			return err
		}
		var entries uint64
		for _, g := range report.Groups {
			entries += g.Last
		}
		if entries != last {
			last, changed = entries, time.Now()
		}
		if since := time.Since(changed); since < idle {
			return fmt.Errorf("a log grew %v ago", since)
		}
		return nil
	})
}

// writeSnapshot has code of the released version write a snapshot stream.
func writeSnapshot(t *testing.T, old release) {
	t.Helper()
	dir := t.TempDir()
	unpack(t, stored(old, "segment-stopped.tgz"), dir)
	to, err := filepath.Abs(stored(old, "group-1.snapshot"))
	if err != nil {
		t.Fatal(err)
	}
	dump := "dump"
	if old.level >= fsm.Level3 {
		dump = fmt.Sprint("dump", min(old.level, fsm.Level4)) // packages moved in 0.3.0 and in 0.4.0
	}
	if err := clustertest.RunIn("", "sh", "-c", `"$0" "$1" > "$2"`, program(t, old, dump), filepath.Join(dir, "state"), to); err != nil {
		t.Fatal(err)
	}
}

// writeLevel1 writes entries of every type of the first level to one conversation.
func writeLevel1(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	sdk := dial(t, c, owner, n.URL())
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	members := []chat.Change{{User: "bob", Role: chat.Writer}}
	_, err := sdk.Create(t.Context(), client.Conversation{Conv: conversation, Title: "Tea 🍵", Policy: chat.AllHistory, Members: members})
	must(err)
	for _, change := range []chat.Change{{User: "cay", Role: chat.Reader}, {User: "cay", Role: chat.Writer}, {User: "bob", Role: chat.NoRole}} {
		_, err = sdk.ChangeMembers(t.Context(), conversation, change)
		must(err)
	}
	for i := range 20 {
		_, err = sdk.Send(t.Context(), client.Message{Conv: conversation, Text: "Is there tea? " + strconv.Itoa(i)})
		must(err)
	}
	_, err = sdk.Send(t.Context(), client.Message{Conv: conversation, Text: "**yes** 🍵\n", ContentType: "text/markdown"})
	must(err)
}

// program builds a program of testdata in the tree of a released version, with its packages.
func program(t *testing.T, old release, name string) string {
	t.Helper()
	source, err := filepath.Abs(filepath.Join("testdata", name, "main.go"))
	if err != nil {
		t.Fatal(err)
	}
	code, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	text := fmt.Sprintf(`{"Replace": {%q: %q}}`, filepath.Join(old.tree, "cmd", name, "main.go"), source)
	if err := os.WriteFile(overlay, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return old.source().Build(t, fmt.Sprintf("%s-%08x", name, crc32.ChecksumIEEE(code)), "build", "-overlay", overlay, "./cmd/"+name)
}
