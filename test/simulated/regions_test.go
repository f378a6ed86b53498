package simulated

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const (
	home        = "frankfurt" // the region of n1 and n4
	nearestTrip = 15 * time.Millisecond
)

// simulateRegions runs a test on two nodes in each of three regions, once the preferred one has all leaders.
func simulateRegions(t *testing.T, name string, test func(*testing.T, *chatting)) {
	t.Helper()
	simulateChat(t, name, sim.Config{Nodes: 6, Groups: 2, Regions: true}, func(t *testing.T, c *chatting) {
		t.Helper()
		c.prefer(home)
		test(t, c)
	})
}

func (c *cluster) prefer(zone string) {
	c.t.Helper()
	check(c.t, c.PreferZone(c.ctx, zone))
	check(c.t, c.AwaitLeadersIn(c.ctx, zone))
}

// leaveRegion removes the rounds of the clients that have connected to a region.
func (c *chatting) leaveRegion(region string) {
	each := len(c.rounds) / len(c.servers)
	var kept []func() error
	for i, round := range c.rounds {
		if c.servers[i/each].Region() != region {
			kept = append(kept, round)
		}
	}
	c.rounds = kept
}

// losePower ends a region's processes without closing their connections, and discards their unsynced writes.
func (c *chatting) losePower(region string) (boot func()) {
	heal := c.CutRegion(region)
	machines := slices.DeleteFunc(slices.Clone(c.servers), func(m *sim.Machine) bool { return m.Region() != region })
	for _, m := range machines {
		m.LosePower(rand.New(rand.NewPCG(1, 2)), 0)
	}
	return func() {
		heal()
		for _, m := range machines {
			m.Start()
		}
	}
}

func regionFaults() map[string]func(*chatting, string) (heal func()) {
	return map[string]func(*chatting, string) func(){"cut": (*chatting).CutRegion, "power": (*chatting).losePower}
}

func (c *cluster) wantHint(from *sim.Machine, text string) {
	c.t.Helper()
	c.until("a hint", func() error {
		r, err := c.report(from)
		if err != nil {
			return err
		}
		return contains(strings.Join(r.Hints, "\n"), text)
	})
}

// An operator prefers one region and then another. A send from there waits only for the nearest other region.
func TestPreferredRegion(t *testing.T) {
	simulateRegions(t, "six nodes", func(t *testing.T, c *chatting) {
		t.Helper()
		c.create("tea", "n1")
		for _, via := range []int{0, 3} {
			sdk, began := c.dial(token("n1"), c.Nodes[via]), time.Now()
			const sends = 10
			for range sends {
				must(sdk.Send(c.ctx, client.Message{Conv: "tea", Text: "hello"}))
			}
			if took := time.Since(began) / sends; took < nearestTrip || took > nearestTrip*13/10 {
				t.Errorf("a send through %s takes %v", c.Nodes[via].ID(), took)
			}
		}
		r := must(c.report(c.Nodes[2]))
		for _, link := range launch.RegionLinks() {
			at := slices.IndexFunc(r.Zones, func(z admin.ZoneReport) bool { return z.Zone == link.A })
			if got, want := r.Zones[at].RoundTripsMS[link.B], float64(link.RoundTrip.Milliseconds()); got < want || got > want+2 {
				t.Errorf("the status has %v ms for %+v", got, link)
			}
		}
		if r.PreferredZone != home || r.Nodes[0].Leads == 0 || r.Nodes[3].Leads == 0 {
			t.Errorf("the zone %q is preferred, and the nodes are %+v", r.PreferredZone, r.Nodes)
		}

		check(t, contains(fmt.Sprint(c.PreferZone(c.ctx, "Virginia")), "choose one of frankfurt, london, virginia"))
		check(t, c.PreferZone(c.ctx, "virginia"))
		c.chat(8*time.Second, time.Second)
		check(t, c.AwaitLeadersIn(c.ctx, "virginia"))
		var audit admin.AuditPage
		check(t, c.Call(c.ctx, http.MethodGet, "http://"+c.Nodes[0].Client()+"/v1/admin/audit", nil, &audit))
		check(t, contains(fmt.Sprint(audit), "groups/prefer-zone zone=virginia"))
	})
}

// Each region fails in turn, and returns. The other regions' clients pause briefly, and find everything that was acknowledged.
func TestLossOfARegion(t *testing.T) {
	for _, region := range launch.Regions() {
		for name, fail := range regionFaults() {
			if inCI := region == home && name == "power"; !inCI && !require.IsExtended() {
				continue
			}
			simulateRegions(t, region+" "+name, func(t *testing.T, c *chatting) {
				t.Helper()
				via := c.Nodes[slices.Index(launch.Regions(), region)]
				other := c.Nodes[via.Index+1]
				c.leaveRegion(region)
				c.create("tea", "ann", "bob")
				attachment := c.attach(via, "tea", 100_000)
				last := c.send(via, "tea", "ann", "last")
				heal := fail(c, region)
				c.chat(6*time.Second, pauseMax)
				c.wantDownload(other, attachment)
				if texts := c.texts(other, "tea"); texts[len(texts)-1] != "last" {
					t.Errorf("the message %+v is missing from %q", last, texts)
				}
				if region == home {
					c.wantHint(other, "the preferred zone frankfurt leads only 0 of 2 Raft groups: node n1 does not answer")
				}
				heal()
				c.chat(10*time.Second, time.Second)
				check(t, c.AwaitLeadersIn(c.ctx, home))
				c.awaitHealthy()
			})
		}
	}
}

