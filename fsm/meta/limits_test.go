package meta_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
)

// TestLargestCluster reaches the limits on nodes and Raft groups with the longest names, and requires that the map can still be decoded.
func TestLargestCluster(t *testing.T) {
	require.Long(t)
	node := func(i int) shard.Node {
		name := func(bytes int) string { return fmt.Sprintf("%0*d", bytes, i) }
		return shard.Node{
			ID: shard.NodeID(name(shard.NodeIDBytesMax)), Client: name(shard.AddrBytesMax), Peer: name(shard.AddrBytesMax), Zone: name(shard.ZoneBytesMax), Level: 6,
		}
	}
	log, token := fsmtest.Log{Machine: fsm.New(0, meta.New()), Store: fsmtest.NewStore()}, meta.HashToken("secret")
	log.Must(t, 0, meta.Bootstrap{Cluster: "c1", Groups: shard.GroupsBeforeLevel6, Token: token, Founder: node(0)})
	nodes := 1
	fill := func(limit int, want string) {
		t.Helper()
		for ; nodes < limit; nodes++ {
			log.Must(t, 0, meta.JoinNode{Token: token, Node: node(nodes)})
		}
		res, err := log.Apply(0, meta.JoinNode{Token: token, Node: node(nodes)})
		if err != nil || res[0].Code != chat.MemberLimit || !strings.Contains(res[0].Err("join").Error(), want) {
			t.Fatalf("joining a cluster of %d nodes: %+v, %v, want %q", nodes, res, err, want)
		}
	}
	log.Must(t, 0, fsm.RaiseLevel{To: fsm.Level5})
	fill(128, "a cluster can have at most 128 nodes")
	one := []shard.NodeID{node(0).ID}
	full := func(groups shard.GroupID, want string) {
		t.Helper()
		for _, c := range []fsm.Command{
			meta.AddGroups{First: groups + 1, Groups: []meta.NewGroup{{Founders: one}}}, meta.Reserve{Group: groups + 1, Founders: one},
		} {
			if res, err := log.Apply(0, c); err != nil || res[0].Code != chat.MemberLimit || !strings.Contains(res[0].Err("add").Error(), want) {
				t.Fatalf("%T with %d groups: %+v, %v, want %q", c, groups, res, err, want)
			}
		}
	}
	full(shard.GroupsBeforeLevel6, "a cluster can have at most 256 Raft groups")
	log.Must(t, 0, fsm.RaiseLevel{To: fsm.Level6})
	fill(shard.NodesMax, "at most 2048 nodes")
	for first := shard.GroupID(shard.GroupsBeforeLevel6 + 1); first < shard.GroupsMax; first += meta.AddGroupsMax {
		log.Must(t, 0, meta.AddGroups{First: first, Groups: slices.Repeat([]meta.NewGroup{{Founders: one}}, meta.AddGroupsMax)})
	}
	full(shard.GroupsMax, "at most 1024 Raft groups")

	for g := range shard.GroupID(shard.GroupsMax + 1) {
		c := meta.SetReplicas{Group: g, Epoch: 1}
		for i := range shard.ReplicasMax {
			c.Replicas = append(c.Replicas, node(int(g)+i).ID)
		}
		log.Must(t, 0, c)
	}
	for i := range shard.GroupID(shard.GroupsBeforeLevel6) { // from every group that has slots
		slots := shard.SlotSetOf(shard.Slot(i) * (shard.Slots / shard.GroupsBeforeLevel6))
		log.Must(t, 0, meta.BeginMove{From: 1 + i, To: shard.GroupsMax - i, Slots: slots})
	}
	m, _, err := meta.Read(log.Store)
	if err != nil {
		t.Fatal(err)
	}
	encoded := m.Append(nil)
	t.Logf("the map takes %d bytes", len(encoded))
	if m, err = shard.Decode(encoded); err != nil {
		t.Fatal(err)
	}
	if len(m.Nodes) != shard.NodesMax || len(m.Moves) != shard.GroupsBeforeLevel6 {
		t.Errorf("the map has %d nodes and %d moves", len(m.Nodes), len(m.Moves))
	}
}

func TestLargeBootstrapStartsAtLevel6(t *testing.T) {
	log := fsmtest.Log{Machine: fsm.New(0, meta.New()), Store: fsmtest.NewStore()}
	boot := meta.Bootstrap{Cluster: "c1", Groups: shard.GroupsBeforeLevel6 + 1, Founder: shard.Node{ID: "a", Client: "a:1", Peer: "a:2", Level: 6}}
	tooMany := boot
	tooMany.Groups, tooMany.Large = shard.GroupsMax+1, true
	for _, c := range []meta.Bootstrap{boot, tooMany} {
		if res, err := log.Apply(0, c); err != nil || res[0].Code != chat.Invalid {
			t.Fatalf("%+v: %+v, %v", c, res, err)
		}
	}
	boot.Groups, boot.Large = shard.GroupsMax, true
	log.Must(t, 0, boot)
	m, _, err := meta.Read(log.Store)
	if err != nil {
		t.Fatal(err)
	}
	if level, err := log.Machine.Level(log.Store); err != nil || level != fsm.Level6 || m.Level != 6 || len(m.Groups) != shard.GroupsMax+1 {
		t.Errorf("the state machine has level %d, and the map level %d and %d groups: %v", level, m.Level, len(m.Groups), err)
	}
}
