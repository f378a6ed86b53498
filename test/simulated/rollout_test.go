package simulated

import (
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// caughtUp sends the readiness probe of the Kubernetes manifests.
func (c *cluster) caughtUp(m *sim.Machine) error {
	status, body, err := c.try(m, "", "GET", "/readyz?caught_up", "", nil)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("%s returned %d: %s", m.ID(), status, body)
	}
	return err
}

func (c *cluster) awaitCaughtUp(machines ...*sim.Machine) {
	c.t.Helper()
	for _, m := range machines {
		c.until("a node that has caught up", func() error { return c.caughtUp(m) })
	}
}

// wantCopying checks that a node keeps failing the probe for five seconds, which is enough for a start.
func (c *cluster) wantCopying(m *sim.Machine) {
	c.t.Helper()
	for range 5 {
		mono.Sleep(c.ctx, time.Second)
		if c.caughtUp(m) == nil {
			c.t.Fatalf("%s passes the probe", m.ID())
		}
	}
}

// throttle slows what the other nodes send to m. Each of the data sets below then takes more than 20 seconds.
func (c *cluster) throttle(m *sim.Machine) (heal func()) {
	return c.Net.Impair(simnet.Rule{Match: func(from, to netip.Addr) bool { return to == m.Host && from != sim.ClientHost() }, BytesPerSecond: 100_000})
}

// fill writes a few large entries, so that the backlog is short by their number.
func (c *cluster) fill(conv string) {
	for range 80 {
		c.send(c.Nodes[0], conv, "ann", noise(24_000))
	}
}

// wantNextMayStop stops the second node as soon as m passes the probe, and checks that this causes no outage.
func (c *cluster) wantNextMayStop(m *sim.Machine) {
	c.t.Helper()
	c.awaitCaughtUp(m)
	r := must(c.report(c.Nodes[0]))
	if r.Survives == nil || r.Survives.Nodes != 1 {
		c.t.Errorf("the cluster %v: %q", r.Survives, r.Reasons)
	}
	for _, p := range r.Groups[1].Replicas {
		if !p.Voter || p.Lag > 2 { // followers learn of the latest commits a little later
			c.t.Errorf("a replica has not caught up: %+v", p)
		}
	}
	c.stop(c.Nodes[1])
	began := time.Now()
	c.send(c.Nodes[0], "tea", "ann", "meanwhile")
	if took := time.Since(began); took > pauseMax {
		c.t.Errorf("a message took %v", took)
	}
	check(c.t, c.caughtUp(m))
}

func TestNextNodeMayStop(t *testing.T) {
	run := func(name string, nodes int, test func(c *cluster)) {
		configure := func(m *sim.Machine, cfg *node.Config) {
			cfg.Cluster.Replicas = 3
			if m.Index == 2 {
				cfg.NodeID = node.AutoID
			}
		}
		t.Run(name, func(t *testing.T) {
			simulate(t, sim.Config{Nodes: nodes, Groups: 1, Configure: configure}, func(_ *testing.T, c *cluster) {
				c.create("tea", "ann")
				c.awaitCaughtUp(c.Nodes...)
				test(c)
			})
		})
	}
	run("growth", 1, func(c *cluster) {
		c.fill("tea")
		second := c.add()
		heal := c.throttle(second)
		c.start(second)
		c.awaitCaughtUp(second) // two nodes have only one voter
		third := c.add()
		c.start(third)
		c.wantCopying(third)
		c.wantCopying(second)
		heal()
		c.awaitCaughtUp(c.Nodes[0], second)
		c.wantNextMayStop(third)
	})
	run("backlog", 3, func(c *cluster) {
		m := c.Nodes[2]
		c.stop(m)
		c.fill("tea")
		heal := c.throttle(m)
		m.Start()
		c.wantCopying(m)
		heal()
		c.wantNextMayStop(m)
	})
	run("backlog after a partition", 3, func(c *cluster) {
		m := c.Nodes[2]
		reconnect := c.cutLinks(m, c.Nodes...)
		c.until("the probe fails", func() error { return contains(fmt.Sprint(c.caughtUp(m)), "cannot reach a quorum") })
		c.fill("tea")
		heal := c.throttle(m)
		reconnect()
		c.wantCopying(m)
		heal()
		c.wantNextMayStop(m)
	})
	run("attachments", 3, func(c *cluster) {
		m := c.Nodes[2]
		c.stop(m)
		file := c.attach(c.Nodes[0], "tea", 2_000_000)
		heal := c.throttle(m)
		m.Start()
		c.wantCopying(m)
		heal()
		c.awaitCaughtUp(m)
		if found := filesWith(dataDir(m, ""), file.content[len(file.content)-32:]); len(found) == 0 {
			c.t.Error("the node lacks the attachment")
		}
	})
	run("new volume, and a full outage during the copy", 3, func(c *cluster) {
		m := c.Nodes[2]
		c.fill("tea")
		c.stop(m)
		m.Install(m.ID(), simdisk.New())
		heal := c.throttle(m)
		m.Start()
		c.wantCopying(m)
		for _, n := range c.Nodes {
			n.Kill()
		}
		for _, n := range c.Nodes {
			n.Start()
		}
		c.awaitCaughtUp(c.Nodes[:2]...)
		c.wantCopying(m)
		heal()
		c.wantNextMayStop(m)
	})
	run("full outage that one node does not survive", 3, func(c *cluster) {
		c.stop(c.Nodes...)
		c.Nodes[0].Start()
		c.Nodes[1].Start()
		c.awaitCaughtUp(c.Nodes[:2]...)
	})
}

func TestLostGroupDoesNotFailTheProbe(t *testing.T) {
	simulate(t, sim.Config{Nodes: 5, Groups: 5}, func(_ *testing.T, c *cluster) {
		mono.Sleep(c.ctx, 15*time.Second) // the replicas spread
		lost := must(c.report(c.Nodes[0])).Groups[1].Replicas[:2]
		c.stop(c.Nodes...)
		rest := slices.DeleteFunc(slices.Clone(c.Nodes), func(m *sim.Machine) bool { return m.ID() == string(lost[0].Node) || m.ID() == string(lost[1].Node) })
		for _, m := range rest {
			m.Start()
		}
		c.awaitCaughtUp(rest...)
	})
}
