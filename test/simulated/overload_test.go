package simulated

import (
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

func TestOverloadedCluster(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // the limit on reads depends on it
	const within = 16 * time.Second
	cfg := sim.Config{Overloaded: true, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.Storage.EraseWithin = within }}
	simulateChat(t, "keeps its leaders and purges in time", cfg, func(t *testing.T, c *chatting) {
		t.Helper()
		defer c.limitChurn(0, 0)()
		secret := noise(64)
		c.create("tea", "ann")
		seq := c.send(c.Nodes[0], "tea", "ann", secret).Seq
		c.chat(within, time.Second)
		if len(filesWith(dataDir(c.Nodes[0], ""), secret)) == 0 {
			t.Fatal("the text is not on disk, so its absence would prove nothing")
		}
		c.call(c.Nodes[0], "ann", http.MethodDelete, fmt.Sprint("/v1/conversations/tea/messages/", seq), struct{}{}, nil)
		c.chat(within, time.Second)
		for _, m := range c.Nodes {
			if found := filesWith(dataDir(m, ""), secret); len(found) > 0 {
				t.Errorf("%s has the deleted text in %q", m.ID(), found)
			}
		}
	})
	simulateChat(t, "fails over", cfg, func(_ *testing.T, c *chatting) {
		c.chat(5*time.Second, time.Second)
		c.cutLinks(c.Nodes[0], c.servers...)
		c.chat(10*time.Second, pauseMax)
	})
	simulateChat(t, "rejects excess HTTP reads", cfg, func(t *testing.T, c *chatting) {
		t.Helper()
		c.create("tea", "ann")
		c.chat(15*time.Second, time.Second)
		front := c.Frontends[0]
		c.Net.Impair(simnet.Rule{Match: simnet.Between(front.Host, c.Nodes[0].Host, c.Nodes[1].Host, c.Nodes[2].Host), Delay: 100 * time.Millisecond})
		var served, rejected atomic.Int64
		var reads sync.WaitGroup
		for range 200 {
			reads.Go(func() {
				switch status, body, err := c.try(front, token("ann"), http.MethodGet, "/v1/conversations/tea", "", nil); {
				case status == http.StatusOK:
					served.Add(1)
				case strings.Contains(string(body), "the server is overloaded"):
					rejected.Add(1)
				default:
					t.Errorf("a read returned %d, %s, %v", status, body, err)
				}
			})
		}
		c.send(front, "tea", "ann", "hello")
		reads.Wait()
		if served.Load() == 0 || rejected.Load() == 0 {
			t.Errorf("%d reads were served and %d rejected, want some of each", served.Load(), rejected.Load())
		}
	})
}
