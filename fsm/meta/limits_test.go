package meta_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// TestLargestCluster reaches the limits on nodes and slot moves with the longest names, and requires that the map still fits into a message.
func TestLargestCluster(t *testing.T) {
	node := func(i int) shard.Node {
		name := func(bytes int) string { return fmt.Sprintf("%0*d", bytes, i) }
		return shard.Node{
			ID: shard.NodeID(name(shard.NodeIDBytesMax)), Client: name(shard.AddrBytesMax), Peer: name(shard.AddrBytesMax), Zone: name(shard.ZoneBytesMax), Level: 6,
		}
	}
	log, token := fsmtest.Log{Machine: fsm.New(0, meta.New()), Store: fsmtest.NewStore()}, meta.HashToken("secret")
	log.Must(t, 0, meta.Bootstrap{Cluster: "c1", Groups: shard.GroupsMax, Token: token, Founder: node(0)})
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
	log.Must(t, 0, fsm.RaiseLevel{To: fsm.Level6})
	fill(shard.NodesMax, "at most 512 nodes")

	for g := range shard.GroupID(shard.GroupsMax + 1) {
		c := meta.SetReplicas{Group: g, Epoch: 1}
		for i := range shard.ReplicasMax {
			c.Replicas = append(c.Replicas, node(int(g)+i).ID)
		}
		log.Must(t, 0, c)
	}
	for g := shard.GroupID(1); g < shard.GroupsMax; g += 2 {
		log.Must(t, 0, meta.BeginMove{From: g, To: g + 1, Slots: shard.SlotSetOf(shard.Slot(g-1) * (shard.Slots / shard.GroupsMax))})
	}
	m, _, err := meta.Read(log.Store)
	if err != nil {
		t.Fatal(err)
	}
	encoded := m.Append(nil)
	if size := len(encoded) * 4 / 3; size > shard.EncodedBytesMax { // control calls send it as base64
		t.Errorf("the map takes %d bytes", size)
	}
	if m, err = shard.Decode(encoded); err != nil {
		t.Fatal(err)
	}
	if len(m.Nodes) != shard.NodesMax || len(m.Moves) != shard.GroupsMax/2 {
		t.Errorf("the map has %d nodes and %d moves", len(m.Nodes), len(m.Moves))
	}
}
