//go:build e2e

package nodetest

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestAddressesDealtAnew stops all nodes and starts them elsewhere: first each at an
// address that nobody had, then each at that of another one. They find each other, take
// messages, and every node's map has the right addresses.
func TestAddressesDealtAnew(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	r := newRoom(t, c)
	r.create("moving", "ann")
	restart := func(what string, peer func(i int) string, extra ...string) {
		t.Helper()
		for _, n := range c.Nodes {
			n.Stop(t)
		}
		peers := make([]string, len(c.Nodes))
		for i := range c.Nodes {
			peers[i] = peer(i)
		}
		for i, n := range c.Nodes {
			n.Move(t, clustertest.Addr(t), peers[i])
			n.Launch(t, extra...)
		}
		c.WaitHealthy(t)
		r.send(r.running, "moving", "ann", what)
		for _, n := range c.Nodes {
			clustertest.Until(t, "the map of "+n.ID+" is right", func() error {
				report, err := c.Report(t, n)
				if err != nil {
					return err
				}
				for i, in := range report.Nodes {
					if at := c.Nodes[i]; in.Peer != at.Peer || in.Client != at.Client {
						return fmt.Errorf("%s is at %s and %s, the map says %s and %s", at.ID, at.Client, at.Peer, in.Client, in.Peer)
					}
				}
				return nil
			})
		}
	}
	first := clustertest.Addr(t)
	restart("all are new", func(i int) string {
		if i == 0 {
			return first
		}
		return clustertest.Addr(t)
	}, "--peer", first)
	restart("each has another's", func(i int) string { return c.Nodes[(i+1)%3].Peer })
	for _, n := range c.Nodes {
		if got := r.texts(n, "moving", "ann"); len(got) != 2 {
			t.Errorf("%s reads %q", n.ID, got)
		}
	}
}
