package simulated

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const pauseMax = 5 * time.Second // the guarantee A1

// chatting is a cluster with a client on every server, each with its own conversation in every Raft group.
type chatting struct {
	*cluster
	servers []*sim.Machine
	clients []*client.Client
	rounds  []func() error // each sends a message, receives it and reads it
}

func simulateChat(t *testing.T, name string, cfg sim.Config, test func(*testing.T, *chatting)) {
	t.Helper()
	cfg.Nodes, cfg.Frontends, cfg.Groups = cmp.Or(cfg.Nodes, 3), 1, cmp.Or(cfg.Groups, 3)
	t.Run(name, func(t *testing.T) {
		simulate(t, cfg, func(t *testing.T, base *cluster) {
			t.Helper()
			c := &chatting{cluster: base, servers: slices.Concat(base.Nodes, base.Frontends)}
			mono.Sleep(c.ctx, 15*time.Second) // the leaders spread
			for i, m := range c.servers {
				sdk := c.dial(token(m.ID()), slices.Concat(c.servers[i:], c.servers[:i])...)
				c.clients = append(c.clients, sdk)
				for n, g := 0, 1; g <= cfg.Groups; n++ {
					if conv := fmt.Sprint(m.ID(), "-", n); int(shard.Spread(cfg.Groups)[shard.SlotOf(conv)]) == g {
						c.create(conv, m.ID())
						c.rounds = append(c.rounds, c.round(sdk, chat.ConvID(conv)))
						g++
					}
				}
			}
			test(t, c)
		})
	})
}

func (c *chatting) round(sdk *client.Client, conv chat.ConvID) func() error {
	sub := must(sdk.Subscribe(conv, 1))
	return func() error {
		ctx, cancel := context.WithTimeout(c.ctx, time.Minute)
		defer cancel()
		ack, err := sdk.Send(ctx, client.Message{Conv: conv, Text: "hello"})
		for e := (chat.Entry{}); err == nil && e.Seq < ack.Seq; {
			e, err = sub.Next(ctx)
		}
		if err == nil {
			_, err = sdk.History(ctx, client.Query{Conv: conv, Limit: 1})
		}
		if err != nil {
			return fmt.Errorf("%s: %w", conv, err)
		}
		return nil
	}
}

// chat keeps all clients busy, and returns the duration of the slowest round, which must be within the limit.
func (c *chatting) chat(lasting, limit time.Duration) time.Duration {
	c.t.Helper()
	slowest, end := make([]time.Duration, len(c.rounds)), time.Now().Add(lasting)
	var all sync.WaitGroup
	for i, round := range c.rounds {
		all.Go(func() {
			for began := time.Now(); began.Before(end); began = time.Now() {
				if err := round(); err != nil {
					c.t.Error(err)
				}
				slowest[i] = max(slowest[i], time.Since(began).Round(time.Millisecond))
				mono.Sleep(c.ctx, min(time.Second, time.Until(end)))
			}
		})
	}
	all.Wait()
	c.t.Logf("the slowest round took %v", slices.Max(slowest))
	if slices.Max(slowest) > limit {
		c.t.Errorf("rounds took %v, want at most %v", slowest, limit)
	}
	return slices.Max(slowest)
}

// cutLinks drops the packets between a server and others.
func (c *cluster) cutLinks(m *sim.Machine, others ...*sim.Machine) (heal func()) {
	var hosts []netip.Addr
	for _, other := range others {
		hosts = append(hosts, other.Host)
	}
	return c.Net.Impair(simnet.Rule{Match: simnet.Between(m.Host, hosts...), Drop: true})
}

func (c *chatting) slowDisk(m *sim.Machine, delay time.Duration) (heal func()) {
	return m.Intercept(func(op simdisk.Op, _ string) error {
		if op == simdisk.Sync {
			mono.Sleep(c.ctx, delay)
		}
		return nil
	})
}

