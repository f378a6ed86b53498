//go:build e2e

package compat

import (
	"encoding/json"
	"fmt"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestRollingUpgrade takes a cluster of the previous release to today's node by node, back, and
// there again, while people write. A node joins and leaders are killed while both versions
// run. At the end the newest level is put to use. Nothing gets lost or doubled, the counts
// of unread messages are right, and all replicas are equal. The second half uses the list index.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	c := clustertest.New(t, clustertest.Config{Groups: 2})
	for range 3 {
		n := c.Add(t)
		n.Binary = old.binary
		n.Start(t)
	}
	c.WaitHealthy(t)
	fillQuiet(t, c, old.level)
	talk := startTalk(t, c, old, "tea", "work")
	exchange := func(binary string, nodes ...*clustertest.Node) {
		t.Helper()
		for _, n := range nodes {
			n.Stop(t)
			n.Binary = binary
			n.Start(t)
			c.WaitHealthy(t)
			talk.goesOn(t)
		}
	}
	killLeader := func() {
		t.Helper()
		n := c.Leader(t, 1)
		n.Kill(t)
		n.Start(t)
		c.WaitHealthy(t)
		talk.goesOn(t)
	}
	exchange(now, c.Nodes[0])
	searchesWithPrefixes(t, c, "old")
	replyInSmallGroup(t, c)
	c.Add(t).Start(t) // has its record made by today's version and read by the old one
	c.WaitHealthy(t)
	talk.goesOn(t)
	killLeader()
	talk.end(t)
	equalReplicas(t, c) // of two versions
	c.EnableListIndex()
	for _, n := range c.Nodes {
		n.Launch(t)
	}
	c.WaitHealthy(t)
	c.WaitListIndex(t, c.Nodes[0])
	c.WaitListIndex(t, c.Nodes[1]) // the released version
	talk = startTalk(t, c, old, "cake", "plans")
	exchange(now, c.Nodes[1:3]...)
	exchange(old.binary, c.Nodes[:2]...)
	killLeader()
	exchange(old.binary, c.Nodes[2:]...)
	exchange(now, c.Nodes...)
	finalize(t, c, talk, old.level)
	searchesWithPrefixes(t, c, "ol")
	talk.end(t)
	c.WaitListIndex(t, c.Nodes[1])
	equalReplicas(t, c)
	staysOut(t, c.Nodes[2], old)
}

// replyInSmallGroup writes what level 10 applies by a new rule. Before that level, both versions must store the same.
func replyInSmallGroup(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	for _, r := range []request{
		{"ann", "POST", convPath, `{"conv":"trio","kind":"group","members":[{"user":"bob","role":"writer"},{"user":"cay","role":"writer"}]}`},
		{"ann", "POST", convPath + "/trio/messages", `{"text":"Which pot?"}`},
		{"bob", "POST", convPath + "/trio/messages", `{"text":"The red one","target":2,"only":"thread"}`},
	} {
		r.must(t, c, c.Nodes[0])
	}
}

// equalReplicas stops the cluster and compares the content of its directories. Nodes write by themselves, too, as when
// somebody was seen last: where the stop has kept that from a replica, they run once more.
func equalReplicas(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	for round := 1; ; round++ {
		stopEven(t, c)
		err := compareReplicas(t, c)
		if err == nil {
			return
		}
		if round == 3 {
			t.Fatal(err)
		}
		t.Log(err)
		for _, n := range c.Nodes {
			n.Launch(t)
		}
		c.WaitHealthy(t)
	}
}

// stopEven stops all nodes at once, when they have applied all that there is.
func stopEven(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	clustertest.Until(t, "all replicas have applied all", func() error {
		r, err := c.Report(t, c.Nodes[0])
		if err != nil {
			return err
		}
		for _, g := range r.Groups {
			for _, replica := range g.Replicas {
				if replica.Applied != g.Last {
					return fmt.Errorf("group %d has %d entries, and %s has applied %d", g.Group, g.Last, replica.Node, replica.Applied)
				}
			}
		}
		return nil
	})
	for _, n := range c.Nodes {
		n.Signal(t, syscall.SIGTERM)
	}
	for _, n := range c.Nodes {
		n.Wait(t)
	}
}

// compareReplicas fails the test if two replicas differ at the same index. The error is of those that differ at different ones.
func compareReplicas(t *testing.T, c *clustertest.Cluster) (uneven error) {
	t.Helper()
	groups, replicas := map[shard.GroupID][]datadir.GroupReport{}, 0
	for _, n := range c.Nodes {
		for _, g := range check(t, n).Groups {
			for _, other := range groups[g.Group] {
				if other.Hash == g.Hash {
					continue
				}
				uneven = fmt.Errorf("%s has other content of group %d at index %d than a node before it at %d", n.ID, g.Group, g.Applied, other.Applied)
				if other.Applied == g.Applied {
					t.Fatal(uneven)
				}
			}
			groups[g.Group] = append(groups[g.Group], g)
			replicas++
		}
	}
	if replicas < 3*len(groups) {
		t.Errorf("%d replicas of %d groups were compared, want three of each", replicas, len(groups))
	}
	return uneven
}

// check has the binary of a stopped node verify its directory.
func check(t *testing.T, n *clustertest.Node) datadir.Report {
	t.Helper()
	var r datadir.Report
	if out := command(t, n, "check", n.Dir, "--json"); json.Unmarshal([]byte(out), &r) != nil {
		t.Fatalf("check printed %s", out)
	}
	return r
}

// command runs a command of the version that a node has, and gives its output.
func command(t *testing.T, n *clustertest.Node, args ...string) string {
	t.Helper()
	binary := n.Binary
	if binary == now {
		binary = clustertest.Binary(t)
	}
	stdout, stderr, code := clustertest.RunBinary(t, binary, args...)
	if code != 0 {
		t.Fatalf("%s %v ended with %d: %s%s", binary, args, code, stdout, stderr)
	}
	return stdout
}
