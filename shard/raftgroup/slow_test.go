package raftgroup

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const megabit = 1_000_000 / 8 // per second, in bytes

func TestSlowDisksElectALeader(t *testing.T) {
	t.Parallel()
	for _, sync := range []time.Duration{800 * time.Millisecond, 4 * time.Second} {
		for name, fault := range map[string]func(*virtualCluster){
			"one disk and a crash": func(c *virtualCluster) { c.n1.crash() },
			"one disk and a hang":  func(c *virtualCluster) { c.impair(c.n1, simnet.Rule{Drop: true}) },
			"all disks": func(c *virtualCluster) {
				c.n2.slowDisk(sync)
				c.n1.crash()
			},
			"only the slow and unfit node can win": func(c *virtualCluster) {
				c.n3.host.SetUnfit(true)
				heal := c.impair(c.n2, simnet.Rule{Drop: true})
				c.putAll("not on n2")
				c.n1.crash()
				heal()
			},
		} {
			t.Run(fmt.Sprint(sync, " ", name), func(t *testing.T) {
				inVirtualCluster(t, 4, func(c *virtualCluster) {
					c.n3.slowDisk(sync)
					fault(c)
					c.commitsWithin(10*time.Second + 25*sync) // split votes, an election and two commits; each write may wait for another
					defer c.keepsLeaders()()
					time.Sleep(10 * time.Second)
				})
			})
		}
	}
}

func TestRoundTripLongerThanTheTimeout(t *testing.T) {
	t.Parallel()
	for _, delay := range []time.Duration{600 * time.Millisecond, 1200 * time.Millisecond} { // in each direction, plus up to 50%
		t.Run(delay.String(), func(t *testing.T) {
			inVirtualCluster(t, 2, func(c *virtualCluster) {
				c.n3.crash()
				c.n1.crash()
				c.impair(c.n1, simnet.Rule{Delay: delay})
				c.start(c.n1, nil) // it must also connect through the slow link
				c.commitsWithin(wait.Timeout)
				defer c.keepsLeaders()()
				for range 10 {
					c.commitsWithin(6 * delay)
					if err := c.leader(1).host.ReadIndex(c.t.Context(), 1); err != nil {
						c.t.Errorf("read: %v", err)
					}
				}
			})
		})
	}
}

func TestTimeoutsReturnToTheirConfiguredValue(t *testing.T) {
	t.Parallel()
	inVirtualCluster(t, 4, func(c *virtualCluster) {
		c.n3.slowDisk(2 * time.Second)
		heal := c.impair(c.n3, simnet.Rule{Delay: 600 * time.Millisecond})
		c.n1.crash()
		c.putAll("slowly")
		time.Sleep(c.cfg.Heartbeat)
		for _, m := range c.others(c.n1.member) {
			for g := range m.host.running {
				if got := g.raft.Load().ReloadableConfig(); got.ElectionTimeout != c.cfg.Heartbeat || got.HeartbeatTimeout != c.cfg.Heartbeat {
					c.t.Errorf("%s, group %d: %+v", m.id, g.id, got)
				}
			}
		}
		c.n3.slowDisk(0)
		heal()
		c.start(c.n1, nil)
		time.Sleep(20 * time.Second)
		old := c.n2
		if c.n3.host.IsLeader(1) {
			old = c.n3
		}
		c.impair(old, simnet.Rule{Drop: true})
		time.Sleep(c.cfg.Heartbeat * 3 / 2)
		synctest.Wait()
		if led := old.host.Led(); len(led) > 0 {
			c.t.Errorf("the node that is cut off still leads %v", led)
		}
		c.commitsWithin(c.cfg.Heartbeat / 10)
	})
}

