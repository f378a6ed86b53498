//go:build e2e

package compat

import (
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestReleasedClientsOnFrontends has people write through two front-ends, by the commands of a
// released version, too, while the store nodes are upgraded, and while front-ends, a leader, and
// then all store nodes are killed, and while the cluster moves to TLS.
// No client misses an entry, and nothing is lost or doubled.
func TestReleasedClientsOnFrontends(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	old := previousRelease(t)
	c := clustertest.New(t, clustertest.Config{Groups: 2})
	for range 3 {
		n := c.Add(t)
		n.Binary = old.binary
		n.Start(t)
	}
	c.WaitHealthy(t)
	upgrade := func(n *clustertest.Node) {
		t.Helper()
		n.Stop(t)
		n.Binary = now
		n.Start(t)
		c.WaitHealthy(t)
	}
	upgrade(c.Nodes[0])
	first, second := c.AddFrontend(t), c.AddFrontend(t)
	first.Start(t) // beside old nodes
	second.Start(t)
	talk := startTalkAt(t, c, old, []string{first.URL(), second.URL()}, "tea", "work")
	upgrade(c.Nodes[1])
	talk.goesOn(t)
	upgrade(c.Nodes[2])
	talk.goesOn(t)

	for _, f := range c.Frontends {
		f.Kill(t)
		f.Start(t)
		talk.goesOn(t)
	}
	leader := c.Leader(t, 1)
	leader.Kill(t)
	talk.goesOn(t)
	leader.Start(t)
	for _, n := range c.Nodes {
		n.Kill(t)
	}
	for _, n := range c.Nodes {
		n.Launch(t)
	}
	c.WaitHealthy(t)
	talk.goesOn(t)
	for _, off := range []string{"--off=false", "--off"} {
		command(t, c.Nodes[0], "nodes", "drain", first.ID, off, "--addr", c.Nodes[0].URL(), "--token", c.AdminToken(t))
	}
	talk.goesOn(t)
	first.Stop(t)
	first.Start(t)
	raise(t, c)
	talk.goesOn(t)
	command(t, c.Nodes[0], "cluster", "certs", "enable", "--wait", "5m", "--addr", c.Nodes[0].URL(), "--token", c.AdminToken(t))
	talk.goesOn(t)
	talk.end(t)
}
