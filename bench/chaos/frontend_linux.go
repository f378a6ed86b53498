package chaos

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
)

// frontendsLeast is the minimum number of front-ends in a run with front-end faults, so that clients can fail over.
const frontendsLeast = 2

// frontends is how many front-ends the run has. Without any, clients connect to the nodes.
func (c Config) frontends() int {
	if c.needs().frontends {
		return max(c.Frontends, frontendsLeast)
	}
	return c.Frontends
}

// addFrontends prepares the front-end processes, which are listed after all other processes.
func (c *cluster) addFrontends(want needs) error {
	for i := range c.cfg.frontends() {
		n := &node{place: c.cfg.Nodes + 3 + i, c: c, id: fmt.Sprintf("f%d", i+1), frontend: true}
		n.log = filepath.Join(c.cfg.Dir, n.id+".log")
		want.disks, want.files = false, false // they keep nothing
		if err := c.equip(n, want); err != nil {
			return err
		}
		c.fronts = append(c.fronts, n)
	}
	return nil
}

func (c *cluster) startFrontends(ctx context.Context) error {
	for _, n := range c.fronts {
		if err := n.start(ctx, false, ""); err != nil {
			return err
		}
	}
	return nil
}

// all returns all processes of the run, including the spare node and the front-ends.
func (c *cluster) all() []*node {
	all := slices.Clone(c.nodes)
	if c.spare != nil {
		all = append(all, c.spare)
	}
	return append(all, c.fronts...)
}

// frontendArgs returns the command-line arguments for starting a front-end.
func (n *node) frontendArgs() []string {
	var peers []string
	for _, o := range n.c.nodes {
		peers = append(peers, o.peer)
	}
	return append([]string{"frontend"}, n.c.keys.FrontendFlags(n.ID(), n.client, peers...)...)
}

// front reserves the front-end selected by a random number. It returns nil if all front-ends are reserved.
func (x *env) front() *node { return x.anyOf(x.c.fronts) }

// cutFront partitions a front-end from one node or from all nodes. Its clients can still reach it.
func cutFront(x *env, f *node) error {
	var hosts []*netlab.Host
	for _, n := range x.c.nodes {
		hosts = append(hosts, n.host)
	}
	from := "every node"
	if x.rnd.IntN(3) > 0 {
		n := x.c.nodes[x.rnd.IntN(len(x.c.nodes))]
		from, hosts = n.ID(), []*netlab.Host{n.host}
	}
	x.note("%s does not reach %s", f.ID(), from)
	var errs []error
	for _, h := range hosts {
		errs = append(errs, x.c.lab.Cut(f.host, h))
	}
	return x.healed(2*time.Second, 12*time.Second, errors.Join(errs...))
}

// followersFront moves all leaders to one node, and partitions a front-end from it. The front-end reaches only followers until the cluster
// spreads the leaders again.
func followersFront(x *env, f *node) error {
	n := x.leader()
	s, err := x.c.Status(x.ctx)
	if n == nil || err != nil {
		return errIdle
	}
	ctx, cancel := context.WithTimeout(x.ctx, 10*time.Second)
	defer cancel()
	led := 0
	for _, g := range s.Groups {
		if g.Leader == n.ID() || x.c.Transfer(ctx, g.Group, n.ID()) == nil {
			led++
		}
	}
	x.note("%s does not reach %s, which leads %d of %d groups", f.ID(), n.ID(), led, len(s.Groups))
	return x.healed(3*time.Second, 12*time.Second, x.c.lab.Cut(f.host, n.host))
}

// delayFront gives a front-end the round-trip time of another continent, to both the nodes and its clients.
func delayFront(x *env, f *node) error {
	trip := time.Duration(100+x.rnd.IntN(300)) * time.Millisecond
	x.note("packets to %s take %v", f.ID(), trip)
	return x.healed(5*time.Second, 15*time.Second, f.host.Delay(trip, trip/50, float64(x.rnd.IntN(2))/100, x.rnd.Uint64()))
}