// limitChurn returns a function that checks how many leader changes and reconnections there have been since the call.
func (c *chatting) limitChurn(electionsMax, reconnectsMax int) (verify func()) {
	count := func() (elections, reconnects int) {
		for _, sdk := range c.clients {
			reconnects += sdk.Stats().Connects
		}
		return strings.Count(c.timeline.of(""), "leading group="), reconnects
	}
	elections, reconnects := count()
	return func() {
		c.t.Helper()
		if e, r := count(); elections == 0 || e-elections > electionsMax || r-reconnects > reconnectsMax {
			c.t.Errorf("leader changes went from %d to %d, and connections from %d to %d", elections, e, reconnects, r)
		}
	}
}

func (c *chatting) wantStatus(from *sim.Machine, survives int, reason string) {
	c.t.Helper()
	r := must(c.report(from))
	check(c.t, contains(strings.Join(r.Reasons, "\n"), reason))
	if r.Survives == nil || r.Survives.Nodes != survives {
		c.t.Errorf("the cluster %v, want %d nodes", r.Survives, survives)
	}
}

func (c *chatting) wantResponse(from *sim.Machine, path string, status int, text string) {
	c.t.Helper()
	bearer := token(from.ID())
	if path == "/metrics" {
		bearer = metricsToken()
	}
	got, body, err := c.try(from, bearer, "GET", path, "", nil)
	if err != nil || got != status || !strings.Contains(string(body), text) {
		c.t.Errorf("%s returned %d, %s, %v, want %d with %q", path, got, body, err, status, text)
	}
}

func TestIsolatedServerReleasesItsClients(t *testing.T) {
	for name, i := range map[string]int{"node": 0, "front-end": 3} {
		simulateChat(t, name, sim.Config{}, func(_ *testing.T, c *chatting) {
			m := c.servers[i]
			c.create("tea", m.ID())
			c.chat(2*time.Second, time.Second)
			heal := c.cutLinks(m, c.servers...)
			c.chat(8*time.Second, pauseMax)
			c.wantResponse(m, "/readyz", http.StatusServiceUnavailable, "cannot reach a quorum")
			c.wantResponse(m, "/v1/conversations/tea/entries", http.StatusServiceUnavailable, "shutting_down")
			if name == "node" {
				c.wantResponse(m, "/v1/conversations/tea/entries?consistency=stale", http.StatusOK, `"seq":1`)
			} else {
				c.wantResponse(m, "/v1/frontends", http.StatusOK, c.Nodes[1].Client())
			}
			heal()
			c.chat(5*time.Second, time.Second)
			c.wantResponse(m, "/readyz", http.StatusOK, "ready")
			c.awaitHealthy()
		})
	}
}

func TestBrokenLinkIsBypassed(t *testing.T) {
	for _, tls := range []bool{true, false} {
		cfg := sim.Config{Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.TLS.PeerAuto = tls }}
		simulateChat(t, fmt.Sprint("nodes with TLS ", tls), cfg, func(t *testing.T, c *chatting) {
			t.Helper()
			defer c.limitChurn(0, 0)()
			heal := c.cutLinks(c.Nodes[0], c.Nodes[1])
			c.chat(6*time.Second, pauseMax)
			c.chat(time.Second, 100*time.Millisecond)
			for _, from := range c.servers {
				c.wantStatus(from, 0, "the link between node n1 and node n2 is broken")
			}
			c.wantResponse(c.Nodes[0], "/metrics", http.StatusOK, `chatnode_link_relayed{member="n2"} 1`)
			c.create("tea", "ann", "bob")
			c.awaitCopies(c.attach(c.Nodes[0], "tea", 100_000))
			heal()
			c.chat(10*time.Second, time.Second)
			check(t, contains(c.log(c.Nodes[0]), "the direct connection to a node works again"))
			c.awaitHealthy()
		})
	}
	simulateChat(t, "front-end, and then its relay", sim.Config{}, func(_ *testing.T, c *chatting) {
		defer c.limitChurn(0, 0)()
		front, relay := c.Frontends[0], c.Nodes[1]
		c.cutLinks(front, c.Nodes[0])
		c.chat(6*time.Second, pauseMax)
		c.wantStatus(relay, 1, "the link between front-end "+front.ID()+" and node n1 is broken")
		if strings.Contains(c.log(front), "through=n3") {
			relay = c.Nodes[2]
		}
		c.cutLinks(front, relay)
		c.chat(6*time.Second, pauseMax)
	})
	simulateChat(t, "removal of the relay", sim.Config{}, func(t *testing.T, c *chatting) {
		t.Helper()
		heal := c.cutLinks(c.Nodes[0], c.Nodes[1])
		c.chat(5*time.Second, pauseMax)
		ctx, cancel := context.WithTimeout(c.ctx, 10*time.Second)
		defer cancel()
		if err := c.Remove(ctx, "n3"); err == nil || ctx.Err() == nil {
			t.Fatalf("the removal did not wait for the link: %v", err)
		}
		c.chat(time.Second, time.Second)
		heal()
		check(t, c.Remove(c.ctx, "n3"))
	})
	simulateChat(t, "restart", sim.Config{}, func(_ *testing.T, c *chatting) {
		c.cutLinks(c.Nodes[0], c.Nodes[1])
		c.chat(5*time.Second, pauseMax)
		c.Nodes[0].Kill()
		c.Nodes[0].Start()
		c.chat(15*time.Second, pauseMax)
		c.wantResponse(c.Nodes[0], "/readyz", http.StatusOK, "ready")
	})
}

