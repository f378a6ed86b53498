//go:build e2e

package nodetest

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func wantRejected(t *testing.T, n *clustertest.Node, text string) {
	t.Helper()
	if code := n.Wait(t); code != 1 || !strings.Contains(n.Log(), text) || strings.Contains(n.Log(), "removed this node's replica") {
		t.Fatalf("the copy of %s ended with %d, want 1 and %q:\n%s", n.ID, code, text, n.Tail(20))
	}
}

// TestCopiesOfRunningNodes starts copies of the meta group's leader and of a follower at once. The follower's copy is corrupt, and must
// not repair itself by removing the original from its Raft groups.
func TestCopiesOfRunningNodes(t *testing.T) {
	t.Parallel()
	c, r, _ := withHistory(t, 3)
	leader := c.Leader(t, shard.Meta)
	follower := c.Nodes[(slices.Index(c.Nodes, leader)+1)%3]
	copies := []*clustertest.Node{leader.Clone(t), follower.Clone(t)}
	flip(t, copies[1], "promises", 0.5)
	for _, n := range copies {
		n.Launch(t, "--node-id", "auto")
	}
	wantRejected(t, copies[0], "is already running at "+leader.Peer)
	wantRejected(t, copies[1], "is already running at "+follower.Peer)
	r.send(on(follower), "tea", "ann", "after")
	c.WaitHealthy(t)
	report, err := c.Report(t, leader)
	for _, n := range copies {
		if !strings.Contains(strings.Join(report.Hints, "\n"), fmt.Sprintf("node %s was started at %s", n.ID, n.Peer)) {
			t.Errorf("the status does not mention the copy of %s: %q, %v", n.ID, report.Hints, err)
		}
	}
	if metrics, err := c.Get("http://"+leader.Debug+"/metrics", ""); !strings.Contains(string(metrics), "\nchatnode_copies_rejected 1\n") {
		t.Errorf("the metrics do not count the copy: %v", err)
	}
}

// TestCopyWaitsForAPausedMajority: the copy and the third node would be a second quorum.
func TestCopyWaitsForAPausedMajority(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	copied := c.Nodes[2].Clone(t)
	for _, n := range c.Nodes[1:] {
		n.Signal(t, syscall.SIGSTOP)
	}
	copied.Launch(t)
	clustertest.Until(t, "the copy waits, or is known to be outdated", func() error {
		if copied.PID() != 0 && !strings.Contains(copied.Log(), "is starting or paused") {
			return fmt.Errorf("it says:\n%s", copied.Tail(5))
		}
		return nil
	})
	for _, n := range c.Nodes[1:] {
		n.Signal(t, syscall.SIGCONT)
	}
	wantRejected(t, copied, "Nothing was deleted")
	c.WaitHealthy(t)
}
