package membership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// places is a network in which the test says who listens where.
type places struct {
	mu    sync.Mutex // guards the rest
	at    map[string]peer.Met
	asked map[string]int
	more  func(addr string) peer.Met // who listens elsewhere
}

func (p *places) meet(_ context.Context, addr string, _ uint64) (peer.Met, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.asked[addr]++
	if met, ok := p.at[addr]; ok {
		return met, nil
	}
	if p.more != nil {
		return p.more(addr), nil
	}
	return peer.Met{}, errors.New("connection refused")
}

// member is node n as its directory knows it, reached at addr.
func member(id shard.NodeID, addr string) shard.Node {
	return shard.Node{ID: id, Client: "client-" + addr, Peer: addr, State: shard.Active, Incarnation: [16]byte{id[1]}}
}

func saying(self shard.Node, others ...shard.Node) peer.Met {
	return peer.Met{ID: self.ID, Nodes: append([]shard.Node{self}, others...)}
}

// finderOf makes the finder of n1, which is at "new1", in a cluster whose map has the
// nodes at "old1" to "old3". present is what it gives to those who dial.
func finderOf(t *testing.T, p *places, up map[shard.NodeID]bool, named ...string) (f *peerResolver, present func() map[shard.NodeID]string) {
	t.Helper()
	var latest *shard.Map
	p.asked = make(map[string]int)
	f = &peerResolver{
		own: member("n1", "new1"), named: named,
		reach: func(id shard.NodeID) peer.Reach {
			if up[id] {
				return peer.Reached
			}
			return peer.Down
		},
		meet: p.meet, log: slog.New(slog.DiscardHandler),
		wake: wake.New(), secret: func() string { return "" },
		apply: func(m *shard.Map) { latest = m },
		found: make(map[shard.NodeID]finding), told: make(map[shard.NodeID]string), others: make(map[shard.NodeID]string),
	}
	f.newer = f.follow
	f.follow(mapAt(t, 5, "old1", "old2", "old3"))
	return f, func() map[shard.NodeID]string {
		f.mu.Lock()
		defer f.mu.Unlock()
		at := make(map[shard.NodeID]string)
		for _, n := range latest.Nodes {
			at[n.ID] = n.Peer
		}
		return at
	}
}

