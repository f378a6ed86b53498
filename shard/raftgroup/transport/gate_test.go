package transport

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

func TestLineage(t *testing.T) {
	t.Parallel()
	l := Lineage{{Number: 4, Boot: 40, Steps: 7}, {Number: 5, Boot: 50, Steps: 2}}.with(60)
	for _, tt := range []struct {
		name string
		seen Start
		want bool
	}{
		{"never seen", Start{}, true},
		{"the previous start", Start{Number: 5, Boot: 50, Steps: 2}, true},
		{"an earlier step of an earlier start", Start{Number: 4, Boot: 40, Steps: 3}, true},
		{"a later step of this process", Start{Number: 6, Boot: 60, Steps: 9}, true},
		{"a start that is no longer listed", Start{Number: 3, Boot: 30, Steps: 1}, true},
		{"a later step of the previous start", Start{Number: 5, Boot: 50, Steps: 3}, false},
		{"a sibling's start", Start{Number: 6, Boot: 62, Steps: 1}, false},
		{"a sibling's earlier start", Start{Number: 5, Boot: 52, Steps: 1}, false},
		{"a later start", Start{Number: 7, Boot: 70, Steps: 1}, false},
	} {
		if got := l.continues(tt.seen); got != tt.want {
			t.Errorf("%s: continues = %v, want %v", tt.name, got, tt.want)
		}
	}
	for i := range uint64(2 * lineageMax) {
		l = l.with(100 + 2*i)
	}
	if len(l) != lineageMax || l.last().Number != 6+2*lineageMax {
		t.Errorf("%d starts are listed, and the last has the number %d", len(l), l.last().Number)
	}
}

// gatedNode is a hub with an open gate.
type gatedNode struct {
	*Hub
	addr   string
	ledger atomic.Pointer[Ledger] // as saved
	fatal  atomic.Pointer[Rejected]
	paused atomic.Bool // accepts connections and ignores them
	book   sync.Map    // peer addresses by node ID
}

type pausable struct {
	net.Listener
	paused *atomic.Bool
}

// Accept implements [net.Listener].
func (l pausable) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil || !l.paused.Load() {
			return c, err
		}
		defer c.Close()
	}
}

// startGated starts a node on the ledger.
func startGated(t *testing.T, id shard.NodeID, ledger *Ledger) *gatedNode {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := &gatedNode{addr: l.Addr().String()}
	cfg := Config{
		Cluster: "c", NodeID: id, Listener: pausable{l, &n.paused},
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", addr)
		},
		Address: func(id shard.NodeID) string {
			v, _ := n.book.Load(id)
			addr, _ := v.(string)
			return addr
		},
	}
	cfg.Gate = NewGate(GateConfig{
		Cluster: "c", NodeID: id, Peer: n.addr, Dial: cfg.Dial, Address: cfg.Address, Ledger: *ledger,
		Save: func(l Ledger) error { n.ledger.Store(&l); return nil }, Fatal: n.fatal.Store,
	})
	if err := cfg.Gate.Begin(); err != nil {
		t.Fatal(err)
	}
	cfg.Gate.Open()
	if n.Hub, err = NewHub(cfg); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

func (n *gatedNode) dial(to *gatedNode) {
	n.book.Store(to.self, to.addr)
	n.Want(to.self)
}

func (n *gatedNode) connect(t *testing.T, to *gatedNode) {
	t.Helper()
	n.dial(to)
	wait.True(t, "a connection to "+string(to.self), func() bool { return n.Connected(to.self) })
}

func (n *gatedNode) wantRejected(t *testing.T, outdated bool, rival *gatedNode) {
	t.Helper()
	wait.True(t, "the rejection", func() bool { return n.fatal.Load() != nil })
	if got, want := *n.fatal.Load(), (Rejected{Node: n.self, By: "a", Rival: rival.addr, Outdated: outdated}); got != want || n.Connected("a") {
		t.Errorf("rejection = %+v, want %+v; connected = %v", got, want, n.Connected("a"))
	}
}

