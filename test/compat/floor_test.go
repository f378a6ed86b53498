//go:build e2e

package compat

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// runStoredCluster runs the stored cluster of a release with a binary, and finishes its slot move.
func runStoredCluster(t *testing.T, data release, binary string) *clustertest.Cluster {
	t.Helper()
	c, peers := storedCluster(t, data)
	for _, n := range c.Nodes {
		n.Binary = binary
		n.Launch(t, peers...)
	}
	c.WaitHealthy(t)
	request{operator, "POST", admin.GroupsPath + "resume", "{}"}.must(t, c, c.Nodes[0])
	awaitReport(t, c, c.Nodes[0], "the end of the move", func(r admin.ClusterReport) bool { return len(r.Slots.Moves) == 0 })
	return c
}

// TestRolloutOverAnUnfinalizedCluster begins a rolling upgrade of a cluster that runs the previous release, but at the level before it. The
// first upgraded node stops the rollout, and leaves its work to the others. It can be rolled back. Finalizing raises the
// cluster only to the level that both versions support.
func TestRolloutOverAnUnfinalizedCluster(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	c := runStoredCluster(t, releaseAt(t, fsm.LevelServed-1), old.binary)
	upgraded, other := c.Nodes[0], c.Nodes[1]
	send := func(n *clustertest.Node) {
		t.Helper()
		_, err := dial(t, c, owner, n.URL()).Send(t.Context(), client.Message{Conv: conversation, Text: "more"})
		noError(t, err)
	}
	restart := func(binary string) {
		t.Helper()
		upgraded.Stop(t)
		upgraded.Binary = binary
		upgraded.Launch(t)
	}
	restart(now)
	refusesUsers(t, c, upgraded)
	awaitReport(t, c, other, "the upgraded node has stepped aside", func(r admin.ClusterReport) bool {
		leaderless := slices.ContainsFunc(r.Groups, func(g admin.GroupReport) bool { return g.Leader == "" })
		return r.Nodes[0].Draining && r.Nodes[0].Leads == 0 && !leaderless
	})
	send(other)
	if log := upgraded.Log(); !strings.Contains(log, "started, and waits for chatnode upgrade --finalize") || !strings.Contains(log, "reinstall") {
		t.Errorf("the upgraded node does not say what to do:\n%s", log)
	}

	restart(old.binary)
	c.WaitHealthy(t)
	send(upgraded)

	restart(now)
	raise(t, c)
	upgraded.WaitReady(t)
	c.WaitHealthy(t)
	send(upgraded)
	restart(old.binary)
	c.WaitHealthy(t)
}

// TestMoveThatSpansTheRaise has the previous release finalize during a paused slot move, which keeps two Raft groups at the old level. The
// first upgraded node reports that, and its advice leads to a healthy cluster.
func TestMoveThatSpansTheRaise(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	old := previousRelease(t)
	c, peers := storedCluster(t, releaseAt(t, fsm.LevelServed-1))
	first := c.Nodes[0]
	for _, n := range c.Nodes {
		n.Binary = old.binary
		n.Launch(t, peers...)
	}
	c.WaitHealthy(t)
	request{operator, "POST", "/v1/admin/upgrade", fmt.Sprintf(`{"level":%d}`, fsm.LevelServed)}.must(t, c, first) // waits in vain for the two groups
	first.Stop(t)
	first.Binary = now
	first.Launch(t)
	awaitReport(t, c, first, "the advice", func(r admin.ClusterReport) bool {
		return strings.Contains(fmt.Sprint(r.Reasons), "chatnode groups cancel")
	})
	clustertest.Until(t, "the cancellation", func() error { return tryCommand(t, c, first, "groups", "cancel") })
	c.WaitHealthy(t)
	_, err := dial(t, c, owner, first.URL()).Send(t.Context(), client.Message{Conv: conversation, Text: "more"})
	noError(t, err)
}

// TestTooOldNodes builds the release before the previous one, and the first. A current node does not start beside them, and leaves its data
// as they need it. They cannot join a current cluster.
func TestTooOldNodes(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	for _, level := range []fsm.Level{fsm.Level1, fsm.LevelServed - 1} {
		old := releaseAt(t, level)
		t.Run(old.version, func(t *testing.T) {
			t.Parallel()
			old.prepare(t)
			refused := func(n *clustertest.Node, binary string) {
				t.Helper()
				n.Binary = binary
				n.Launch(t)
				if code := n.Wait(t); code == 0 || !strings.Contains(n.Tail(5), fsm.TooOldAdvice) {
					t.Errorf("%s ended with %d: %s", n.ID, code, n.Tail(5))
				}
			}
			c := threeNodes(t, old.binary)
			for _, n := range c.Nodes {
				n.Start(t)
			}
			c.WaitHealthy(t)
			n := c.Nodes[0]
			n.Stop(t)
			refused(n, now)
			n.Binary = old.binary
			n.Start(t)
			c.WaitHealthy(t)

			c = clustertest.New(t, clustertest.Config{Groups: 1})
			c.Add(t).Start(t, "--tls-peer-auto=false") // the first release cannot get a certificate
			refused(c.Add(t), old.binary)
		})
	}
}

// TestWayBackFromADirectUpgrade has the release before the previous one restore the backup that is taken before finalizing.
func TestWayBackFromADirectUpgrade(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	old := releaseAt(t, fsm.LevelServed-1)
	old.prepare(t)
	c, n := single(t, "segment", now)
	unpack(t, stored(old, "segment-stopped.tgz"), n.Dir)
	n.Launch(t)
	dest := t.TempDir()
	clustertest.Until(t, "the backup", func() error { return tryCommand(t, c, n, "backup", dest) })
	n.Stop(t)
	c, n = single(t, "segment", old.binary)
	command(t, n, "restore", dest, "--data-dir", n.Dir, "--node-id", n.ID)
	n.Start(t)
	if got, want := len(tail(t, c, n)), len(recorded(t, old, "segment-stopped").Entries); got != want {
		t.Errorf("%d entries, want %d", got, want)
	}
}
