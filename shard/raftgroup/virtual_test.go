package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// virtualCluster is three hosts with the default timeouts on the simulator's network and disks. At first, n1 leads all groups.
type virtualCluster struct {
	*cluster
	net        *simnet.Network
	groups     []shard.GroupID
	n1, n2, n3 *virtualMember
	led        atomic.Int64 // leaderships that have begun
}

type virtualMember struct {
	*member
	ip       netip.Addr
	disk     *simdisk.Disk
	process  *simnet.Process
	syncTime atomic.Int64 // of the log
}

func (m *virtualMember) slowDisk(sync time.Duration) { m.syncTime.Store(int64(sync)) }

func (m *virtualMember) crash() {
	m.kill() // it hands nothing over
	m.process.Kill()
}

// inVirtualCluster runs a test in virtual time.
func inVirtualCluster(t *testing.T, groups int, test func(*virtualCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &virtualCluster{cluster: &cluster{t: t, cfg: DefaultConfig(), at: map[shard.NodeID]string{}}, net: simnet.New(1)}
		var servers []Server
		for i, slot := range []**virtualMember{&c.n1, &c.n2, &c.n3} {
			m := &virtualMember{member: &member{c: c.cluster, id: shard.NodeID(fmt.Sprint("n", i+1))}, ip: netip.AddrFrom4([4]byte{10, 0, 0, byte(i + 1)})}
			m.disk = simdisk.New()
			m.disk.Hook = func(op simdisk.Op, _ string) error {
				if op == simdisk.Sync {
					time.Sleep(time.Duration(m.syncTime.Load()))
				}
				return nil
			}
			*slot = m
			c.nodes = append(c.nodes, m.member)
			c.at[m.id] = netip.AddrPortFrom(m.ip, 7401).String()
			servers = append(servers, Server{ID: m.id, Voter: true})
			defer m.crash()
		}
		for g := range groups {
			c.groups = append(c.groups, shard.GroupID(g+1))
		}
		c.start(c.n2, nil)
		c.start(c.n3, nil)
		c.start(c.n1, servers)
		for g := range c.n1.host.running {
			g.trans.Load().Elect()
		}
		c.putAll("first")
		time.Sleep(2 * c.cfg.Heartbeat)
		test(c)
	})
}

// start starts a node, which keeps its log but has an empty state. It bootstraps the groups unless servers is nil.
func (c *virtualCluster) start(m *virtualMember, servers []Server) {
	c.t.Helper()
	must := func(err error) {
		c.t.Helper()
		if err != nil {
			c.t.Fatal(err)
		}
	}
	m.process = c.net.Process(m.ip)
	listener, err := m.process.Listen(c.t.Context(), c.at[m.id])
	must(err)
	m.logs, err = seglog.Open("/log", seglog.Options{FS: seglog.On(m.disk), SegmentBytes: 4 << 20})
	must(err)
	m.state, err = store.OpenState("/state", store.StateOptions{FS: simdisk.New().Store().Pebble})
	must(err)
	m.host, err = Open(c.cfg, Deps{
		Cluster: "test", NodeID: m.id, Logs: m.logs, State: m.state, Listener: listener, Logger: logger(c.t).With("node", string(m.id)),
		Machine: func(g shard.GroupID) fsm.Machine { return &tally{group: g} },
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := network.Dial(ctx, m.process, addr)
			if err != nil {
				return nil, err
			}
			return segmented{conn}, nil
		},
		Addresses: func(id shard.NodeID) string { return c.at[id] },
		Fatal:     func(err error) { c.t.Errorf("%s: %v", m.id, err) },
		Metrics:   Metrics{Led: func() { c.led.Add(1) }},
	})
	must(err)
	for _, g := range c.groups {
		if servers != nil {
			must(m.host.Bootstrap(g, servers))
		}
		must(m.host.Start(g))
		m.host.group(g).ahead.Store(mono.Of(time.Now().Add(-time.Hour))) // zero is a real time, which lies in the virtual future
	}
}

// segmented makes a large write arrive in pieces, as it does on a real network.
type segmented struct{ net.Conn }

func (c segmented) Write(b []byte) (int, error) {
	for piece := range slices.Chunk(b, 8<<10) {
		if _, err := c.Conn.Write(piece); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

// impair applies a rule to all traffic of a node.
func (c *virtualCluster) impair(m *virtualMember, r simnet.Rule) (heal func()) {
	r.Match = simnet.Between(m.ip)
	return c.net.Impair(r)
}

// putAll commits a command in all groups at once, and returns how long that took.
func (c *virtualCluster) putAll(cmd string) time.Duration {
	c.t.Helper()
	begin := time.Now()
	done, busy := make([]atomic.Bool, len(c.groups)), make([]atomic.Bool, len(c.groups))
	wait.Until(c.t, "a commit in every group", func() (err error) {
		for i, g := range c.groups {
			if done[i].Load() {
				continue
			}
			err = errors.Join(err, fmt.Errorf("none in group %d", g))
			for _, m := range c.nodes {
				if m.host != nil && m.host.IsLeader(g) && busy[i].CompareAndSwap(false, true) {
					m.host.Propose(g, command(cmd), func(_ fsm.Result, err error) {
						done[i].Store(err == nil)
						busy[i].Store(err == nil)
					})
				}
			}
		}
		return err
	})
	return time.Since(begin)
}

// commitsWithin checks that all groups commit a command within the limit.
func (c *virtualCluster) commitsWithin(limit time.Duration) {
	c.t.Helper()
	took := c.putAll("more")
	c.t.Logf("all groups committed after %v, limit %v", took, limit)
	if took > limit {
		c.t.Fail()
	}
}

// keepsLeaders returns a function that checks that no leadership has begun or ended in the meantime.
func (c *virtualCluster) keepsLeaders() (check func()) {
	before := c.led.Load()
	return func() {
		c.t.Helper()
		leaders := 0
		for _, m := range c.nodes {
			if m.host != nil {
				leaders += len(m.host.Led())
			}
		}
		if changes := c.led.Load() - before; changes != 0 || leaders != len(c.groups) {
			c.t.Errorf("%d leader changes, and %d of %d groups have a leader", changes, leaders, len(c.groups))
		}
	}
}
