package simulated

import (
	"context"
	"crypto/rand"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// sendRandom sends messages of 10 KB that cannot be compressed.
func (c *cluster) sendRandom(conv, user string, count int) {
	c.t.Helper()
	for range count {
		var text strings.Builder
		for text.Len() < 10_000 {
			text.WriteString(rand.Text())
		}
		c.send(c.Nodes[0], conv, user, text.String())
	}
}

// A page that takes longer than a ping may must not make its connection count as silent.
func TestLargePageCrossesASlowLink(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Frontends: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		const messages = 35
		c.create("team", "ann")
		c.sendRandom("team", "ann", messages)
		sdk := c.dial(token("ann"), c.Frontends[0])
		for _, link := range []struct {
			from           netip.Addr
			bytesPerSecond int
		}{{c.Nodes[0].Host, 125_000}, {sim.ClientHost(), 20_000}} {
			heal := c.Frontends[0].SlowNetwork(simnet.Rule{Match: simnet.Between(link.from), BytesPerSecond: link.bytesPerSecond})
			ctx, cancel := context.WithTimeout(c.ctx, 30*time.Second)
			page, err := sdk.History(ctx, client.Query{Conv: "team", Limit: messages})
			cancel()
			heal()
			if len(page.Entries) != messages {
				t.Errorf("with %d bytes per second between %v and the front-end, the page has %d entries: %v", link.bytesPerSecond, link.from, len(page.Entries), err)
			}
		}
	})
}

// TestSlowMachine checks the simulator itself: each way of slowing a machine reaches its clients, and virtual time keeps running.
func TestSlowMachine(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1, Sizes: store.Sizes{Cache: 32 << 10}}, func(t *testing.T, c *cluster) {
		m := c.Nodes[0]
		c.create("team", "ann")
		c.sendRandom("team", "ann", 10)
		c.stop(m) // moves the messages to a table
		c.start(m)
		read, send := func() { c.texts(m, "team") }, func() { c.send(m, "team", "ann", "hello") }
		for name, slow := range map[string]struct {
			begin   func() (heal func())
			request func()
		}{
			"reads":     {func() func() { return m.SlowReads(time.Second) }, read},
			"syncs":     {func() func() { return m.SlowSyncs(time.Second) }, send},
			"delay":     {func() func() { return m.SlowNetwork(simnet.Rule{Delay: 300 * time.Millisecond}) }, send},
			"bandwidth": {func() func() { return m.SlowNetwork(simnet.Rule{BytesPerSecond: 50_000}) }, read},
		} {
			took := func() time.Duration {
				began := time.Now()
				slow.request()
				return time.Since(began)
			}
			heal := slow.begin()
			during := took()
			heal()
			mono.Sleep(c.ctx, 2*time.Second) // background work that began during the fault stays slow, and a request can wait for it
			if after := took(); during < time.Second || after >= time.Second {
				t.Errorf("%s: a request takes %v during the fault, and %v after it", name, during, after)
			}
		}
	})
}
