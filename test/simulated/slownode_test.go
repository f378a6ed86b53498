package simulated

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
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