func TestSlowDiskLosesItsLeaders(t *testing.T) {
	for _, delay := range []time.Duration{200 * time.Millisecond, 800 * time.Millisecond, 3 * time.Second} {
		simulateChat(t, delay.String(), sim.Config{}, func(_ *testing.T, c *chatting) {
			usual := c.chat(5*time.Second, time.Second)
			heal := c.slowDisk(c.Nodes[0], delay)
			c.chat(10*time.Second, 10*time.Second)
			c.wantStatus(c.Nodes[1], 0, "node n1 has a slow disk")
			c.chat(10*time.Second, 2*usual)
			mono.Sleep(c.ctx, 20*time.Second) // without writes
			c.wantStatus(c.Nodes[1], 0, "node n1 has a slow disk")
			heal()
			c.until("n1 leads again", func() error { return contains(fmt.Sprint(must(c.report(c.Nodes[1])).Nodes[0].Leads), "1") })
		})
	}
}

func TestCureCausesNoOutage(t *testing.T) {
	require.Extended(t)
	for _, delay := range []time.Duration{300 * time.Millisecond, 3 * time.Second} {
		simulateChat(t, fmt.Sprint("all disks need ", delay), sim.Config{}, func(_ *testing.T, c *chatting) {
			defer c.limitChurn(0, 0)()
			for _, m := range c.Nodes {
				c.slowDisk(m, delay)
			}
			c.chat(time.Minute, time.Minute)
		})
	}
	simulateChat(t, "distant front-end", sim.Config{}, func(_ *testing.T, c *chatting) {
		defer c.limitChurn(0, 0)()
		c.Net.Impair(simnet.Rule{Match: simnet.Between(c.Frontends[0].Host), Delay: 150 * time.Millisecond, Loss: 0.01})
		c.chat(time.Minute, time.Minute)
		c.awaitHealthy()
	})
	simulateChat(t, "no server can serve", sim.Config{}, func(_ *testing.T, c *chatting) {
		c.Nodes[1].Kill()
		c.Nodes[2].Kill()
		mono.Sleep(c.ctx, 20*time.Second)
		defer c.limitChurn(0, 0)()
		c.dial(token("ann"), c.Nodes[0])
		mono.Sleep(c.ctx, 20*time.Second)
	})
	flap := func(c *chatting, others ...*sim.Machine) {
		for range 6 {
			heal := c.cutLinks(c.Nodes[0], others...)
			c.chat(4*time.Second, pauseMax)
			heal()
			mono.Sleep(c.ctx, 12*time.Second)
		}
	}
	simulateChat(t, "flapping link", sim.Config{}, func(t *testing.T, c *chatting) {
		t.Helper()
		defer c.limitChurn(0, 0)()
		flap(c, c.Nodes[1])
		if switches := strings.Count(c.log(c.Nodes[0]), "through=n3"); switches > 3 {
			t.Errorf("the route has changed %d times", switches)
		}
	})
	simulateChat(t, "flapping node", sim.Config{}, func(_ *testing.T, c *chatting) {
		defer c.limitChurn(8, 1)()
		flap(c, c.servers...)
	})
}