// A leader may outlast its lease on a slow link, but it must not serve a read without a quorum.
func TestReadsDoNotRelyOnTheLease(t *testing.T) {
	t.Parallel()
	inVirtualCluster(t, 1, func(c *virtualCluster) {
		for range 10 { // gradually, so that n1 keeps leading
			c.impair(c.n1, simnet.Rule{Delay: 100 * time.Millisecond})
			time.Sleep(time.Second)
		}
		c.impair(c.n1, simnet.Rule{Drop: true})
		wait.True(c.t, "another leader", func() bool { return c.n2.host.IsLeader(1) || c.n3.host.IsLeader(1) })
		if !c.n1.host.IsLeader(1) {
			c.t.Fatal("n1 has already stepped down")
		}
		if err := c.n1.host.ReadIndex(c.t.Context(), 1); err == nil {
			c.t.Error("the deposed leader confirmed a read")
		}
		wait.True(c.t, "n1 to step down", func() bool { return !c.n1.host.IsLeader(1) })
	})
}

func TestCatchUpOnASlowLink(t *testing.T) {
	t.Parallel()
	for name, backlog := range map[string]struct{ groups, entries, bytes int }{
		"many groups":        {16, 8, 20 << 10},
		"in a pipeline":      {1, 200, 10 << 10},
		"without a pipeline": {1, 1500, 1 << 10},
		"large entries":      {2, 2, 600 << 10},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualCluster(t, backlog.groups, func(c *virtualCluster) {
				c.n3.crash()
				for range backlog.entries {
					c.putAll(strings.Repeat("x", backlog.bytes))
				}
				c.impair(c.n3, simnet.Rule{BytesPerSecond: megabit, Delay: 5 * time.Millisecond})
				c.start(c.n3, nil)
				time.Sleep(c.cfg.Heartbeat)
				defer c.keepsLeaders()()
				c.impair(c.n2, simnet.Rule{Drop: true})
				if backlog.bytes < 100<<10 {
					for range 5 {
						begin := time.Now()
						if err := c.n1.host.ReadIndex(c.t.Context(), 1); err != nil || time.Since(begin) > 2*c.cfg.Heartbeat {
							c.t.Errorf("a read took %v: %v", time.Since(begin), err)
						}
					}
				}
				c.commitsWithin(time.Duration(backlog.groups*backlog.entries*backlog.bytes) * time.Second / megabit * 5 / 4)
				wait.True(c.t, "n3 to apply every entry", func() bool { return c.n3.count(1) == backlog.entries+2 })
			})
		})
	}
}

// The window must open for a follower that is far away and has a slow disk, but whose link is fast.
func TestWindowDoesNotLimitAFastLink(t *testing.T) {
	t.Parallel()
	inVirtualCluster(t, 4, func(c *virtualCluster) {
		const delay = 50 * time.Millisecond // in each direction, plus up to 50%
		defer c.keepsLeaders()()
		c.impair(c.n3, simnet.Rule{Delay: delay})
		c.n3.slowDisk(10 * time.Second)
		var took time.Duration
		for range 5 {
			begin := time.Now()
			c.putAll(strings.Repeat("x", 100<<10))
			for _, g := range c.groups {
				wait.True(c.t, "n3 to receive the entry", func() bool {
					return c.n3.host.group(g).logs.log.LastIndex() == c.n1.host.group(g).logs.log.LastIndex()
				})
			}
			took = time.Since(begin)
		}
		if took >= 3*delay {
			c.t.Errorf("the last entries arrived after %v, so they have waited for a round trip", took)
		}
	})
}

func TestUnfitNodeTransfersItsLeaderships(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*virtualCluster){
		"slow disk":   func(c *virtualCluster) { c.n1.slowDisk(4 * time.Second) },
		"packet loss": func(c *virtualCluster) { c.impair(c.n1, simnet.Rule{Loss: 0.25}) },
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualCluster(t, 1, func(c *virtualCluster) {
				fault(c)
				c.n1.host.SetUnfit(true)
				c.n1.host.group(1).raft.Load().Barrier(0) // an entry in flight
				begin := time.Now()
				if err := c.n1.host.TransferLeadership(c.t.Context(), 1, c.n3.id); err != nil {
					c.t.Errorf("transfer: %v", err)
				}
				wait.True(c.t, "n3 to lead", func() bool { return c.n3.host.IsLeader(1) })
				if took := time.Since(begin); took > 3*c.cfg.Heartbeat {
					c.t.Errorf("the transfer took %v", took)
				}
			})
		})
	}
}
