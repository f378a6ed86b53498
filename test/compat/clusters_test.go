//go:build e2e

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The archive cluster.tgz of a release holds the data directories of three nodes, which were killed together. From level 3 on, the slot of
// [conversation] was moving, and paused. The file cluster.json has that conversation's entries.

// clusterLevels are the levels of the releases that have a cluster.tgz.
var clusterLevels = []fsm.Level{fsm.Level1, fsm.Level5, fsm.Level8}

// quietConvs returns how many conversations of one message a stored cluster has. A raise from level 1 rewrites them, which takes long
// enough to be interrupted.
func quietConvs(level fsm.Level) int {
	if level == fsm.Level1 {
		return 1000
	}
	return 100
}

// threeNodes returns a cluster whose nodes are not started yet.
func threeNodes(t *testing.T, binary string) *clustertest.Cluster {
	t.Helper()
	c := clustertest.New(t, clustertest.Config{Groups: 2})
	for range 3 {
		c.Add(t).Binary = binary
	}
	return c
}

// writeCluster has a released binary write its cluster.tgz.
func writeCluster(t *testing.T, old release) {
	t.Helper()
	c := threeNodes(t, old.binary)
	for _, n := range c.Nodes {
		n.Start(t)
	}
	c.WaitHealthy(t)
	first := c.Nodes[0]
	writeLevel1(t, c, first)
	fillQuiet(t, c, old.level)
	entries, err := json.Marshal(tail(t, c, first))
	noError(t, err)
	if old.level >= fsm.Level3 {
		startPausedMove(t, c)
	}
	for _, n := range c.Nodes {
		n.Signal(t, syscall.SIGKILL)
	}
	dir := t.TempDir()
	for _, n := range c.Nodes {
		n.Wait(t)
		noError(t, os.RemoveAll(filepath.Join(n.Dir, "clock"))) // see [unpack]
		noError(t, os.Rename(n.Dir, filepath.Join(dir, n.ID)))
	}
	pack(t, dir, stored(old, "cluster.tgz"))
	noError(t, os.WriteFile(stored(old, "cluster.json"), append(entries, '\n'), 0o644))
}

// startPausedMove pauses a slot move that has just begun. It moves the slot back and forth until the pause comes in time.
func startPausedMove(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	steer := func(verb, body string) {
		_, _, err := ask(t, c, c.Nodes[0], operator, "POST", admin.GroupsPath+verb, body)
		noError(t, err)
	}
	to := 0
	clustertest.Until(t, "a paused move", func() error {
		to = to%2 + 1
		steer("resume", "{}")
		steer("move", fmt.Sprintf(`{"conv":%q,"to":%d}`, conversation, to))
		steer("pause", "{}")
		var moves []admin.MoveReport
		awaitReport(t, c, c.Nodes[0], "the move stands or has ended", func(r admin.ClusterReport) bool {
			moves = r.Slots.Moves
			return len(moves) == 0 || moves[0].Step == "paused"
		})
		if len(moves) == 0 {
			return errors.New("the move has ended")
		}
		return nil
	})
}

// storedCluster unpacks a release's cluster.tgz. The nodes have new addresses, so they need the flags `peers` to find each other.
func storedCluster(t *testing.T, old release) (c *clustertest.Cluster, peers []string) {
	t.Helper()
	c = threeNodes(t, now)
	extract(t, stored(old, "cluster.tgz"), filepath.Dir(c.Nodes[0].Dir))
	for _, n := range c.Nodes {
		peers = append(peers, "--peer", n.Peer)
	}
	return c, peers
}

// TestStoredClusters upgrades three nodes of an earlier release by the steps of the upgrade guide: with all of them, with one that is lost
// for good, and with a kill -9 of all nodes during the raise.
func TestStoredClusters(t *testing.T) {
	t.Parallel()
	eachStoredRelease(t, func(t *testing.T, old release) {
		t.Helper()
		if !slices.Contains(clusterLevels, old.level) {
			return
		}
		for _, trouble := range []string{"none", "lost node", "killed"} {
			t.Run(trouble, func(t *testing.T) {
				t.Parallel()
				upgradeStoredCluster(t, old, trouble)
			})
		}
	})
}

