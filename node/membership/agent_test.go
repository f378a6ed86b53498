package membership

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// running is an agent with the real parts of a node, which looks only when the test says so.
type running struct {
	*Agent
	logs store.Log
	stop func() error
}

// run opens node n1 on a data directory. It reaches nobody.
func run(t *testing.T, path string) *running {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Helper()
			t.Fatal(err)
		}
	}
	log := slog.New(slog.DiscardHandler)
	dir, err := store.OpenDir(store.LocalDisk(), path)
	must(err)
	must(dir.Claim("c", "n1"))
	reserve, err := store.NewReserve(store.ReserveConfig{Dir: path, Logger: log})
	must(err)
	stores, err := datadir.OpenStores(dir, datadir.Options{LogOptions: store.LogOptions{Reserve: reserve}, Kind: "segment", Files: fdbudget.Share(1024)})
	must(err)
	port, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	dial := func(context.Context, string) (net.Conn, error) { return nil, errors.New("nobody is reached") }
	a, err := NewAgent(Deps{
		Dir: dir, Node: shard.Node{ID: "n1", Client: "h:1", Peer: "h:2", State: shard.Active}, // as mapOf has it
		Dial: dial, Secret: func() string { return "" }, Logger: log,
	}, reserve, func(err error) { t.Errorf("fatal: %v", err) })
	must(err)
	host, err := raftgroup.Open(raftgroup.DefaultConfig(), raftgroup.Deps{
		Cluster: "c", NodeID: "n1", Logs: stores.Logs, State: stores.State, Listener: port, Dial: dial, Addresses: a.Address,
		Machine: func(g shard.GroupID) fsm.Machine {
			if g == shard.Meta {
				return a.WatchMeta(fsm.New(uint32(shard.Meta), meta.New()))
			}
			return fsm.New(uint32(g), conv.New())
		},
		Watermarks: dir, Reserve: reserve, Fatal: a.fatal, Logger: log,
	})
	must(err)
	pool := peer.NewPool(peer.DefaultConfig(), peer.PoolDeps{
		Identity: peer.Identity{Self: "n1", Cluster: func() string { return "c" }, Epoch: a.Epoch}, Dial: dial, Heard: a.Heard, Logger: log,
	})
	route, err := router.New(router.DefaultConfig(), router.Deps{Self: "n1", Local: router.LocalOf(host), Remote: pool})
	must(err)
	admission, err := NewAdmission(a.Deps, peer.Guard{}, a.Map, a.fatal)
	must(err)
	a.Connect(Parts{
		Host: host, Router: route, Pool: pool, State: stores.State, Admission: admission, Status: func() shard.NodeStatus { return shard.NodeStatus{} },
	})
	r := &running{Agent: a, logs: stores.Logs}
	r.stop = func() error {
		r.stop = func() error { return nil }
		route.Close()
		pool.Close()
		return errors.Join(host.Close(), stores.Close(), dir.Close())
	}
	t.Cleanup(func() {
		if err := r.stop(); err != nil {
			t.Errorf("stop: %v", err)
		}
	})
	return r
}

// mapOf is a map of the nodes n1 and n2 with one replica of each group.
func mapOf(t *testing.T, epoch uint64, replicas ...shard.NodeID) *shard.Map {
	t.Helper()
	m := shard.Map{Cluster: "c", Epoch: epoch, Level: 1, Nodes: []shard.Node{
		{ID: "n1", Client: "h:1", Peer: "h:2", State: shard.Active}, {ID: "n2", Client: "h:1", Peer: "h:3", State: shard.Active},
	}}
	for g, id := range replicas {
		m.Groups = append(m.Groups, shard.Group{ID: shard.GroupID(g), Epoch: 1, Replicas: []shard.NodeID{id}})
	}
	out, err := shard.New(m, shard.Spread(len(replicas)-1))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestAddressesAreAskedAtAnyTime asks, as a connection of the host that breaks
// does, while the node takes its first map. The race detector judges.
func TestAddressesAreAskedAtAnyTime(t *testing.T) {
	t.Parallel()
	n := run(t, t.TempDir())
	asked, known := make(chan struct{}), make(chan struct{})
	go func() {
		n.Address("n2")
		close(asked)
		for n.Address("n2") == "" {
			runtime.Gosched()
		}
		close(known)
	}()
	<-asked
	if err := n.Resume(mapOf(t, 7, "n2", "n2")); err != nil {
		t.Fatal(err)
	}
	<-known
}

// TestRemovedMetaReplicaIsNotWaitedFor takes a replica of the meta group away that
// had applied something: the agent is done, and does not look again and again for
// what its node no longer applies.
func TestRemovedMetaReplicaIsNotWaitedFor(t *testing.T) {
	t.Parallel()
	n := run(t, t.TempDir())
	// Not this node alone: it must not lead, and its removal is not its own matter.
	if err := n.Host.Bootstrap(shard.Meta, []raftgroup.Server{{ID: "n1", Voter: true}, {ID: "n2", Voter: true}}); err != nil {
		t.Fatal(err)
	}
	if err := n.Host.Start(shard.Meta); err != nil {
		t.Fatal(err)
	}
	n.metaApplied(9)
	adopt(t, n, mapOf(t, 7, "n1", "n2"))
	if n.look(t.Context()) {
		t.Error("done before the entry was applied that was seen")
	}
	adopt(t, n, mapOf(t, 8, "n2", "n2"))
	n.look(t.Context()) // removes the replica
	if !n.look(t.Context()) {
		t.Error("not done although the map gives nothing to this node")
	}
	if g := n.Host.Groups(); len(g) != 0 {
		t.Errorf("groups %v run, want none", g)
	}
}

// TestAgentLooksRarelyWhenItDoesNotHelp counts looks in the bubble's time.
func TestAgentLooksRarelyWhenItDoesNotHelp(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name        string
		done        bool
		least, most int
	}{
		{"all is done", true, 12, 13},
		{"a permanent failure", false, 30, 50},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				looks := 0
				lookAgain(ctx, nil, func(context.Context) bool { looks++; return tt.done })
				if looks < tt.least || looks > tt.most {
					t.Errorf("%d looks in a minute, want %d to %d", looks, tt.least, tt.most)
				}
			})
		})
	}
}

