// Package admintest generates the status of the largest supported cluster, for tests of the programs that display it.
package admintest

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/service/webhooks"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// Cluster holds the responses of a cluster's processes. A test may change them before it calls [Cluster.Report].
type Cluster struct {
	placement.Cluster // only Status is implemented

	Placement *shard.Map
	Nodes     map[shard.NodeID]*shard.NodeStatus // a node without an entry never responds
	Frontends []frontends.Frontend
}

// Largest returns a cluster with 2,048 nodes named n0000 to n2047, 1,024 Raft groups, and 5,000 front-ends named f0000 to f4999. They are
// spread over the zones a, b and c, and the processes in the zones given as lost are down.
func Largest(tb testing.TB, lost ...string) *Cluster {
	tb.Helper()
	const level = uint32(fsm.LevelMax)
	c, m := &Cluster{Nodes: make(map[shard.NodeID]*shard.NodeStatus)}, shard.Map{Cluster: "largest", Epoch: 9, Level: level}
	zoneOf := func(i int) string { return string(rune('a' + i%3)) }
	for i := range shard.NodesMax {
		id := shard.NodeID(fmt.Sprintf("n%04d", i))
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: string(id) + ".invalid:7400", Peer: string(id) + ".invalid:7401", Zone: zoneOf(i), State: shard.Active})
		if !slices.Contains(lost, zoneOf(i)) {
			c.Nodes[id] = &shard.NodeStatus{Node: id, Version: "v0.6.0", Level: level, UptimeMS: 3_600_000, FreeBytes: int64(4096-i) << 30, KeyIDs: []string{"1a2b3c4d"}}
		}
	}
	for id := range shard.GroupsMax + 1 {
		g, copies := shard.Group{ID: shard.GroupID(id), Epoch: 1}, 3
		if g.ID == shard.Meta {
			copies = 5
		}
		for i := range copies {
			g.Replicas = append(g.Replicas, m.Nodes[id*3%(shard.NodesMax-2)+i].ID)
		}
		m.Groups = append(m.Groups, g)
		c.run(g, level)
	}
	for i := range 5000 {
		id := fmt.Sprintf("f%04d", i)
		if !slices.Contains(lost, zoneOf(i)) {
			c.Frontends = append(c.Frontends, frontends.Frontend{
				ID: shard.NodeID(id), Client: id + ".invalid:7400", URL: "wss://" + id + ".invalid:7400/v1/ws", Zone: zoneOf(i), Version: "v0.6.0", Level: level,
				Connections: 15_000 + i, Limit: 50_000, Load: float64(15_000+i) / 50_000, KeyIDs: []string{"1a2b3c4d"},
			})
		}
	}
	var err error
	if c.Placement, err = shard.New(m, shard.Spread(shard.GroupsMax)); err != nil {
		tb.Fatal(err)
	}
	return c
}

// run adds a Raft group's replicas to the running nodes. One of them leads if they are a majority.
func (c *Cluster) run(g shard.Group, level uint32) {
	up := slices.DeleteFunc(slices.Clone(g.Replicas), func(id shard.NodeID) bool { return c.Nodes[id] == nil })
	for i, id := range up {
		s := shard.GroupStatus{Group: g.ID, State: "follower", Term: 4, Last: 9e6, Commit: 9e6, Applied: 9e6, Level: level, Bytes: int64(3000+g.ID) << 30}
		if i == int(g.ID)%len(up) && len(up) > len(g.Replicas)/2 {
			s.State, s.Leads, s.Voters = "leader", true, g.Replicas
		}
		c.Nodes[id].Groups = append(c.Nodes[id].Groups, s)
	}
}

// Status implements [placement.Cluster].
func (c *Cluster) Status(ctx context.Context, id shard.NodeID) (shard.NodeStatus, error) {
	if s := c.Nodes[id]; s != nil {
		return *s, nil
	}
	<-ctx.Done()
	return shard.NodeStatus{}, ctx.Err()
}

// Report returns the status as the node n0000 reports it. It waits for the nodes that are down until their timeout, or until ctx is canceled.
func (c *Cluster) Report(ctx context.Context) admin.ClusterReport {
	d := admin.Deps{Self: "n0000", Replicas: 3, Cluster: c, Frontends: func(context.Context) []frontends.Frontend { return c.Frontends }}
	return d.Report(ctx, c.Placement, func() []webhooks.Status { return nil })
}

// ReportNow is like [Cluster.Report], but does not wait.
func (c *Cluster) ReportNow() admin.ClusterReport {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return c.Report(ctx)
}
