//go:build e2e

package compat

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestStoredBackupsOnThreeNodes restores each release's own backup with chatnode init, which raises it to the served level, and then
// finalizes the upgrade. CI restores only the oldest backup, and those of the others into one directory ([TestStoredBackup]).
func TestStoredBackupsOnThreeNodes(t *testing.T) {
	t.Parallel()
	eachStoredRelease(t, func(t *testing.T, old release) {
		t.Helper()
		var dir string
		switch old.level {
		case fsm.Level1:
			return // it made no backups
		case fsm.Level2:
			dir = t.TempDir()
			extract(t, stored(old, "backup.tgz"), dir)
		default:
			require.Extended(t)
			dir, _ = unpackFeatures(t, old)
		}
		dest := filepath.Join(dir, "backup")
		t.Run("same groups", func(t *testing.T) { restoreOnThreeNodes(t, old, dest) })
		t.Run("more groups", func(t *testing.T) { restoreOnThreeNodes(t, old, dest, "--groups", "5") })
	})
}

// storedEntries returns the entries of [conversation] in a release's stored backup.
func storedEntries(t *testing.T, old release) []any {
	t.Helper()
	if old.level == fsm.Level2 {
		return recorded(t, old, "segment-stopped").Entries
	}
	var want struct {
		Responses map[string]struct{ Entries []any }
	}
	readJSON(t, stored(old, "features.json"), &want)
	return want.Responses["bob "+convPath+"/tea/entries?after=0"].Entries
}

func restoreOnThreeNodes(t *testing.T, old release, dest string, flags ...string) {
	t.Helper()
	c := clustertest.New(t, clustertest.Config{})
	c.AddWaiting(t, 3)
	for _, n := range c.Nodes {
		n.LaunchWaiting(t)
	}
	command(t, c.Nodes[1], append([]string{"init", "--restore", dest, "--addr", c.Nodes[1].URL(), "--token", c.AdminToken(t)}, flags...)...)
	want := storedEntries(t, old)
	for i, level := range []fsm.Level{fsm.LevelServed, fsm.LevelMax} {
		if i > 0 {
			raise(t, c)
		}
		c.WaitHealthy(t)
		if r, err := c.Report(t, c.Nodes[0]); err != nil || fsm.Level(r.Level) != level {
			t.Fatalf("the cluster has level %d, want %d: %v", r.Level, level, err)
		}
		ack, err := dial(t, c, owner, c.Addrs()...).Send(t.Context(), client.Message{Conv: conversation, Text: "more"})
		if next := chat.Seq(len(want) + i + 1); err != nil || ack.Seq != next {
			t.Fatalf("level %d: appended at %d, want %d: %v", level, ack.Seq, next, err)
		}
		for _, n := range c.Nodes {
			entries := tail(t, c, n)
			dropNewFields(entries, want)
			if d := cmp.Diff(want, entries[:min(len(want), len(entries))]); d != "" {
				t.Errorf("level %d: %s serves different entries (-recorded +printed):\n%s", level, n.ID, d)
			}
		}
	}
	if _, ok := feedOf(t, c, c.Nodes[2], owner)[conversation]; !ok {
		t.Errorf("the feed of %s lacks the conversation", owner)
	}
	compare := []string{"check"}
	for _, n := range c.Nodes {
		n.Stop(t)
		compare = append(compare, n.Dir)
	}
	command(t, c.Nodes[0], compare...)
}
