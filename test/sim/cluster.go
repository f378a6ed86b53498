// Package sim runs a cluster of real nodes and front-ends in one [testing/synctest] bubble. Each process has its own view of an in-memory
// network, its own disk and its own wall clock. See docs/internals/simulation.md.
package sim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// Secret is the auth secret of every simulated cluster.
const Secret = "6f1c9b2e7a4d8035c1e9f7b3a2d64c58e0b7193fa5c2d8e46b0a7f3c9d1e5b82"

const (
	joinToken = "b41e7c09d25f8a63c7e1904fd3a85b26"
	seedPeers = 7 // how many nodes a process is given as --peer
	startMax  = 3 * time.Minute
)

// Config describes a cluster.
type Config struct {
	Seed      uint64
	Nodes     int
	Frontends int
	Groups    int
	Level     fsm.Level // the initial feature level; 0 is the latest
	Sizes     store.Sizes

	Regions    bool // the machines are in three distant regions, which are their zones; see [Machine.Region]
	Overloaded bool // every process sees no idle CPU time and a long run queue

	// Configure may change the default settings before each start of a process.
	Configure func(*Machine, *node.Config)

	Timeline io.Writer // receives notes and the logs of all processes; may be nil
	LogLevel slog.Level
}

// Cluster is a set of machines on one network.
type Cluster struct {
	launch.Operator
	Net       *simnet.Network
	Nodes     []*Machine // the initial ones
	Frontends []*Machine

	cfg      Config
	began    time.Time
	clients  *simnet.Process
	running  sync.WaitGroup // all processes, including killed ones that are still shutting down
	mu       sync.Mutex     // guards machines, lastID and the timeline
	machines []*Machine
	lastID   int
}

// ClientHost returns the address from which [Cluster.Dial] connects.
func ClientHost() netip.Addr { return netip.AddrFrom4([4]byte{127, 76, 255, 1}) }

// IsServer reports whether an address belongs to a [Machine].
func IsServer(host netip.Addr) bool {
	return host != ClientHost() && host != netip.MustParseAddr(OutsideHost)
}

// Epoch returns the virtual time to which [New] advances. A bubble begins in the year 2000, but package mono needs a time after the real
// start of the process.
func Epoch() time.Time { return time.Date(2070, time.January, 1, 0, 0, 0, 0, time.UTC) }

// New returns a cluster whose machines are not started yet. Call it in a bubble, and call [Cluster.Close] before the bubble's end.
func New(cfg Config) *Cluster {
	mono.Sleep(context.Background(), time.Until(Epoch()))
	c := &Cluster{cfg: cfg, began: time.Now(), Net: simnet.New(cfg.Seed)}
	c.clients = c.Net.Process(ClientHost())
	c.Operator = launch.Operator{
		HTTP:  &http.Client{Transport: &http.Transport{DialContext: c.Dial, DisableKeepAlives: true}},
		Token: launch.Token([]byte(Secret), "operator", "admin"),
		Nodes: c.runningNodes,
	}
	if cfg.Regions {
		c.separateRegions()
	}
	for range cfg.Nodes {
		c.Nodes = append(c.Nodes, c.AddMachine())
	}
	for i := range cfg.Frontends {
		m := c.AddMachine()
		m.Frontend, m.id = true, fmt.Sprintf("f%d", i+1)
		c.Frontends = append(c.Frontends, m)
	}
	return c
}

// AddMachine adds a machine with an empty disk and a new node ID, and does not start it.
func (c *Cluster) AddMachine() *Machine {
	id := c.NewID()
	c.mu.Lock()
	defer c.mu.Unlock()
	index := len(c.machines)
	m := &Machine{Index: index, Host: netip.AddrFrom4([4]byte{127, 76, byte(index / 250), byte(index%250 + 1)}), c: c, id: id, disk: simdisk.New()}
	c.machines = append(c.machines, m)
	return m
}

// ID returns the cluster ID.
func (c *Cluster) ID() string { return fmt.Sprintf("c-%016x", c.cfg.Seed) }

// NewID returns a node ID that has not been used.
func (c *Cluster) NewID() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastID++
	return fmt.Sprintf("n%d", c.lastID)
}

// Start creates the cluster on the first node, joins the others, and starts the front-ends. It returns when the cluster is healthy.
func (c *Cluster) Start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	first := c.Nodes[0].Disk()
	plan := datadir.Plan{Cluster: c.ID(), Groups: c.cfg.Groups, Token: joinToken, Given: true, Level: c.cfg.Level}
	if err := errors.Join(first.MkdirAll(DataDir, 0o700), plan.Write(first, DataDir)); err != nil { // a plan can select the feature level
		return err
	}
	for _, m := range slices.Concat(c.Nodes, c.Frontends) {
		if err := m.Start().AwaitReady(ctx); err != nil {
			return fmt.Errorf("start %s: %w", m.ID(), err)
		}
	}
	return c.AwaitHealthy(ctx)
}

// AwaitHealthy waits until chatnode status would succeed.
func (c *Cluster) AwaitHealthy(ctx context.Context) error {
	return launch.Until(ctx, "a healthy cluster", func() error {
		s, err := c.Status(ctx)
		if err == nil && s.Health != "healthy" {
			err = fmt.Errorf("it is %s: %q", s.Health, s.Reasons)
		}
		return err
	})
}

// Dial connects from the host of the clients.
func (c *Cluster) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	return c.clients.DialContext(ctx, network, addr)
}

// Replicas returns how many replicas each Raft group has by default.
func (c *Cluster) Replicas() int { return min(3, c.cfg.Nodes|1) }

func (c *Cluster) runningNodes() []launch.Address { return addressesOf(c.Nodes) }

// addressesOf returns the addresses of the machines that are serving.
func addressesOf(machines []*Machine) (all []launch.Address) {
	for _, m := range machines {
		if m.Serving() {
			all = append(all, launch.Address{Node: m.ID(), URL: "http://" + m.Client()})
		}
	}
	return all
}

// Close kills all processes, and waits for their goroutines.
func (c *Cluster) Close() {
	c.mu.Lock()
	machines := slices.Clone(c.machines)
	c.mu.Unlock()
	for _, m := range machines {
		m.Kill()
	}
	c.clients.Kill()
	c.running.Wait()
	synctest.Wait() // for the readers of closed connections, whose timers would not fire once the bubble has ended
}

// Note adds a line to the timeline. The source is a node ID or a word in capitals.
func (c *Cluster) Note(source, format string, args ...any) {
	if c.cfg.Timeline == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	fmt.Fprintf(c.cfg.Timeline, "%9.4f %-9s %s\n", time.Since(c.began).Seconds(), source, fmt.Sprintf(format, args...))
}
