package chaos

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/disk"
	"github.com/chatnode/chatnode/internal/testkit/fault/faultfs"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// diskBytes is the size of a node's disk in runs with power cuts.
const diskBytes = 512 << 20

// cluster is the nodes of a run and where they live.
type cluster struct {
	launch.Operator
	cfg     Config
	lab     *netlab.Lab  // nil on loopback
	outside *netlab.Host // of the clients; nil on loopback
	lines   *lines       // of the clients
	nodes   []*node      // those that make up the cluster
	spare   *node        // joins and leaves
	fronts  []*node      // front-ends, which clients connect to if there are any
	keys    launch.Keys
	nextID  int
	groups  int // of conversations, as of the heal

	finalized atomic.Bool // the feature level may have been raised, so the old binary must not return
}

// newCluster prepares the places. Close takes them back, also after an error.
func newCluster(cfg Config) (*cluster, error) {
	c := &cluster{cfg: cfg, lines: newLines(), groups: cfg.Groups}
	var err error
	if c.keys, err = launch.NewKeys(cfg.Dir); err != nil {
		return c, err
	}
	c.Operator = launch.Operator{
		HTTP:  &http.Client{Transport: &http.Transport{DialContext: c.dial, DisableKeepAlives: true}},
		Token: launch.Token(c.keys.Secret, "operator", "admin"),
		Nodes: c.running,
	}
	want := cfg.needs()
	if want.network || want.delays {
		if c.lab, err = netlab.New(fmt.Sprintf("cx%d", os.Getpid()%100000), cfg.Nodes+2+cfg.frontends()); err != nil {
			return c, err
		}
		c.outside = c.lab.Hosts()[cfg.Nodes+1]
	}
	for place := 1; place <= cfg.Nodes+1; place++ {
		n := &node{place: place, c: c, log: filepath.Join(cfg.Dir, fmt.Sprintf("node%d.log", place))}
		n.id = c.newID()
		if place <= cfg.Nodes {
			c.nodes = append(c.nodes, n)
		} else {
			c.spare = n
		}
		if err := c.equip(n, want); err != nil {
			return c, err
		}
	}
	return c, c.addFrontends(want)
}

// newID gives a node id that was never used.
func (c *cluster) newID() string {
	c.nextID++
	return fmt.Sprintf("n%d", c.nextID)
}

// equip gives the node its addresses and its disk.
func (c *cluster) equip(n *node, want needs) error {
	n.base = filepath.Join(c.cfg.Dir, fmt.Sprintf("place%d", n.place))
	if err := os.MkdirAll(n.base, 0o755); err != nil {
		return err
	}
	if c.lab != nil {
		n.host = c.lab.Hosts()[n.place-1]
		n.client, n.peer = n.host.Addr.String()+":7400", n.host.Addr.String()+":7401"
	} else {
		var err1, err2 error
		n.client, err1 = launch.FreeAddress("127.0.0.1")
		n.peer, err2 = launch.FreeAddress("127.0.0.1")
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
	}
	n.old.Store(c.cfg.OldBinary != "" && n != c.spare)
	var err error
	if c.cfg.MemoryMiB > 0 {
		if n.cgroup, err = launch.NewMemoryCgroup(c.cfg.MemoryMiB); err != nil {
			return err
		}
	}
	switch {
	case want.disks:
		n.disk, err = disk.New(filepath.Join(c.cfg.Dir, fmt.Sprintf("disk%d", n.place)), n.base, diskBytes)
	case want.files:
		backing := n.base + "-below"
		if err = os.MkdirAll(backing, 0o755); err == nil {
			n.files, err = faultfs.Mount(backing, n.base)
		}
	}
	return err
}

// start makes the cluster: the first node alone, the others join.
func (c *cluster) start(ctx context.Context) error {
	if err := c.nodes[0].start(ctx, true, ""); err != nil {
		return err
	}
	for _, n := range c.nodes[1:] {
		if err := n.start(ctx, false, c.nodes[0].peer); err != nil {
			return err
		}
	}
	if err := c.AwaitReplicas(ctx, c.replicas()); err != nil {
		return err
	}
	return c.startFrontends(ctx)
}

// replicas is how many of each group there are when all is well.
func (c *cluster) replicas() int { return min(3, len(c.nodes)) }

// running are the nodes that can be asked.
func (c *cluster) running() []launch.Address { return workload.Running(places(c.nodes)) }

func places(nodes []*node) (res []workload.Place) {
	for _, n := range nodes {
		res = append(res, workload.Place{Node: n.ID(), Client: n.client, Running: n.process() != nil, Data: os.DirFS(n.data())})
	}
	return res
}

// forWorkload describes the cluster to its clients.
func (c *cluster) forWorkload() workload.Cluster {
	return workload.Cluster{
		Dial: c.dial, Secret: c.keys.Secret, Replicas: c.replicas(),
		Nodes:     func() []workload.Place { return places(c.nodes) },
		Frontends: func() []workload.Place { return places(c.fronts) },
	}
}

// heal takes back every fault that is not a process: networks, files, disks.
func (c *cluster) heal() error {
	var errs []error
	if c.lab != nil {
		errs = append(errs, c.lab.Heal())
	}
	for _, n := range c.all() {
		if n.files != nil {
			n.files.Clear()
		}
		if p := n.process(); p != nil {
			errs = append(errs, p.Resume())
		}
	}
	return errors.Join(errs...)
}

// close ends what runs and takes the places back. Data and logs stay.
func (c *cluster) close() error {
	var errs []error
	nodes := c.all()
	for _, n := range nodes {
		if p := n.process(); p != nil {
			_ = p.Resume()
		}
		n.kill()
	}
	for _, n := range nodes {
		if n.files != nil {
			errs = append(errs, n.files.Close())
		}
		if n.cgroup != "" {
			errs = append(errs, os.Remove(n.cgroup))
		}
		if n.disk != nil {
			errs = append(errs, n.disk.Close())
		}
	}
	if c.lab != nil {
		errs = append(errs, c.lab.Close())
	}
	return errors.Join(errs...)
}

// missing says what the machine lacks for the run; "" for nothing.
func missing(cfg Config) string {
	want := cfg.needs()
	var lacks []string
	for _, m := range []struct {
		wanted bool
		means  fault.Means
	}{
		{want.network, fault.Network}, {want.delays, fault.Delays}, {want.disks, fault.Disks}, {want.files, fault.Files}, {want.clock, fault.Clocks},
		{cfg.MemoryMiB > 0, fault.Means{Root: true}},
	} {
		if m.wanted {
			if l := fault.Need(m.means); l != "" {
				lacks = append(lacks, l)
			}
		}
	}
	if want.disks && want.files {
		lacks = append(lacks, "separate runs: disk faults and file faults cannot be combined")
	}
	return strings.Join(lacks, "; ")
}

// leader gives the node that leads the group numbered pick (taken modulo their
// number), or nil when nobody knows.
func (c *cluster) leader(ctx context.Context, pick int) *node {
	id := c.Leader(ctx, pick)
	for _, n := range c.nodes {
		if n.ID() == id {
			return n
		}
	}
	return nil
}
