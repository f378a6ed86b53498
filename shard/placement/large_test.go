package placement

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
)

func TestClusterDoublesAndLosesZone(t *testing.T) {
	t.Parallel()
	doubleAndLoseZone(t, 128, 64)
}

func TestLargestClusterDoublesAndLosesZone(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	doubleAndLoseZone(t, shard.NodesMax, shard.GroupsMax)
}

// doubleAndLoseZone grows a cluster in three zones to the given size. Each phase has a budget of map changes: a replica move takes
// two, a slot move three, and the start of a new Raft group one.
func doubleAndLoseZone(t *testing.T, nodes, groups int) {
	t.Helper()
	const metaMoves = 20
	c := newCluster(t, groups/2)
	c.grow(nodes / 2)
	c.converge("first placement", 3*groups+metaMoves)
	c.checkPlacement()

	c.grow(nodes)
	c.addGroups(groups / 2)
	c.converge("doubling", 5*groups+metaMoves)
	c.checkPlacement()
	if counts := c.current.SlotCounts()[1:]; slices.Min(counts) != shard.Slots/groups {
		t.Errorf("the groups have %d to %d slots", slices.Min(counts), slices.Max(counts))
	}
	c.measureChanges()

	setZone := func(up bool, downFor time.Duration) {
		for _, n := range c.m.Nodes {
			if n.Zone == zoneName(0) {
				c.up[n.ID], c.down[n.ID] = up, downFor
			}
		}
	}
	setZone(false, time.Minute)
	c.converge("zone down for a minute", 0)
	setZone(false, time.Hour)
	c.converge("zone replaced", 2*groups+metaMoves)
	for g, conf := range c.conf {
		if len(conf.Voters) < 3 || slices.ContainsFunc(conf.Voters, func(id shard.NodeID) bool { return !c.up[id] }) {
			t.Fatalf("group %d has the voters %v after the loss of a zone", g, conf.Voters)
		}
	}
	setZone(true, 0)
	c.converge("zone back", 3*groups+metaMoves)
	c.checkPlacement()
}

// cluster is a [sim] whose map comes from the state machine of the meta group, and reaches a front-end as deltas.
type cluster struct {
	*sim
	meta    fsmtest.Log
	current *shard.Map
	front   *frontend
}

func zoneName(i int) string { return "eu-central-1" + string(rune('a'+i%3)) }

func largeNode(i int) shard.Node {
	host := fmt.Sprintf("10.%d.%d.%d", i%3, i/250, i%250)
	return shard.Node{ID: shard.NodeID(fmt.Sprintf("chatnode-%04d", i)), Client: host + ":7000", Peer: host + ":7001", Zone: zoneName(i), Level: 6}
}

func newCluster(t *testing.T, groups int) *cluster {
	t.Helper()
	c := &cluster{sim: newSim(t, 1, 0), meta: fsmtest.Log{Machine: fsm.New(0, meta.New()), Store: fsmtest.NewStore()}}
	c.conf, c.log, c.front = nil, nil, newFrontend(t, c.sim)
	c.meta.Must(t, 0, meta.Bootstrap{Cluster: "c", Groups: uint32(groups), Token: meta.HashToken("token"), Founder: largeNode(0), Large: true})
	c.up[largeNode(0).ID] = true
	c.publish()
	return c
}

// publish reads the map, starts its new Raft groups and sends it to the front-end. It returns the bytes that were sent.
func (c *cluster) publish() int {
	m, _, err := meta.Read(c.meta.Store)
	if err != nil {
		c.t.Fatal(err)
	}
	c.current, c.m = m, *m
	c.m.Groups = slices.Clone(m.Groups) // the sim changes them
	for _, g := range m.Groups[len(c.conf):] {
		applied := map[shard.NodeID]uint64{}
		for _, id := range g.Replicas {
			applied[id] = 1000
		}
		c.conf, c.log = append(c.conf, GroupView{Level: 1, Commit: 1000, Voters: g.Replicas}), append(c.log, applied)
	}
	return c.front.fetch(m)
}

func (c *cluster) grow(nodes int) {
	for i := len(c.m.Nodes); i < nodes; i++ {
		c.meta.Must(c.t, 0, meta.JoinNode{Token: meta.HashToken("token"), Node: largeNode(i)})
		c.up[largeNode(i).ID] = true
	}
	c.publish()
}

