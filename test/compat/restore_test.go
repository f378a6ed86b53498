//go:build e2e

package compat

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestBackupOfAReleaseOnThreeNodes restores each release's own backup with chatnode init, and then finalizes the upgrade.
func TestBackupOfAReleaseOnThreeNodes(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < fsm.Level2 {
			return // it made no backups
		}
		source, n := single(t, "segment", old.binary)
		unpack(t, stored(old, "segment-stopped.tgz"), n.Dir)
		n.Start(t)
		dest := t.TempDir()
		command(t, n, "backup", dest, "--addr", n.URL(), "--token", source.AdminToken(t))
		n.Stop(t)
		t.Run("same groups", func(t *testing.T) { restoreOnThreeNodes(t, old, dest) })
		t.Run("more groups", func(t *testing.T) { restoreOnThreeNodes(t, old, dest, "--groups", "3") })
	})
}

func restoreOnThreeNodes(t *testing.T, old release, dest string, flags ...string) {
	t.Helper()
	c := clustertest.New(t, clustertest.Config{})
	c.AddWaiting(t, 3)
	for _, n := range c.Nodes {
		n.LaunchWaiting(t)
	}
	command(t, c.Nodes[1], append([]string{"init", "--restore", dest, "--addr", c.Nodes[1].URL(), "--token", c.AdminToken(t)}, flags...)...)
	want := recorded(t, old, "segment-stopped").Entries
	for i, level := range []fsm.Level{old.level, fsm.LevelMax} {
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
