package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// DataDir is the data directory on every machine's disk.
const DataDir = "/data"

// PeerPort is the peer port of every machine.
const PeerPort = 7401

// logSyncTime is how long a sync of the Raft log takes. Other operations take no time, because their callers may hold a mutex.
const logSyncTime = 700 * time.Microsecond

// Machine is a host with a disk and a wall clock. It runs at most one process at a time.
type Machine struct {
	Index    int // in the order of creation, from 0
	Host     netip.Addr
	Frontend bool

	c           *Cluster
	clockOffset atomic.Int64
	reboots     atomic.Int64
	syncTime    atomic.Int64 // see [Machine.SlowSyncs]
	readTime    atomic.Int64 // see [Machine.SlowReads]

	mu      sync.Mutex // guards what follows
	id      string
	disk    *simdisk.Disk
	process *Process // nil while none runs
	hooks   []*simdisk.Hook

	reconfigure func(*node.Config, *node.Options) // set once the machine is part of a [Restoration]
}

// Client returns the address of the client port.
func (m *Machine) Client() string { return m.Host.String() + ":7400" }

// Peer returns the address of the peer port.
func (m *Machine) Peer() string { return netip.AddrPortFrom(m.Host, PeerPort).String() }

// ID returns the node ID with which the machine starts its processes.
func (m *Machine) ID() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.id
}

// Disk returns the current disk. It is replaced by a copy whenever a process exits.
func (m *Machine) Disk() *simdisk.Disk {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.disk
}

// Install gives the machine another node ID and disk. No process may be running.
func (m *Machine) Install(id string, disk *simdisk.Disk) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.id, m.disk = id, disk
}

// Process returns the running process, or nil.
func (m *Machine) Process() *Process {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.process
}

// Serving reports whether a process is running and has finished its start.
func (m *Machine) Serving() bool {
	p := m.Process()
	return p != nil && p.hasStarted()
}

// SetClock sets how far the wall clock is ahead of the true time.
func (m *Machine) SetClock(offset time.Duration) { m.clockOffset.Store(int64(offset)) }

func (m *Machine) wallClock(t time.Time) time.Time { return t.Add(time.Duration(m.clockOffset.Load())) }

func (m *Machine) uptime() clustertime.Uptime {
	return clustertime.Uptime{Boot: fmt.Sprint(m.Host, m.reboots.Load()), MS: time.Now().UnixMilli()}
}

// Kill is kill -9: the connections close, and the disk keeps what was written. It reports whether a process was running.
func (m *Machine) Kill() bool {
	p := m.Process()
	return p != nil && p.exit(ErrKilled)
}

// LosePower kills the process, and keeps each unsynced write with the given probability. Peers see the connections close unless the caller
// partitions the machine first.
func (m *Machine) LosePower(rnd *rand.Rand, survival float64) bool {
	wasRunning := m.Kill()
	m.reboots.Add(1)
	m.Disk().LosePower(rnd, survival)
	return wasRunning
}

// Intercept passes the disk operations of the machine's processes to a hook, until remove is called. The hook may kill the process. It may
// sleep only during a sync for which [IsLog] is true.
func (m *Machine) Intercept(hook simdisk.Hook) (remove func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.hooks = append(slices.Clone(m.hooks), &hook)
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.hooks = slices.DeleteFunc(slices.Clone(m.hooks), func(other *simdisk.Hook) bool { return other == &hook })
	}
}

// IsLog reports whether a path is a file of the default Raft log.
func IsLog(path string) bool { return strings.HasPrefix(path, DataDir+"/log-segments/") }

func (p *Process) intercept(op simdisk.Op, path string) error {
	m := p.machine
	if op == simdisk.Sync && IsLog(path) {
		mono.Sleep(context.Background(), logSyncTime+time.Duration(m.Index)*37*time.Microsecond) // no two machines keep the same pace
	}
	if op == simdisk.Sync {
		p.awaitDisk(&m.syncTime)
	}
	m.mu.Lock()
	hooks := m.hooks
	m.mu.Unlock()
	for _, hook := range hooks {
		if p.hasExited() {
			break
		}
		if err := (*hook)(op, path); err != nil {
			return err
		}
	}
	return nil
}

func (m *Machine) settings() (node.Config, node.Options) {
	cfg := node.Default()
	cfg.NodeID, cfg.DataDir, cfg.Listen = m.id, DataDir, node.Listen{Client: m.Client(), Peer: m.Peer()}
	cfg.Auth.Secret, cfg.Cluster.JoinToken, cfg.Cluster.Replicas = Secret, joinToken, m.c.Replicas()
	if m.Frontend {
		cfg.DataDir, cfg.Cluster.JoinToken = "", ""
	}
	how := node.Options{Version: "simulated"}
	for _, other := range m.c.Nodes[:min(len(m.c.Nodes), seedPeers)] {
		how.Peers = append(how.Peers, other.Peer())
	}
	if m.c.cfg.Regions {
		cfg.Zone = m.Region()
	}
	if m.c.cfg.Configure != nil {
		m.c.cfg.Configure(m, &cfg)
	}
	if m.reconfigure != nil {
		m.reconfigure(&cfg, &how)
	}
	return cfg, how
}