func (c *cluster) addGroups(count int) {
	all, err := Founders(c.viewOf(c.current), c.rules, count)
	if err != nil {
		c.t.Fatal(err)
	}
	for batch := range slices.Chunk(all, meta.AddGroupsMax) {
		cmd := meta.AddGroups{First: shard.GroupID(len(c.m.Groups))}
		for _, founders := range batch {
			cmd.Groups = append(cmd.Groups, meta.NewGroup{Founders: founders})
		}
		c.meta.Must(c.t, 0, cmd)
		c.publish()
	}
}

// converge runs rounds until nothing is left to do, and then routes requests to every group.
func (c *cluster) converge(phase string, changesMax int) {
	c.t.Helper()
	epoch, rounds, fetches, sent := c.m.Epoch, 0, 0, 0
	for calm := 0; calm < 8; calm++ {
		c.settle()
		if c.act(c.viewOf(c.current)) {
			rounds, calm = rounds+1, 0
		}
		if rounds > 100+2*len(c.conf) {
			c.t.Fatalf("%s: not finished after %d rounds", phase, rounds)
		}
		if bytes := c.publish(); bytes > 0 {
			fetches, sent = fetches+1, sent+bytes
		}
	}
	changes := int(c.m.Epoch - epoch)
	c.t.Logf("%s: %d nodes, %d groups, %d rounds, %d map changes, %d fetches of %d bytes on average",
		phase, len(c.m.Nodes), len(c.conf)-1, rounds, changes, fetches, sent/max(fetches, 1))
	if changes > changesMax {
		c.t.Errorf("%s: %d map changes, want at most %d", phase, changes, changesMax)
	}
	c.front.checkRoutes()
}

// act does what [Loop.Round] and the slot movers do, and reports whether there was any work.
func (c *cluster) act(v *View) bool {
	for _, mv := range v.Map.Moves {
		if mv.State == shard.MoveCopying {
			c.meta.Must(c.t, 0, meta.SwitchMove{ID: mv.ID})
		} else {
			c.meta.Must(c.t, 0, meta.EndMove{ID: mv.ID})
		}
	}
	if v.Map.Balance.Wanted {
		plan := PlanSlots(v, c.rules, Weigh(v), true)
		if plan.Done {
			c.meta.Must(c.t, 0, meta.SteerBalance{Action: meta.FinishBalance, Epoch: v.Map.Epoch})
		}
		for _, move := range plan.Begin {
			c.meta.Must(c.t, 0, move)
		}
	}
	steps := Plan(v, c.rules)
	if len(steps) == 0 {
		if st, ok := Spread(v, c.rules); ok {
			steps = []Step{st}
		}
	}
	for _, st := range steps {
		c.do(st)
		if st.Kind == Assign {
			c.meta.Must(c.t, 0, meta.SetReplicas{Group: st.Group, Epoch: st.Epoch, Replicas: st.Replicas})
		}
	}
	return len(steps) > 0 || v.Map.Balance.Wanted
}

// checkPlacement requires one voter of every group in each zone, and an even load within each zone.
func (c *cluster) checkPlacement() {
	c.t.Helper()
	z, load := zonesOf(c.current), map[shard.NodeID]int{}
	for g, conf := range c.conf {
		replicas := c.m.Groups[g].Replicas
		if z.dominant(conf.Voters) != "" || len(conf.Voters) != len(replicas) || g > 0 && len(replicas) != 3 {
			c.t.Fatalf("group %d has the replicas %v and the voters %v", g, replicas, conf.Voters)
		}
		for _, id := range replicas {
			load[id] += btoi(g > 0)
		}
	}
	byZone := map[string][]int{}
	for id, zone := range z {
		byZone[zone] = append(byZone[zone], load[id])
	}
	for zone, loads := range byZone {
		if slices.Max(loads)-slices.Min(loads) > 1 {
			c.t.Errorf("the nodes of %s hold %d to %d replicas", zone, slices.Min(loads), slices.Max(loads))
		}
	}
}

// measureChanges logs what a process sends and receives to learn of a single change.
func (c *cluster) measureChanges() {
	var sent []int
	for g := 1; g < len(c.m.Groups); g += 16 {
		row := c.m.Groups[g]
		c.meta.Must(c.t, 0, meta.SetReplicas{Group: row.ID, Epoch: row.Epoch, Replicas: append(slices.Clone(row.Replicas[1:]), row.Replicas[0])})
		sent = append(sent, c.publish())
	}
	slices.Sort(sent)
	size := len(c.current.Append(nil))
	c.t.Logf("the map has %d bytes; one change of replicas sends %d (median) to %d bytes, of which %d are the signature",
		size, sent[len(sent)/2], slices.Max(sent), len(c.front.chunks.Signature()))
	if sent[len(sent)/2] > 5<<10 {
		c.t.Error("one change sends more than 5 KiB")
	}
}