// A region keeps failing and returning. Only its first failure moves leaders, or pauses anybody.
func TestFlappingRegion(t *testing.T) {
	require.Extended(t)
	for _, region := range launch.Regions() {
		for name, fail := range regionFaults() {
			simulateRegions(t, region+" "+name, func(t *testing.T, c *chatting) {
				t.Helper()
				c.leaveRegion(region)
				heal := fail(c, region)
				c.chat(10*time.Second, pauseMax)
				verify := c.limitChurn(0, 100)
				for _, up := range []time.Duration{2 * time.Second, 10 * time.Second, 40 * time.Second} {
					heal()
					c.chat(up, time.Second)
					heal = fail(c, region)
					c.chat(5*time.Second, time.Second)
				}
				verify()
				heal()
			})
		}
	}
}

// A node of the preferred region becomes slow or is drained. It keeps no leaders until it has recovered.
func TestHealthOutranksThePreferredZone(t *testing.T) {
	require.Extended(t)
	for hint, fail := range map[string]func(*chatting) (heal func()){
		"node n1 is slow":     func(c *chatting) func() { return c.slowDisk(c.Nodes[0], 500*time.Millisecond) },
		"node n1 is draining": func(c *chatting) func() { return c.drain(c.Nodes[0]) },
	} {
		simulateRegions(t, hint, func(t *testing.T, c *chatting) {
			t.Helper()
			heal := fail(c)
			c.chat(10*time.Second, pauseMax)
			c.wantHint(c.Nodes[1], "leads only 1 of 2 Raft groups: "+hint)
			verify := c.limitChurn(0, 100)
			c.chat(30*time.Second, pauseMax)
			verify()
			heal()
			check(t, c.AwaitLeadersIn(c.ctx, home))
		})
	}
}

// The links between regions have jitter and lose a few packets. That moves no leader, and makes no node slow.
func TestDistantRegionsAreCalm(t *testing.T) {
	require.Extended(t)
	simulateRegions(t, "imperfect links", func(t *testing.T, c *chatting) {
		t.Helper()
		defer c.limitChurn(0, 0)()
		for _, m := range c.servers {
			for _, other := range c.servers[:m.Index] {
				if other.Region() != m.Region() {
					c.Net.Impair(simnet.Rule{Match: simnet.Between(m.Host, other.Host), Delay: 4 * time.Millisecond, Loss: 0.001})
				}
			}
		}
		c.chat(2*time.Minute, time.Second)
		if strings.Contains(c.timeline.of(""), "much slower than its peers") {
			t.Error("a node was found slow")
		}
	})
}

func (c *cluster) drain(m *sim.Machine) (resume func()) {
	c.t.Helper()
	url := "http://" + m.Client() + "/v1/admin/drain"
	check(c.t, c.Call(c.ctx, http.MethodPost, url, map[string]any{}, nil))
	return func() { check(c.t, c.Call(c.ctx, http.MethodPost, url, map[string]any{"off": true}, nil)) }
}

// An operator prefers a zone in a cluster without zones, and then renames it. Each mistake gets its advice.
func TestMistakesWithThePreferredZone(t *testing.T) {
	zone := ""
	cfg := sim.Config{Nodes: 1, Groups: 1, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.Zone = zone }}
	simulate(t, cfg, func(t *testing.T, c *cluster) {
		rename := func(to string) {
			c.stop(c.Nodes[0])
			zone = to
			c.start(c.Nodes[0])
		}
		check(t, contains(fmt.Sprint(c.PreferZone(c.ctx, "a")), "restart each node with --zone"))
		rename("a")
		c.until("the zone is known", func() error { return c.PreferZone(c.ctx, "a") })
		rename("b")
		c.wantHint(c.Nodes[0], "the preferred zone a has no node")
		check(t, c.PreferZone(c.ctx, ""))
		c.until("the preference has ended", func() error { return contains(fmt.Sprintf("%q", must(c.report(c.Nodes[0])).PreferredZone), `""`) })
	})
}

// A cluster is restored into its own zone, and into another. Only the first keeps the preference.
func TestRestoreKeepsThePreferredZone(t *testing.T) {
	zone := "a"
	simulate(t, sim.Config{Nodes: 1, Groups: 1, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.Zone = zone }}, func(t *testing.T, c *cluster) {
		c.prefer("a")
		dest := t.TempDir()
		backups := must(backup.Open(dest, backup.Options{FullEvery: time.Hour, Note: func(string) {}}))
		defer backups.Close()
		must(backups.Increment(c.ctx, &sim.BackupSource{Cluster: c.Cluster}, func(*backup.Full) {}))
		c.stop(c.Nodes[0])
		for restoredIn, want := range map[string]string{"a": "a", "b": ""} {
			zone = restoredIn
			verify := func(_ context.Context, m *sim.Machine) error {
				if got := must(c.report(m)).PreferredZone; got != want {
					t.Errorf("in the zone %s, the restored cluster prefers %q", restoredIn, got)
				}
				return nil
			}
			must(c.Restore(c.ctx, sim.Restoration{Spec: rebuild.Spec{Dest: dest}, Nodes: []*sim.Machine{c.AddMachine()}, Verify: verify}))
		}
	})
}
