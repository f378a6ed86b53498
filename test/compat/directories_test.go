//go:build e2e

package compat

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestReleasedDirectories alternates between the current and the released binary on each stored
// data directory. Both must be able to append to it until the upgrade is finalized.
// [TestStoredDirectories] compares the content of the directories.
func TestReleasedDirectories(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	eachDirectory(t, func(t *testing.T, logKind, name string) {
		t.Helper()
		if logKind != "segment" { // not the default; TestStoredDirectories opens it in CI
			require.Extended(t)
		}
		c, n := single(t, logKind, now)
		unpack(t, stored(old, name+".tgz"), n.Dir)
		want := recorded(t, old, name)
		for i, binary := range []string{now, old.binary, now} {
			n.Binary = binary
			n.Start(t)
			ack, err := dial(t, c, owner, n.URL()).Send(t.Context(), client.Message{Conv: conversation, Text: "more"})
			if want := chat.Seq(len(want.Entries) + i + 1); err != nil || ack.Seq != want {
				t.Fatalf("start %d: appended at %d, want %d: %v", i+1, ack.Seq, want, err)
			}
			entries := tail(t, c, n)
			if len(entries) != int(ack.Seq) {
				t.Fatalf("start %d: %d entries, want %d", i+1, len(entries), ack.Seq)
			}
			dropNewFields(entries, want.Entries)
			if d := cmp.Diff(want.Entries, entries[:len(want.Entries)]); d != "" {
				t.Errorf("start %d: tail prints different entries (-recorded +printed):\n%s", i+1, d)
			}
			n.Stop(t)
		}
		if logKind == "segment" { // finalizing does not depend on the kind of log
			raisesDirectory(t, c, n, old)
		}
	})
}

// raisesDirectory puts the newest level to use. Nothing counts as read afterward, and nobody can register as a user of before.
func raisesDirectory(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, old release) {
	t.Helper()
	n.Start(t)
	unread := map[chat.UserID]uint64{owner: 0, "cay": feedOf(t, c, n, "cay")[conversation].Unread}
	raise(t, c)
	for user, want := range unread {
		if row, ok := feedOf(t, c, n, user)[conversation]; !ok || row.Unread != want {
			t.Errorf("the feed of %s has %+v, want the conversation with %d unread", user, row, want)
		}
	}
	for _, user := range []chat.UserID{owner, "dan", "gus"} {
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
	old := previousRelease(t)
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

// examine has a stopped node say what is in its directory, before and after a run.
func examine(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) record {
	t.Helper()
	r := contentOf(check(t, n))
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
	old := previousRelease(t)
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
}
