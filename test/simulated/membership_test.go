package simulated

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// TestGrowth grows a cluster from one node to four while messages arrive, and reads all of them from every node.
func TestGrowth(t *testing.T) {
	defaults := node.Default().Cluster
	configure := func(_ *sim.Machine, cfg *node.Config) { cfg.Cluster.Replicas = defaults.Replicas }
	simulate(t, sim.Config{Nodes: 1, Groups: defaults.Groups, Configure: configure}, func(t *testing.T, c *cluster) {
		c.create("growing", "ann")
		var want []string
		send := func(n int) {
			for range n {
				want = append(want, fmt.Sprint("message ", len(want)+1))
				c.send(nil, "growing", "ann", want[len(want)-1])
			}
		}
		send(5)
		for range 3 {
			joining := c.add().Start()
			send(20)
			check(t, joining.AwaitReady(c.ctx))
			c.awaitHealthy()
			send(5)
		}
		for _, m := range c.Nodes {
			c.wantTexts(m, "growing", want...)
		}
		for _, g := range must(c.report(c.Nodes[3])).Groups[1:] {
			if len(g.Replicas) < 3 {
				t.Errorf("group %d has %d replicas, want 3", g.Group, len(g.Replicas))
			}
		}
	})
}

// TestAddressesDealtAnew stops all nodes and starts them elsewhere: first at unused addresses, and then at each other's. They must find
// each other and correct the placement map.
func TestAddressesDealtAnew(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(_ *testing.T, c *cluster) {
		c.create("moving", "ann")
		restartOn := func(text string, machines ...*sim.Machine) {
			c.stop(c.Nodes...)
			disks := []*simdisk.Disk{c.Nodes[0].Disk(), c.Nodes[1].Disk(), c.Nodes[2].Disk()}
			c.Nodes = machines
			for i, m := range machines {
				m.Install(fmt.Sprint("n", i+1), disks[i])
				m.Start()
			}
			c.awaitHealthy()
			c.send(nil, "moving", "ann", text)
			for _, m := range c.Nodes {
				c.until("the placement map of "+m.ID(), func() error {
					report, err := c.report(m)
					for i, listed := range report.Nodes {
						if at := c.Nodes[i]; listed.Peer != at.Peer() || listed.Client != at.Client() {
							return fmt.Errorf("%s is on %s, but listed at %s and %s", at.ID(), at.Host, listed.Client, listed.Peer)
						}
					}
					return err
				})
			}
		}
		restartOn("all are new", c.AddMachine(), c.AddMachine(), c.AddMachine())
		restartOn("each has another's", c.Nodes[1], c.Nodes[2], c.Nodes[0])
		for _, m := range c.Nodes {
			c.wantTexts(m, "moving", "all are new", "each has another's")
		}
	})
}

// TestOriginalAfterAMove checks that a stopped node is outdated once its copy has taken its place, even for peers that have restarted.
func TestOriginalAfterAMove(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(t *testing.T, c *cluster) {
		original, moved := c.Nodes[2], c.AddMachine()
		c.create("tea", "ann")
		original.Kill()
		moved.Install(original.ID(), original.Disk().Clone())
		c.Nodes[2] = moved
		c.start(moved)
		c.Nodes[1].Kill()
		c.send(moved, "tea", "ann", "acknowledged")
		c.Nodes[0].Kill()
		moved.Kill()

		c.Nodes[1].Start() // lacks the message, and would form a quorum with the original
		c.wantFailure(original, "is an outdated copy of node n3")
		if strings.Contains(c.log(original), "removed this node's replica") {
			t.Error("the original has removed a replica")
		}
		c.start(moved)
		c.wantTexts(c.Nodes[1], "tea", "acknowledged")
	})
}
