package admin

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// zoneCase is a cluster with a meta group and one other. A node's zone is the first letter of its ID, and "x" is none.
type zoneCase struct {
	name, nodes, meta, conv string
	down, full              shard.NodeID

	health   Health
	survives string
	says     string // part of the reasons and hints; "" if neither may mention zones
}

func (c zoneCase) report(t *testing.T) ClusterReport {
	t.Helper()
	ids := func(text string) (all []shard.NodeID) {
		for id := range strings.FieldsSeq(text) {
			all = append(all, shard.NodeID(id))
		}
		return all
	}
	draft := shard.Map{Cluster: "c", Epoch: 1, Level: uint32(fsm.LevelMax), Groups: []shard.Group{
		{Epoch: 2, Replicas: ids(c.meta)}, {ID: 1, Epoch: 2, Replicas: ids(c.conv)},
	}}
	answers := map[shard.NodeID]answer{}
	for _, id := range ids(c.nodes) {
		n := shard.Node{ID: id, Client: "h:1", Peer: "h:2", Zone: strings.Trim(string(id[:1]), "x"), State: shard.Active, Level: uint32(fsm.LevelMax)}
		draft.Nodes = append(draft.Nodes, n)
		a := status(id)
		a.status.DiskFull = id == c.full
		for _, g := range draft.Groups {
			if g.Has(id) {
				a.status.Groups = append(a.status.Groups, shard.GroupStatus{Group: g.ID, State: "follower", Leads: id == g.Replicas[0], Voters: g.Replicas})
			}
		}
		if id == c.down {
			a = answer{err: errors.New("no answer")}
		}
		answers[id] = a
	}
	m, err := shard.New(draft, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	rules := placement.DefaultRules()
	rules.Replicas = len(ids(c.conv))
	r := merge(m, "a1", rules.Replicas, answers, nil)
	r.addZones(viewOf(m, answers), rules)
	return r
}

func TestStatusSaysWhichFailuresAreSurvived(t *testing.T) {
	const abc, five = "a1 b1 c1", "a1 a2 a3 b1 c1"
	for _, c := range []zoneCase{
		{name: "three zones", nodes: abc, meta: abc, conv: abc, health: Healthy, survives: "any 1 node, or any one zone (a, b, c)"},
		{name: "three meta voters are enough", nodes: five, meta: abc, conv: abc, health: Healthy, survives: "any 1 node, or any one zone (a, b, c)"},
		{name: "five replicas", nodes: "a1 a2 b1 b2 c1", meta: "a1 a2 b1 b2 c1", conv: "a1 a2 b1 b2 c1",
			health: Healthy, survives: "any 2 nodes, or any one zone (a, b, c)"},
		{name: "misplaced meta group", nodes: five, meta: five, conv: abc,
			health: Degraded, survives: "any 1 node, or zone b or c, but not zone a", says: "Raft group 0 would stop if zone a failed"},
		{name: "the third zone is full", nodes: "a1 a2 b1 c1", meta: abc, conv: "a1 a2 b1", full: "c1",
			health: Degraded, survives: "any 1 node, or zone b or c, but not zone a", says: "until 3 of them have free disk space"},
		{name: "two zones", nodes: "a1 a2 b1", meta: "a1 a2 b1", conv: "a1 a2 b1",
			health: Healthy, survives: "any 1 node, or zone b, but not zone a", says: "no zone has more than 1"},
		{name: "too few nodes for five replicas", nodes: five, meta: abc, conv: five,
			health: Healthy, survives: "any 1 node, or zone b or c, but not zone a", says: "no zone has more than 2"},
		{name: "one replica", nodes: abc, meta: abc, conv: "a1",
			health: Healthy, survives: "only some nodes, or zone b or c, but not zone a", says: "set cluster.replicas to 3"},
		{name: "no zones", nodes: "x1 x2 x3", meta: "x1 x2 x3", conv: "x1 x2 x3", health: Healthy, survives: "any 1 node", says: "set --zone on each node"},
		{name: "one node has no zone", nodes: "a1 b1 x1", meta: "a1 b1 x1", conv: "a1 b1 x1",
			health: Healthy, survives: "any 1 node, or any one zone (a, b)", says: "set --zone on x1"},
		{name: "single node", nodes: "x1", meta: "x1", conv: "x1", health: Healthy, survives: "no node"},
		{name: "a node is down", nodes: abc, meta: abc, conv: abc, down: "c1", health: Degraded, survives: "no node; no zone"},
		{name: "no leader", nodes: abc, meta: abc, conv: abc, down: "a1", health: Down},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := c.report(t)
			said := strings.Join(append(r.Reasons, r.Hints...), "\n")
			if r.Health != c.health || !strings.Contains(said, c.says) || c.says == "" && strings.Contains(said, "zone") {
				t.Errorf("the cluster is %s, want %s with %q:\n%s", r.Health, c.health, c.says, said)
			}
			if (r.Survives == nil) != (c.survives == "") || r.Survives != nil && fmt.Sprint(r.Survives) != "survives the loss of: "+c.survives {
				t.Errorf("%v; want %q", r.Survives, c.survives)
			}
		})
	}
}