func mapAt(t *testing.T, epoch uint64, addrs ...string) *shard.Map {
	t.Helper()
	m := shard.Map{Cluster: "c", Epoch: epoch}
	for i, addr := range addrs {
		m.Nodes = append(m.Nodes, member(shard.NodeID(fmt.Sprint("n", i+1)), addr))
	}
	for g := range shard.GroupID(2) {
		m.Groups = append(m.Groups, shard.Group{ID: g, Epoch: 1, Replicas: []shard.NodeID{"n1"}})
	}
	out, err := shard.New(m, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestMembersAreFound: by whoever knows them, and only where they themselves answer.
func TestMembersAreFound(t *testing.T) {
	t.Parallel()
	n2, n3 := member("n2", "new2"), member("n3", "new3")
	impostor := member("n2", "new2")
	impostor.Incarnation = [16]byte{'x'}
	swapped := member("n2", "old1")
	tests := []struct {
		name   string
		named  []string
		at     map[string]peer.Met
		n2, n3 string // where they are looked for in the end
	}{
		{"nobody answers", []string{"new2"}, nil, "old2", "old3"},
		{"both are named", []string{"new2", "new3"}, map[string]peer.Met{"new2": saying(n2), "new3": saying(n3)}, "new2", "new3"},
		{"one is named and knows the other", []string{"new2"}, map[string]peer.Met{"new2": saying(n2, n3), "new3": saying(n3)}, "new2", "new3"},
		{"what one says of another is not believed", []string{"new2"}, map[string]peer.Met{"new2": saying(n2, n3)}, "new2", "old3"},
		{"one that stayed knows the other", nil, map[string]peer.Met{"old3": saying(member("n3", "old3"), n2), "new2": saying(n2)}, "new2", "old3"},
		{"a name that leads to one of them", []string{"any"}, map[string]peer.Met{"any": saying(n3), "new3": saying(n3)}, "old2", "new3"},
		{"another directory under the same id", []string{"new2"}, map[string]peer.Met{"new2": saying(impostor)}, "old2", "old3"},
		{"a node that is no member", []string{"new2"}, map[string]peer.Met{"new2": saying(member("n9", "new2"))}, "old2", "old3"},
		{"itself under another name", []string{"alias"}, map[string]peer.Met{"alias": saying(member("n1", "new1"))}, "old2", "old3"},
		{"where this node was", nil, map[string]peer.Met{"old1": saying(swapped)}, "old1", "old3"},
		{"an earlier version", []string{"new2"}, map[string]peer.Met{"new2": {ID: "n2"}}, "new2", "old3"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := &places{at: tt.at}
			f, present := finderOf(t, p, nil, tt.named...)
			if f.look(t.Context()) {
				t.Error("it is done, with nobody connected")
			}
			if diff := cmp.Diff(map[shard.NodeID]string{"n1": "old1", "n2": tt.n2, "n3": tt.n3}, present()); diff != "" {
				t.Errorf("where members are looked for (-want +got):\n%s", diff)
			}
		})
	}
}

// TestFindingsEnd when the map has something newer, or the member is back.
func TestFindingsEnd(t *testing.T) {
	t.Parallel()
	p := &places{at: map[string]peer.Met{"new2": saying(member("n2", "new2"))}}
	f, present := finderOf(t, p, nil, "new2")
	want := func(when, addr string) {
		t.Helper()
		if at := present()["n2"]; at != addr {
			t.Errorf("%s: n2 is looked for at %s, want %s", when, at, addr)
		}
	}
	f.look(t.Context())
	want("found", "new2")
	f.follow(mapAt(t, 6, "new1", "old2", "old3"))
	want("a map that has nothing new of it", "new2")
	p.at = map[string]peer.Met{"old2": saying(member("n2", "old2"))}
	f.look(t.Context())
	want("back at its address", "old2")
	p.at = map[string]peer.Met{"new2": saying(member("n2", "new2"))}
	f.look(t.Context())
	want("away again", "new2")
	f.follow(mapAt(t, 7, "new1", "later2", "old3"))
	want("a map that has a newer address", "later2")
}

// TestWhoCallsIsLookedFor: a node that nobody has named tells where it is.
func TestWhoCallsIsLookedFor(t *testing.T) {
	t.Parallel()
	p := &places{at: map[string]peer.Met{"new2": saying(member("n2", "new2")), "new4": {ID: "n4", Map: mapAt(t, 9, "old1", "old2", "old3", "new4")}}}
	f, present := finderOf(t, p, nil)
	nodes := f.heard(member("n2", "new2"))
	if len(nodes) != 3 || nodes[0].Peer != "new1" {
		t.Errorf("the caller was told %+v, want all members and where this node is", nodes)
	}
	if at := present()["n2"]; at != "old2" {
		t.Errorf("n2 is looked for at %s before it was met there", at)
	}
	f.look(t.Context())
	if at := present()["n2"]; at != "new2" {
		t.Errorf("n2 is looked for at %s, want new2", at)
	}
	f.heard(member("n4", "new4")) // joined while this node was down
	f.look(t.Context())
	if at := present()["n4"]; at != "new4" {
		t.Errorf("the newer map was not taken: n4 is at %q", at)
	}
}

// TestFinderIsBounded: it asks nobody a second time when all is well, and not without end when
// somebody always names another address.
func TestFinderIsBounded(t *testing.T) {
	t.Parallel()
	p := &places{}
	f, _ := finderOf(t, p, map[shard.NodeID]bool{"n2": true, "n3": true}, "named")
	f.follow(mapAt(t, 6, "new1", "old2", "old3"))
	f.look(t.Context())
	if done := f.look(t.Context()); !done || p.asked["old2"] != 1 {
		t.Errorf("it asked %v when all is well", p.asked)
	}
	f, _ = finderOf(t, p, nil, "named")
	p.more = func(addr string) peer.Met { return saying(member("n2", addr+"a"), member("n3", addr+"b")) }
	f.look(t.Context())
	if len(p.asked) != findAsksMax {
		t.Errorf("it asked at %d addresses, want %d", len(p.asked), findAsksMax)
	}
	for addr, n := range p.asked {
		if n != 1 {
			t.Errorf("%s was asked %d times in one look", addr, n)
		}
	}
}
