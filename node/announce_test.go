package node

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

// TestAddressOfAMember: a node that joins may have it when the member is gone, as in
// a container that got the address of a dead one, and not while the member answers.
func TestAddressOfAMember(t *testing.T) {
	require.Long(t)
	t.Parallel()
	first := valid(t)
	first.Cluster.Groups, first.Cluster.Replicas = 1, 1
	n1 := startsReady(t, first, Options{Bootstrap: true})
	how := Options{JoinPeers: []string{n1.Addresses().Peer}}
	joins := func(id string, change func(*Config)) (*Node, error) {
		c := first
		c.NodeID, c.DataDir, c.Cluster.JoinToken = id, filepath.Join(t.TempDir(), id), n1.JoinToken()
		change(&c)
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		return New(ctx, c, how, slog.New(slog.DiscardHandler))
	}
	taken := freeAddress(t)
	n2, err := joins("n2", func(c *Config) { c.Listen.Peer = taken })
	if err != nil {
		t.Fatal(err)
	}
	if n, err := joins("n3", func(c *Config) { c.Advertise.Peer = taken }); chat.CodeOf(err) != chat.Conflict {
		t.Errorf("with the address of a member that answers: %v, want conflict", err)
		if err == nil {
			_ = n.Stop(t.Context())
		}
	}
	if err := n2.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	n3, err := joins("n3", func(c *Config) { c.Listen.Peer = taken })
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n3.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	m := n3.router.Map()
	if at2, at3 := m.Peer("n2"), m.Peer("n3"); at3 != taken || at2 != "n2.invalid:1" {
		t.Errorf("the map has n2 at %s and n3 at %s, want n3 at %s", at2, at3, taken)
	}
	if n := (shard.Node{ID: "n2", Client: "h:1", Peer: "n2.invalid:1", State: shard.Active}); n.Check() != nil {
		t.Error("no map may have the address of a node that has none")
	}
}

// A node must not mistake one of its own ports for a paused process at its previous peer address.
func TestPreviousPeerPortHasAnotherUse(t *testing.T) {
	require.Long(t)
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	a, b, d := freeAddress(t), freeAddress(t), freeAddress(t)
	for _, c.Listen = range []Listen{{Peer: a, Client: b, Debug: d}, {Peer: b, Client: a, Debug: d}, {Peer: d, Client: a, Debug: b}} {
		n := start(t, c)
		wait.True(t, "the placement map has the new address", func() bool { return n.agent.Map().Peer(n.self) == c.Listen.Peer })
		if err := n.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}
