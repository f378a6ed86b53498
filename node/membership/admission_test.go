package membership

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// applicant is a process with a data directory and a Raft port, and without replicas.
type applicant struct {
	*Admission
	dir  string
	stop func()
}

// trio is the nodes n1, n2 and n3, which have all been admitted.
type trio struct {
	t     *testing.T
	m     *shard.Map
	nodes [3]*applicant
}

func newTrio(t *testing.T) *trio {
	t.Helper()
	ids := []shard.NodeID{"n1", "n2", "n3"}
	c := &trio{t: t, m: &shard.Map{Groups: []shard.Group{{Replicas: ids}}}}
	for i, id := range ids {
		c.nodes[i] = c.launch(id, t.TempDir())
		c.m.Nodes = append(c.m.Nodes, c.nodes[i].own)
	}
	for _, n := range c.nodes {
		c.must(n.Await(t.Context()))
	}
	for _, n := range c.nodes { // as their connections for Raft would, however slow the machine is
		for _, other := range c.m.Nodes {
			c.must(n.Gate.Introduce(t.Context(), other.ID, other.Peer))
		}
	}
	return c
}

func (c *trio) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// launch starts a process at a new address.
func (c *trio) launch(id shard.NodeID, path string) *applicant {
	c.t.Helper()
	dir, err := store.OpenDir(store.LocalDisk(), path)
	c.must(err)
	c.must(dir.Claim("c", id))
	port, err := net.Listen("tcp", "127.0.0.1:0")
	c.must(err)
	d := Deps{Dir: dir, Node: shard.Node{ID: id, Peer: port.Addr().String()}, Logger: slog.New(slog.DiscardHandler)}
	a, err := NewAdmission(d, peer.Guard{}, func() *shard.Map { return c.m }, func(error) {})
	c.must(err)
	hub, err := transport.NewHub(transport.Config{
		Cluster: "c", NodeID: id, Listener: port, Dial: peer.Guard{}.Dialer(""), Address: a.address, Gate: a.Gate,
	})
	c.must(err)
	stop := sync.OnceFunc(func() { c.must(errors.Join(hub.Close(), dir.Close())) })
	c.t.Cleanup(stop)
	return &applicant{a, path, stop}
}

func (c *trio) copyOf(n *applicant) *applicant {
	c.t.Helper()
	path := c.t.TempDir()
	c.must(os.CopyFS(path, os.DirFS(n.dir)))
	return c.launch(n.own.ID, path)
}

// occupy listens at the address of a stopped node, and hands each connection to serve.
func (c *trio) occupy(n *applicant, serve func(net.Conn)) {
	c.t.Helper()
	n.stop()
	port, err := net.Listen("tcp", n.own.Peer)
	c.must(err)
	var wg sync.WaitGroup
	wg.Go(func() {
		for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
			defer conn.Close()
			serve(conn)
		}
	})
	c.t.Cleanup(func() { _ = port.Close(); wg.Wait() })
}

func wantError(t *testing.T, err error, final bool, text string) {
	t.Helper()
	if err == nil || permanent.Marked(err) != final || !strings.Contains(err.Error(), text) {
		t.Fatalf("error = %v, want permanent=%v and %q", err, final, text)
	}
}

func TestRejectedCopyLeavesNoTrace(t *testing.T) {
	t.Parallel()
	c := newTrio(t)
	copied := c.copyOf(c.nodes[2])
	wantError(t, copied.Await(t.Context()), true, "node n3 is already running at "+c.nodes[2].own.Peer)
	if copied.holdsIdentity(t.Context(), c.m) {
		t.Error("the copy may act on the placement map")
	}
	c.nodes[2].stop()
	c.must(c.launch("n3", c.nodes[2].dir).Await(t.Context()))
	copied.stop()
	wantError(t, c.launch("n3", copied.dir).Await(t.Context()), true, "outdated copy")
}

func TestOneOfSeveralCopiesIsAdmitted(t *testing.T) {
	t.Parallel()
	c := newTrio(t)
	c.nodes[2].stop()
	results := make(chan error)
	for _, n := range []*applicant{c.copyOf(c.nodes[2]), c.copyOf(c.nodes[2]), c.copyOf(c.nodes[2])} {
		go func() { results <- n.Await(t.Context()) }()
	}
	admitted := 0
	for range 3 {
		if err := <-results; err == nil {
			admitted++
		} else if !permanent.Marked(err) {
			t.Errorf("a copy fails with %v", err)
		}
	}
	if admitted != 1 {
		t.Errorf("%d copies were admitted", admitted)
	}
	wantError(t, c.launch("n3", c.nodes[2].dir).Await(t.Context()), true, "outdated copy")
}

func TestMove(t *testing.T) {
	require.Long(t)
	t.Parallel()
	paused, cutOff := func(net.Conn) {}, func(c net.Conn) { _ = c.Close() }
	for _, tt := range []struct {
		name     string
		previous func(net.Conn) // what happens to a connection to the previous address; nil refuses it
		n2Down   bool
		waits    string
	}{
		{"the previous process has ended", nil, true, ""},
		{"it is paused", paused, false, "is starting or paused"},
		{"it is unreachable", cutOff, false, ""},
		{"it is unreachable together with another replica", cutOff, true, "nor the nodes [n2] can be reached"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := newTrio(t)
			moved := c.copyOf(c.nodes[2])
			c.nodes[2].stop()
			if tt.previous != nil {
				c.occupy(c.nodes[2], tt.previous)
			}
			if tt.n2Down {
				c.nodes[1].stop()
			}
			if tt.waits != "" {
				_, err := moved.check(t.Context())
				wantError(t, err, false, tt.waits)
				ended, cancel := context.WithCancel(t.Context())
				cancel()
				wantError(t, moved.Await(ended), false, "interrupted")
				moved.ruledOut = []string{c.nodes[2].own.Peer}
			}
			c.must(moved.Await(t.Context()))
			if !moved.holdsIdentity(t.Context(), c.m) {
				t.Error("the node may not announce its address")
			}
		})
	}
}

func TestCorruptLedgerDoesNotLockANodeOut(t *testing.T) {
	t.Parallel()
	c := newTrio(t)
	c.nodes[2].stop()
	c.must(os.WriteFile(filepath.Join(c.nodes[2].dir, "lineage"), []byte("garbage"), 0o600))
	c.must(c.launch("n3", c.nodes[2].dir).Await(t.Context()))
}

// TestCorruptLedgerWithAWrongClock replaces the file while the clock is decades ahead, and again while it is decades behind.
func TestCorruptLedgerWithAWrongClock(t *testing.T) {
	t.Parallel()
	c := newTrio(t)
	n, image := c.nodes[2], c.copyOf(c.nodes[2])
	for _, years := range []int{100, 0} { // after 2000
		n.stop()
		c.must(os.WriteFile(filepath.Join(n.dir, "lineage"), []byte("garbage"), 0o600))
		dir, err := store.OpenDir(store.LocalDisk(), n.dir)
		c.must(err)
		var ledger transport.Ledger
		synctest.Test(t, func(*testing.T) {
			time.Sleep(time.Duration(years) * 365 * 24 * time.Hour)
			ledger, err = datadir.ReadLedger(dir, n.log)
		})
		c.must(errors.Join(err, datadir.WriteLedger(dir, ledger), dir.Close()))
		n = c.launch("n3", n.dir)
		c.must(n.Await(t.Context()))
	}
	n.stop()
	wantError(t, image.Await(t.Context()), true, "outdated copy")
}
