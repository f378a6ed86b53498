package simulated

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
)

const twoYears = 730 * 24 * time.Hour

// withRetention runs a test on a cluster whose retention job runs every second. The conversation "tea" keeps its message for 90 days.
func withRetention(t *testing.T, nodes int, test func(*testing.T, *cluster)) {
	t.Helper()
	configure := func(_ *sim.Machine, cfg *node.Config) {
		cfg.Storage.EraseWithin, cfg.Cluster.Replicas = 4*time.Second, 3
	}
	simulate(t, sim.Config{Nodes: nodes, Groups: 1, Configure: configure}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann")
		c.call(nil, "ann", "PATCH", "/v1/conversations/tea", object{"retention_ms": 90 * 24 * time.Hour.Milliseconds()}, nil)
		c.send(nil, "tea", "ann", "keep me")
		mono.Sleep(c.ctx, time.Second) // until its first comparison after the join, the founder has only its own clock
		test(t, c)
	})
}

// wantRightTime sends a message through a machine, with a token that carries the true time.
func (c *cluster) wantRightTime(m *sim.Machine) {
	c.t.Helper()
	stamp := time.UnixMilli(c.send(m, "tea", "ann", "now").Time)
	resp := must(c.HTTP.Get("http://" + m.Client() + "/healthz"))
	defer resp.Body.Close()
	date := must(http.ParseTime(resp.Header.Get("Date")))
	if time.Since(stamp).Abs() > time.Minute || time.Since(date).Abs() > time.Minute {
		c.t.Errorf("through %s, a message got the time %v, and the Date header is %v", m.ID(), stamp, date)
	}
	c.wantTexts(m, "tea", "keep me", "now")
}

func TestTokensWhileTheTimeIsInDoubt(t *testing.T) {
	withRetention(t, 2, func(t *testing.T, c *cluster) {
		expired := mint(auth.Principal{User: "ann"}, time.Now().Add(-time.Hour), time.Minute)
		tokens := map[string]string{"expired": expired, "forged": expired + "AAAA"}
		c.Nodes[0].SetClock(twoYears)
		c.wantRightTime(c.Nodes[0])
		c.awaitDegraded(c.Nodes[1], "no majority decides")
		for _, tt := range []struct {
			node  int
			token string
			want  int
		}{{0, "expired", http.StatusServiceUnavailable}, {1, "expired", http.StatusUnauthorized}, {0, "forged", http.StatusUnauthorized}} {
			if status, body, err := c.try(c.Nodes[tt.node], tokens[tt.token], "GET", "/v1/conversations/tea", "", nil); status != tt.want {
				t.Errorf("%+v: got %d %s, %v", tt, status, body, err)
			}
		}
	})
}

func TestOnlyADeletedClockFileEndsTheWait(t *testing.T) {
	withRetention(t, 3, func(t *testing.T, c *cluster) {
		const file = sim.DataDir + "/clock"
		for _, m := range c.Nodes {
			m.SetClock(twoYears)
		}
		m, issued := c.Nodes[0], time.Now().Add(twoYears)
		c.Token = mint(auth.Principal{User: "operator", Admin: true}, issued, time.Hour)
		c.awaitDegraded(m, "the time jumped 730 days ahead")
		m.Kill()
		check(t, disk.WriteFile(m.Disk(), file, []byte("damaged"), 0o600))
		before := len(c.log(m))
		c.start(m)
		c.until("the warnings", func() error { return contains(c.log(m)[before:], "cannot read the time", "the clock jumped") })
		c.until("the message is still there", func() error {
			_, body, _ := c.try(m, mint(auth.Principal{User: "ann"}, issued, time.Hour), "GET", "/v1/conversations/tea/entries?after=0", "", nil)
			return contains(string(body), "keep me")
		})
		m.Kill()
		check(t, m.Disk().Remove(file))
		c.start(m)
		c.awaitHealthy()
	})
}

func TestFrontendWaitsForItsClock(t *testing.T) {
	withRetention(t, 1, func(t *testing.T, c *cluster) {
		frontend := c.AddMachine()
		frontend.Frontend = true
		frontend.SetClock(-time.Hour)
		p := frontend.Start()
		ctx, cancel := context.WithTimeout(c.ctx, 10*time.Second)
		defer cancel()
		if err := p.AwaitReady(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("the front-end did not wait: %v", err)
		}
		_, body, err := c.try(frontend, "", "GET", "/readyz", "", nil)
		check(t, errors.Join(err, contains(string(body), "connecting to the cluster")))
		frontend.SetClock(0)
		check(t, p.AwaitReady(c.ctx))
		c.wantRightTime(frontend)
	})
}