func upgradeStoredCluster(t *testing.T, old release, trouble string) {
	t.Helper()
	c, peers := storedCluster(t, old)
	if trouble == "lost node" {
		c.Nodes = c.Nodes[:2]
	}
	launch := func() {
		for _, n := range c.Nodes {
			n.Launch(t, peers...)
		}
	}
	launch()
	first := c.Nodes[0]
	operate := func(args ...string) {
		t.Helper()
		clustertest.Until(t, strings.Join(args, " "), func() error { return tryCommand(t, c, first, args...) })
	}
	for _, n := range c.Nodes {
		refusesUsers(t, c, n)
	}
	follow := func(advice string, flags ...string) {
		t.Helper()
		clustertest.Until(t, "the advice to run "+advice, func() error {
			if err := tryCommand(t, c, first, "upgrade", "--finalize"); !strings.Contains(fmt.Sprint(err), "chatnode "+advice) {
				return fmt.Errorf("finalizing returned: %w", err)
			}
			return nil
		})
		operate(append(strings.Fields(advice), flags...)...)
	}
	if trouble == "lost node" {
		follow("nodes remove n3", "--yes")
	}
	if old.level >= fsm.Level3 {
		follow("groups resume")
	}
	awaitReport(t, c, first, "nothing prevents the raise", func(r admin.ClusterReport) bool {
		return fsm.Level(r.Upgrade.To) == fsm.LevelMax && len(r.Upgrade.Missing) == 0
	})
	operate("backup", t.TempDir())
	if trouble == "killed" {
		killDuringRaise(t, c, old.level)
		launch()
	}
	operate("upgrade", "--finalize")
	for _, n := range c.Nodes {
		n.WaitReady(t)
	}
	c.WaitHealthy(t)
	checkStoredCluster(t, c, old)
}

// refusesUsers checks what a node below the served level tells a user, a probe and the operator.
func refusesUsers(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	const advice = "chatnode upgrade --finalize"
	clustertest.Until(t, n.ID+" refuses users", func() error {
		status, answer, err := ask(t, c, n, owner, "GET", convPath+"/tea/messages", "")
		if status == http.StatusOK {
			t.Fatalf("%s serves users: %s", n.ID, answer)
		}
		if !strings.Contains(answer, string(chat.ReasonUpgradeRequired)) {
			return fmt.Errorf("%d %s %w", status, answer, err)
		}
		return nil
	})
	for _, r := range []request{
		{"", "GET", "/readyz", ""},
		{"", "GET", "/v1/ws", ""},
		{owner, "POST", convPath + "/tea/messages", `{"text":"early"}`},
		{operator, "POST", "/v1/admin/users", `{"user":"early","password":"correct horse"}`},
	} {
		expectation{r, http.StatusServiceUnavailable, advice}.check(t, c, n)
	}
	if err := tryCommand(t, c, n, "status"); !strings.Contains(fmt.Sprint(err), advice) {
		t.Errorf("the status of %s is: %v", n.ID, err)
	}
}

// killDuringRaise kills all nodes as soon as the cluster has the new level. Its Raft groups are raised only after that.
func killDuringRaise(t *testing.T, c *clustertest.Cluster, from fsm.Level) {
	t.Helper()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for tryCommand(t, c, c.Nodes[0], "upgrade", "--finalize") != nil && c.Nodes[0].PID() != 0 { // refused while a node is late with its status
			t.Log("repeating the raise")
		}
	}()
	awaitReport(t, c, c.Nodes[0], "the raise", func(r admin.ClusterReport) bool { return fsm.Level(r.Level) > from })
	for _, n := range c.Nodes {
		n.Signal(t, syscall.SIGKILL)
	}
	for _, n := range c.Nodes {
		n.Wait(t)
	}
	<-ended
}

// checkStoredCluster checks that every node serves the recorded data and takes new messages, and that the replicas are equal.
func checkStoredCluster(t *testing.T, c *clustertest.Cluster, old release) {
	t.Helper()
	var want []any
	readJSON(t, stored(old, "cluster.json"), &want)
	for i, n := range c.Nodes {
		ack, err := dial(t, c, owner, n.URL()).Send(t.Context(), client.Message{Conv: conversation, Text: "more"})
		if next := chat.Seq(len(want) + i + 1); err != nil || ack.Seq != next {
			t.Fatalf("%s appended at %d, want %d: %v", n.ID, ack.Seq, next, err)
		}
		entries := tail(t, c, n)
		dropNewFields(entries, want)
		if d := cmp.Diff(want, entries[:min(len(want), len(entries))]); d != "" {
			t.Errorf("%s serves different entries (-recorded +printed):\n%s", n.ID, d)
		}
		checkQuiet(t, c, n, old.level)
	}
	keepsName(t, c, c.Nodes[0], owner)
	stopEven(t, c)
	compare := []string{"check"}
	for _, n := range c.Nodes {
		compare = append(compare, n.Dir)
	}
	command(t, c.Nodes[0], compare...)
}
