package simulated

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// TestSlowMachine checks the simulator itself: each way of slowing a machine reaches its clients, and virtual time keeps running.
func TestSlowMachine(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1, Sizes: store.Sizes{Cache: 32 << 10}}, func(t *testing.T, c *cluster) {
		m := c.Nodes[0]
		c.create("team", "ann")
		for range 20 {
			var text strings.Builder
			for range 200 {
				text.WriteString(rand.Text())
			}
			c.send(m, "team", "ann", text.String())
		}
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
			if after := took(); during < time.Second || after >= time.Second {
				t.Errorf("%s: a request takes %v during the fault, and %v after it", name, during, after)
			}
		}
	})
}
