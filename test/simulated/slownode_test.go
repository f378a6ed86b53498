package simulated

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const verdictWithin = 30 * time.Second // the guarantee A3

// leaveFirstNode removes the rounds of the client on the first node.
func (c *chatting) leaveFirstNode() { c.rounds = c.rounds[len(c.rounds)/len(c.servers):] }

// wantSlow checks that the first node is reported, leads nothing, and stays so without any requests.
func (c *chatting) wantSlow(reason string) {
	c.t.Helper()
	defer c.limitChurn(0, 1000)()
	for range 2 {
		c.until("a response from n1", func() error { // it may lose the request
			r, err := c.report(c.Nodes[1])
			if err == nil && (!r.Nodes[0].Reachable || r.Nodes[0].Leads > 0) {
				err = fmt.Errorf("it is %+v", r.Nodes[0])
			}
			return errors.Join(err, contains(strings.Join(r.Reasons, "\n"), reason))
		})
		mono.Sleep(c.ctx, 30*time.Second)
	}
	if strings.Contains(c.log(c.Nodes[0]), "as fast as its peers again") {
		c.t.Error("the verdict has lapsed during the fault")
	}
}

func (c *chatting) awaitLeading(m *sim.Machine) {
	c.t.Helper()
	c.until(m.ID()+" leads again", func() error {
		for _, g := range must(c.report(c.Nodes[1])).Groups {
			if string(g.Leader) == m.ID() {
				return nil
			}
		}
		return errors.New("it leads nothing")
	})
}

func TestLossyNodeLosesItsLeaders(t *testing.T) {
	simulateChat(t, "a quarter of the packets", sim.Config{}, func(_ *testing.T, c *chatting) {
		c.leaveFirstNode()
		usual := c.chat(5*time.Second, time.Second)
		heal := c.Nodes[0].SlowNetwork(simnet.Rule{Loss: 0.25})
		c.chat(verdictWithin, time.Minute)
		c.chat(10*time.Second, 2*usual)
		c.wantSlow("node n1 is slow compared with its peers, so it avoids leading Raft groups: check its network")
		heal()
		c.awaitLeading(c.Nodes[0])
		c.awaitHealthy()
	})
}

// simulateHistory runs a test with a function that reads a large page of history from a Raft group that the first node leads.
func simulateHistory(t *testing.T, name string, test func(c *chatting, read func() time.Duration)) {
	t.Helper()
	simulateChat(t, name, sim.Config{Sizes: store.Sizes{Cache: 32 << 10, Buffer: 64 << 10}}, func(_ *testing.T, c *chatting) {
		c.leaveFirstNode()
		c.create("archive", "n2")
		for _, g := range must(c.report(c.Nodes[1])).Groups[1:] {
			if g.Leader == "n1" {
				c.move("archive", g.Group)
				break
			}
		}
		for range 40 {
			var text strings.Builder
			for range 200 {
				text.WriteString(rand.Text())
			}
			c.send(c.Nodes[1], "archive", "n2", text.String())
		}
		test(c, func() time.Duration {
			began := time.Now()
			if status, _, err := c.try(c.Nodes[1], token("n2"), "GET", "/v1/conversations/archive/entries", "", nil); err != nil || status != http.StatusOK {
				return time.Minute
			}
			return time.Since(began)
		})
	})
}

func TestSlowReadsAndTransfersLoseTheirLeaders(t *testing.T) {
	require.Extended(t)
	const disk, network = "node n1 has a slow disk", "check its network"
	for name, fault := range map[string]struct {
		begin  func(*sim.Machine) (heal func())
		reason string
	}{
		"slow reads": {func(m *sim.Machine) func() { return m.SlowReads(500 * time.Millisecond) }, disk},
		"hung reads": {func(m *sim.Machine) func() { return m.SlowReads(100 * time.Second) }, disk},
		"bandwidth":  {func(m *sim.Machine) func() { return m.SlowNetwork(simnet.Rule{BytesPerSecond: 125_000}) }, network},
	} {
		simulateHistory(t, name, func(c *chatting, read func() time.Duration) {
			usual := read()
			heal := fault.begin(c.Nodes[0])
			for began := time.Now(); time.Since(began) < verdictWithin; mono.Sleep(c.ctx, 500*time.Millisecond) {
				read()
			}
			if took := read(); took > 2*usual {
				c.t.Errorf("a page takes %v, and took %v before the fault", took, usual)
			}
			c.wantSlow(fault.reason)
			heal()
			c.awaitLeading(c.Nodes[0])
		})
	}
}