// TestAgentLooksSoonWhenWoken: after a long failure, what is new counts.
func TestAgentLooksSoonWhenWoken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		wake := wake.New()
		time.AfterFunc(30*time.Second+time.Millisecond, func() { wake <- struct{}{} })
		var woken time.Time
		begin := time.Now()
		lookAgain(ctx, wake, func(context.Context) bool {
			switch since := time.Since(begin); {
			case since == 30*time.Second+time.Millisecond:
				woken = time.Now()
			case !woken.IsZero():
				if d := time.Since(woken); d != agentBackoff.Min {
					t.Errorf("the next look came after %v, want %v", d, agentBackoff.Min)
				}
				cancel()
			}
			return false
		})
		if woken.IsZero() {
			t.Error("it was not woken")
		}
	})
}

// TestAFailureIsLoggedOnce fails to follow the map in the same way again and
// again.
func TestAFailureIsLoggedOnce(t *testing.T) {
	t.Parallel()
	n := run(t, t.TempDir())
	var log bytes.Buffer
	n.Logger = slog.New(slog.NewTextHandler(&log, nil))
	if err := n.Host.Close(); err != nil { // nothing can be started
		t.Fatal(err)
	}
	m := mapOf(t, 7, "n1", "n1")
	for range 10 {
		if n.follow(m) {
			t.Fatal("done although no group runs")
		}
	}
	if lines := strings.Count(log.String(), "\n"); lines != len(m.Groups) {
		t.Errorf("%d lines for %d groups:\n%s", lines, len(m.Groups), log.String())
	}
}

func adopt(t *testing.T, n *running, m *shard.Map) {
	t.Helper()
	if err := n.adopt(m); err != nil {
		t.Fatal(err)
	}
}

// TestAgentLooksAgainForItsFirstMap: the agent is woken while the entry that makes
// the map is applied, before it can be read. It must not rest then because it has
// no map yet.
func TestAgentLooksAgainForItsFirstMap(t *testing.T) {
	t.Parallel()
	n := run(t, t.TempDir())
	if !n.look(t.Context()) {
		t.Error("not done although nothing was heard of a map")
	}
	n.metaApplied(9)
	if n.look(t.Context()) {
		t.Error("done before the entry was applied that was seen")
	}
}

// TestRemovedReplicaGoesAfterACrash: the map that takes a replica away is on disk, and
// the node is killed before the replica is wiped, or while it is. The next start wipes
// what is left, and nothing else.
func TestRemovedReplicaGoesAfterACrash(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name string
		kill func(n *running) error
	}{
		{"before the promise goes", func(*running) error { return nil }},
		{"before the log goes", func(n *running) error { return n.Dir.Forget(1) }},
		{"before the state goes", func(n *running) error { return errors.Join(n.Dir.Forget(1), n.logs.Drop(1)) }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			path := t.TempDir()
			n := run(t, path)
			for g := shard.GroupID(1); g <= 2; g++ {
				if err := n.Host.Bootstrap(g, []raftgroup.Server{{ID: "n1", Voter: true}, {ID: "n2", Voter: true}}); err != nil {
					t.Fatal(err)
				}
				gs, err := n.State.Group(g)
				if err == nil {
					err = gs.Begin().Commit(1, 1)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			adopt(t, n, mapOf(t, 7, "n2", "n1", "n1"))
			if !n.follow(mapOf(t, 7, "n2", "n1", "n1")) {
				t.Fatal("the replicas do not run")
			}
			adopt(t, n, mapOf(t, 8, "n2", "n2", "n1"))
			n.Host.Stop(1)
			if err := errors.Join(tt.kill(n), n.stop()); err != nil {
				t.Fatal(err)
			}

			n = run(t, path)
			m, err := datadir.ReadMap(disk.OS, path)
			if err == nil {
				err = n.Resume(m)
			}
			if err != nil {
				t.Fatal(err)
			}
			for g, want := range map[shard.GroupID]bool{1: false, 2: true} {
				_, promised := n.Dir.Watermark(g)
				logged := slices.Contains(n.logs.Groups(), g)
				gs, err := n.State.Group(g)
				if err != nil {
					t.Fatal(err)
				}
				applied, _ := gs.Applied()
				if promised != want || logged != want || (applied > 0) != want {
					t.Errorf("group %d: a promise: %v, a log: %v, applied: %d", g, promised, logged, applied)
				}
			}
		})
	}
}
