//go:build e2e

package compat

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	conversation = "tea"
	owner        = "ann"
)

// record is what a version says about a directory.
type record struct {
	Applied  map[shard.GroupID]uint64
	Hashes   map[shard.GroupID]string // of the groups' content, by `chatnode check`
	Replayed string                   // the same of group 1, once the state has all that the log has
	Entries  []any                    // of the conversation, as `chatnode tail --json` prints them
}

// stored gives the path of what a released version has in testdata.
func stored(old release, name string) string { return filepath.Join("testdata", old.version, name) }

// TestReleasedDirectories opens what nodes of released versions left when they were stopped or
// killed. Today's version finds the same in it, goes on, and leaves what the old one opens,
// until the newest level is put to use.
func TestReleasedDirectories(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		if _, err := os.Stat(stored(old, "")); err != nil && *write {
			writeDirectories(t, old)
		}
		archives, err := filepath.Glob(stored(old, "*.tgz"))
		if err != nil || len(archives) == 0 {
			t.Fatalf("no directories of %s: go test ./test/compat -run TestReleasedDirectories -write", old.version)
		}
		for _, archive := range archives {
			name := strings.TrimSuffix(filepath.Base(archive), ".tgz")
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				kind, _, _ := strings.Cut(name, "-")
				c, n := single(t, kind, now)
				unpack(t, archive, n.Dir)
				want := recorded(t, old, name)
				got := examine(t, c, n)
				dropNewFields(got.Entries, want.Entries)
				if d := cmp.Diff(want, got); d != "" {
					t.Fatalf("%s and today's version differ about the directory (-%s +today):\n%s", old.version, old.version, d)
				}
				for i, binary := range []string{now, old.binary, now} {
					n.Binary = binary
					n.Start(t)
					ack, err := dial(t, c, owner, n.URL()).Send(t.Context(), client.Message{Conv: conversation, Text: "more"})
					if want := chat.Seq(len(want.Entries) + i + 1); err != nil || ack.Seq != want {
						t.Errorf("start %d: appended at %d, want %d: %v", i+1, ack.Seq, want, err)
					}
					if entries := tail(t, c, n); len(entries) != int(ack.Seq) {
						t.Errorf("start %d: %d entries, want %d", i+1, len(entries), ack.Seq)
					}
					n.Stop(t)
				}
				if kind == "segment" { // what comes now is the same for all
					raisesDirectory(t, c, n, old)
				}
			})
		}
	})
}

// raisesDirectory puts the newest level to use. What was written before there were marks counts
// as read, and nobody can register as a user of before.
func raisesDirectory(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, old release) {
	t.Helper()
	n.Start(t)
	unread := map[chat.UserID]uint64{owner: 0, "cay": 0}
	taken := []chat.UserID{"bob", "cay"} // bob has left
	if old.level >= fsm.Level2 {
		unread["cay"] = feedOf(t, c, n, "cay")[conversation].Unread
		taken = []chat.UserID{owner, "dan", "gus"} // from this level on, being written to takes no name
	}
	raise(t, c)
	for user, want := range unread {
		if row, ok := feedOf(t, c, n, user)[conversation]; !ok || row.Unread != want {
			t.Errorf("the feed of %s has %+v, want the conversation with %d unread", user, row, want)
		}
	}
	for _, user := range taken {
		keepsName(t, c, n, user)
	}
	n.Stop(t)
	check(t, n)
	staysOut(t, n, old)
}

// TestWayBack restores a backup that today's version made before the newest level was put to
// use: the released version opens it.
func TestWayBack(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		c, n := single(t, "segment", now)
		unpack(t, stored(old, "segment-stopped.tgz"), n.Dir)
		n.Start(t)
		to := t.TempDir()
		command(t, n, "backup", to, "--addr", n.URL(), "--token", c.AdminToken(t))
		n.Stop(t)
		c, n = single(t, "segment", now)
		command(t, n, "restore", to, "--data-dir", n.Dir, "--node-id", n.ID)
		n.Binary = old.binary
		n.Start(t)
		if got, want := len(tail(t, c, n)), len(recorded(t, old, "segment-stopped").Entries); got != want {
			t.Errorf("%d entries, want %d", got, want)
		}
	})
}

func recorded(t *testing.T, old release, name string) record {
	t.Helper()
	b, err := os.ReadFile(stored(old, name+".json"))
	if err != nil {
		t.Fatal(err)
	}
	var r record
	if err := json.Unmarshal(b, &r); err != nil {
		t.Fatal(err)
	}
	return r
}