func TestOnlyAFaultyNodeIsSlow(t *testing.T) {
	for name, impair := range map[string]func(*chatting){
		"a distant node": func(c *chatting) { c.Nodes[0].SlowNetwork(simnet.Rule{Delay: 75 * time.Millisecond}) },
		"one lossy link": func(c *chatting) {
			c.Net.Impair(simnet.Rule{Match: simnet.Between(c.Nodes[0].Host, c.Nodes[1].Host), Loss: 0.05})
		},
		"all links are narrow": func(c *chatting) {
			for _, m := range c.Nodes {
				m.SlowNetwork(simnet.Rule{BytesPerSecond: 250_000})
			}
			stall := c.Nodes[0].SlowSyncs(100 * time.Millisecond) // makes one node test its link
			check(c.t, c.rounds[0]())
			stall()
		},
	} {
		simulateChat(t, name, sim.Config{}, func(t *testing.T, c *chatting) {
			t.Helper()
			impair(c)
			c.chat(40*time.Second, time.Minute)
			if strings.Contains(c.timeline.of(""), "much slower than its peers") {
				t.Error("a node was found slow")
			}
		})
	}
}

// Two of five nodes are behind a lossy switch. They give up their leaders whatever their names, and no other node is blamed.
func TestLossyRackLosesItsLeaders(t *testing.T) {
	require.Extended(t)
	for _, rack := range [][]int{{0, 1}, {3, 4}, {0, 4}} {
		simulateChat(t, fmt.Sprint(rack), sim.Config{Nodes: 5, Groups: 5}, func(t *testing.T, c *chatting) {
			t.Helper()
			inRack := func(host netip.Addr) bool { return host == c.Nodes[rack[0]].Host || host == c.Nodes[rack[1]].Host }
			crosses := func(from, to netip.Addr) bool {
				return sim.IsServer(from) && sim.IsServer(to) && inRack(from) != inRack(to)
			}
			c.Net.Impair(simnet.Rule{Loss: 0.15, Match: crosses})
			c.rounds = c.rounds[2*5:][:5] // those of n3
			c.chat(verdictWithin, time.Minute)
			for _, m := range c.Nodes {
				if slow := strings.Contains(c.log(m), "much slower than its peers"); slow != inRack(m.Host) {
					t.Errorf("%s is slow: %t", m.ID(), slow)
				}
			}
		})
	}
}

// The disks of all nodes stall in turn, as with shared storage. Moving the leaders cannot escape that, so they soon stay where they are.
func TestDisksStallInTurn(t *testing.T) {
	require.Extended(t)
	const groups, stall = 6, 8 * time.Second
	simulateChat(t, stall.String(), sim.Config{Groups: groups}, func(_ *testing.T, c *chatting) {
		defer c.limitChurn(3*groups, 1000)()
		c.rounds = c.rounds[len(c.rounds)-groups:] // those of the front-end
		for turn := range 18 {
			heal := c.slowDisk(c.Nodes[turn%3], time.Second)
			c.chat(stall, 15*time.Second)
			heal()
		}
	})
}

// An operator drains two of three nodes. Their leaders go to the third instead of back and forth, and discovery offers only that one.
func TestDrainingNodesAreNotChosen(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 6}, func(t *testing.T, c *cluster) {
		mono.Sleep(c.ctx, 15*time.Second) // the leaders spread
		c.drain(c.Nodes[0])
		c.drain(c.Nodes[1])
		mono.Sleep(c.ctx, 3*time.Second) // each hears that the other is draining
		c.timeline.reset()
		mono.Sleep(c.ctx, 10*time.Second)
		r := must(c.report(c.Nodes[2]))
		if changes := strings.Count(c.timeline.of(""), "leading group="); r.Nodes[2].Leads != len(r.Groups) || changes > 0 {
			t.Errorf("after %d leader changes, the nodes are %+v", changes, r.Nodes)
		}
		var offered frontends.Answer
		c.call(c.Nodes[2], "ann", "GET", frontends.Path, nil, &offered)
		if len(offered.Frontends) != 1 {
			t.Errorf("discovery offers %+v", offered.Frontends)
		}
	})
}