func TestCopyGetsNoConnection(t *testing.T) {
	t.Parallel()
	for _, dialed := range []bool{false, true} {
		a, b := startGated(t, "a", &Ledger{}), startGated(t, "b", &Ledger{})
		b.connect(t, a)
		copied := startGated(t, "b", b.ledger.Load())
		if dialed {
			a.dial(copied)
		} else {
			copied.dial(a)
		}
		copied.wantRejected(t, false, b)
		if !b.Connected("a") || a.Connected("b") || a.ledger.Load().Peers["b"].Boot != b.boot {
			t.Errorf("dialed=%v: the copy has displaced the original", dialed)
		}
		if got := a.cfg.Gate.Rejections(); len(got) != 1 || got[0] != (shard.Rejection{Node: "b", Peer: copied.addr}) {
			t.Errorf("dialed=%v: rejections = %+v", dialed, got)
		}
	}
}

func TestReplacedProcessIsCutOff(t *testing.T) {
	t.Parallel()
	a, b := startGated(t, "a", &Ledger{}), startGated(t, "b", &Ledger{})
	b.connect(t, a)
	b.paused.Store(true)
	moved := startGated(t, "b", b.ledger.Load())
	moved.connect(t, a)
	b.wantRejected(t, true, moved)
}

func TestImageOfARunningNodeIsOutdated(t *testing.T) {
	t.Parallel()
	a, b := startGated(t, "a", &Ledger{}), startGated(t, "b", &Ledger{})
	b.connect(t, a)
	image := b.ledger.Load()
	g, err := b.Group(1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	g.Durable()
	wait.True(t, "the peer saves the step", func() bool { return a.ledger.Load().Peers["b"].Steps > image.Own.last().Steps })
	_, _ = a.Close(), b.Close()

	a = startGated(t, "a", a.ledger.Load())
	old := startGated(t, "b", image)
	old.dial(a)
	old.wantRejected(t, true, b)
	wait.True(t, "the peer saves the rejection", func() bool { return a.ledger.Load().Peers["b"].OutdatedAt == old.addr })
	_ = a.Close()

	a = startGated(t, "a", a.ledger.Load())
	if got := a.cfg.Gate.OutdatedPeers(); len(got) != 1 || got[0].Node != "b" || old.ledger.Load().Outdated == nil {
		t.Errorf("the rejection was forgotten: the peer knows %+v, and the image %+v", got, old.ledger.Load())
	}
	startGated(t, "b", b.ledger.Load()).connect(t, a)
	if got := a.cfg.Gate.OutdatedPeers(); len(got) > 0 {
		t.Errorf("the original is running, but the outdated peers are %+v", got)
	}
}

func TestMalformedClaims(t *testing.T) {
	t.Parallel()
	a := startGated(t, "a", &Ledger{})
	for _, note := range []string{"\xff\xff", "\x00\x01{", "\x00\x02{}", "\x00\x18" + `{"lineage":[{"boot":4}]}`} {
		var verdict strings.Builder
		if _, err := a.cfg.Gate.hear(t.Context(), &verdict, strings.NewReader(note), "b", 2, true); !errors.Is(err, errFrame) || verdict.Len() > 0 {
			t.Errorf("%q: error %v and verdict %q", note, err, verdict.String())
		}
	}
}

// TestRestartsDoNotAdmitAnOutdatedImage restarts an image that learns of its rejection only after it has stored its start, as it does
// with distant peers.
func TestRestartsDoNotAdmitAnOutdatedImage(t *testing.T) {
	t.Parallel()
	a, b := startGated(t, "a", &Ledger{}), startGated(t, "b", &Ledger{})
	image := b.ledger.Load()
	_ = b.Close()
	b = startGated(t, "b", image)
	b.connect(t, a)
	_ = b.Close()
	for i := range 2 * lineageMax {
		old := startGated(t, "b", image)
		if _, rejected := errors.AsType[*Rejected](old.cfg.Gate.Introduce(t.Context(), "a", a.addr)); !rejected {
			t.Fatalf("the image was not rejected at its start number %d", i+1)
		}
		_ = old.Close()
		image = old.ledger.Load()
	}
}
