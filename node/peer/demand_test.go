package peer

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

// onDemand returns a pool that has no permanent link to the node "s". Links become idle only when the test calls sweep.
func onDemand(t *testing.T, addr string, openWait time.Duration) *Pool {
	t.Helper()
	cfg := calm()
	cfg.MeshMax, cfg.OpenWait, cfg.IdleAfter = 1, openWait, time.Hour
	id := identity("c", "test")
	p := NewPool(cfg, PoolDeps{Identity: id})
	t.Cleanup(p.Close)
	m := *testMap("s", addr)
	m.Nodes = append(m.Nodes, shard.Node{ID: "z", Peer: listenOnly(t)})
	m.Groups[shard.Meta].Replicas = []shard.NodeID{"z"}
	p.SetMap(&m)
	return p
}

// listenOnly returns an address at which nothing is ever answered.
func listenOnly(t *testing.T) string {
	t.Helper()
	l := listen(t)
	t.Cleanup(func() { l.Close() })
	return l.Addr().String()
}

func sweep(p *Pool) {
	for range idleSweeps + 2 {
		p.closeIdle()
	}
}

func wantReach(t *testing.T, p *Pool, when string, want Reach) {
	t.Helper()
	if got := p.Reach("s"); got != want {
		t.Fatalf("%s, the reach is %d, want %d", when, got, want)
	}
}

func TestLinkClosesOnlyWhenIdle(t *testing.T) {
	b := &backend{held: make(chan func(fsm.Result, error), 1)}
	id := identity("s", "test")
	addr, _ := serveAs(t, ServerDeps{Identity: id, Backend: b, Control: b}, nil)
	p := onDemand(t, addr, time.Hour)
	if !p.Up("s") || p.link("s") != nil {
		t.Fatal("a member must count as up, and asking must not open a link")
	}
	for range 2 {
		if _, err := p.Read(t.Context(), "s", 1, []byte("x")); err != nil {
			t.Fatalf("the first read must wait for the link: %v", err)
		}
		p.Greet(t.Context(), []shard.NodeID{"s"})
		b.hold.Store(true)
		c := &caller{ch: make(chan outcome, 1)}
		if err := p.Propose("s", 1, []byte("x"), c, 1); err != nil {
			t.Fatal(err)
		}
		done := <-b.held
		sweep(p)
		wantReach(t, p, "during a call", Reached)
		done(fsm.Result{}, nil)
		if o := <-c.ch; o.err != nil {
			t.Fatal(o.err)
		}
		sweep(p)
		wantReach(t, p, "after the call", Untried)
	}
}

func TestProposalWaitsForALinkThatIsOpening(t *testing.T) {
	p := onDemand(t, listenOnly(t), time.Hour)
	if err := p.Propose("s", 1, []byte("x"), &caller{}, 1); chat.CodeOf(err) != chat.Busy {
		t.Errorf("got %v, want busy, which the router retries at the same node", err)
	}
}

func TestUnreachableNodeStaysDown(t *testing.T) {
	silent := onDemand(t, listenOnly(t), time.Millisecond)
	refusing := onDemand(t, listenOnly(t), time.Hour)
	refusing.mu.Lock()
	refusing.deps.Dial = func(context.Context, string) (net.Conn, error) { return nil, errors.New("refused") }
	refusing.mu.Unlock()
	for _, p := range []*Pool{silent, refusing} {
		if _, err := p.Read(t.Context(), "s", 1, []byte("x")); chat.CodeOf(err) != chat.NotLeader {
			t.Errorf("got %v, want not_leader", err)
		}
		wait.True(t, "the node is down", func() bool { return !p.Up("s") })
		sweep(p)
		wantReach(t, p, "long after the failure", Down)
	}
}
