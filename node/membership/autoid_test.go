package membership

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestAutoIDOfALongHostIsValid(t *testing.T) {
	id := autoID(shard.NodeID(strings.Repeat("h", shard.NodeIDBytesMax)), [16]byte{1, 2, 3})
	if !shard.ValidNodeID(id) || !strings.HasSuffix(string(id), "-010203") {
		t.Errorf("autoID = %q", id)
	}
}

// TestOnlyThePredecessorIsRemoved: removal is for good, so every sign must agree.
func TestOnlyThePredecessorIsRemoved(t *testing.T) {
	own := shard.Node{ID: "chat-1-0a0000", Incarnation: [16]byte{10}, Client: "chat-1:7400", Peer: "chat-1:7401", State: shard.Active}
	for name, tt := range map[string]struct {
		change func(*shard.Node)
		want   bool
	}{
		"it had both addresses": {func(*shard.Node) {}, true},
		"it is reached":         {func(n *shard.Node) { n.Peer = "elsewhere:7401" }, false},
		"another client port":   {func(n *shard.Node) { n.Client = "chat-1:7402" }, false},
		"another host":          {func(n *shard.Node) { n.ID, n.Peer = "chat-2-0b0000", nowhere("chat-2-0b0000") }, false},
		"a chosen id":           {func(n *shard.Node) { n.ID, n.Peer = "chat-1-backup", nowhere("chat-1-backup") }, false},
	} {
		old := shard.Node{ID: "chat-1-0b0000", Incarnation: [16]byte{11}, Client: own.Client, Peer: nowhere("chat-1-0b0000"), State: shard.Active}
		tt.change(&old)
		if id, ok := predecessor(&shard.Map{Nodes: []shard.Node{own, old}}, own); ok != tt.want || ok && id != old.ID {
			t.Errorf("%s: predecessor = %q, %v", name, id, ok)
		}
	}
}