// TestReleasedSnapshot installs a snapshot stream of a released version, as a follower does. The
// stream that today's version makes of it has the same bytes, so that the old one can take it.
func TestReleasedSnapshot(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		want, err := os.ReadFile(stored(old, "group-1.snapshot"))
		if err != nil {
			t.Fatal(err)
		}
		state, err := store.OpenState(t.TempDir(), store.StateOptions{Number: rows.EntryNumber})
		if err != nil {
			t.Fatal(err)
		}
		defer state.Close()
		g, err := state.Group(1)
		if err != nil {
			t.Fatal(err)
		}
		in, err := g.NewInstall()
		if err != nil {
			t.Fatal(err)
		}
		defer in.Abort()
		if _, err := in.Write(want); err != nil {
			t.Fatal(err)
		}
		if err := in.Commit(); err != nil {
			t.Fatal(err)
		}
		if got, want := fingerprint(t, g), recorded(t, old, "segment-stopped").Hashes[1]; got != want {
			t.Errorf("the installed content has the hash %s, want %s", got, want)
		}
		out, err := g.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close()
		if got, err := io.ReadAll(out); err != nil || !bytes.Equal(got, want) {
			t.Errorf("a snapshot of what was installed has other bytes: %v", err)
		}
	})
}

func fingerprint(t *testing.T, g *store.GroupState) string {
	t.Helper()
	v, err := g.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	hash, err := fsm.Fingerprint(v, uint32(g.ID()))
	if err != nil {
		t.Fatal(err)
	}
	return hex.EncodeToString(hash[:])
}

// single makes a cluster of one node that is not started yet.
func single(t *testing.T, kind, binary string) (*clustertest.Cluster, *clustertest.Node) {
	t.Helper()
	c := clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--storage-log", kind}})
	n := c.Add(t)
	n.Binary = binary
	n.Setenv("CHATNODE_PUSH_ENABLED", "false") // it would move its cursors; no flag, which the first release would refuse
	return c, n
}

func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := run("", "tar", "-C", dir, "-xzf", archive); err != nil {
		t.Fatal(err)
	}
}

// examine has a stopped node say what is in its directory, before and after a run.
func examine(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) record {
	t.Helper()
	r := record{Applied: map[shard.GroupID]uint64{}, Hashes: map[shard.GroupID]string{}}
	for _, g := range check(t, n).Groups {
		r.Applied[g.Group], r.Hashes[g.Group] = g.Applied, g.Hash
	}
	n.Start(t)
	c.WaitHealthy(t) // the leader has applied its log; a client would add when it was last seen
	n.Stop(t)
	check(t, n)
	r.Replayed = replayed(t, n)
	n.Start(t)
	r.Entries = tail(t, c, n)
	n.Stop(t)
	return r
}

// tail gives the whole conversation as the node's own version prints it.
func tail(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) []any {
	t.Helper()
	out := command(t, n, "tail", conversation, "--json", "--from", "1", "--addr", n.URL(), "--token", c.Token(t, owner))
	var all []any
	for line := range strings.Lines(out) {
		var e map[string]any
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatalf("tail printed %q: %v", line, err)
		}
		all = append(all, e)
	}
	return all
}

// TestBackupOfARelease restores what a released version has saved, from where today's version has added an increment.
func TestBackupOfARelease(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < 2 {
			return // it made no backups
		}
		c, n := single(t, "segment", old.binary)
		unpack(t, stored(old, "segment-stopped.tgz"), n.Dir)
		n.Start(t)
		to := t.TempDir()
		command(t, n, "backup", to, "--addr", n.URL(), "--token", c.AdminToken(t))
		n.Stop(t)
		n.Binary = now
		n.Start(t)
		command(t, n, "backup", to, "--incremental", "--addr", n.URL(), "--token", c.AdminToken(t))
		n.Stop(t)
		c, n = single(t, "segment", now)
		command(t, n, "backup", "verify", to)
		command(t, n, "restore", to, "--data-dir", n.Dir, "--node-id", n.ID)
		n.Start(t)
		if got, want := len(tail(t, c, n)), len(recorded(t, old, "segment-stopped").Entries); got != want {
			t.Errorf("%d entries, want %d", got, want)
		}
	})
}
