package raftgroup

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// idleListener never has a connection. Unlike a socket, it lets virtual time advance.
type idleListener chan struct{}

func (l idleListener) Accept() (net.Conn, error) { <-l; return nil, net.ErrClosed }
func (l idleListener) Close() error              { close(l); return nil }
func (idleListener) Addr() net.Addr              { return &net.TCPAddr{} }

// tappedTransport lets a test deliver a heartbeat.
type tappedTransport struct {
	*transport.Group
	heartbeat func(raft.RPC)
}

func (t *tappedTransport) SetHeartbeatHandler(fn func(raft.RPC)) { t.heartbeat = fn }

// lonelyFollower starts the replica n1 of a group with three voters, in virtual time. It has just received a heartbeat from the leader n3,
// and can reach no other node. It is the first to stand for election in group 2, and the second in group 1.
func lonelyFollower(t *testing.T, id shard.GroupID) (*group, *raft.Raft) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	h := &Host{cfg: DefaultConfig(), deps: Deps{NodeID: "n1"}, id: "n1", log: logger(t), ctx: t.Context()}
	hub, err := transport.NewHub(transport.Config{
		Cluster: "test", NodeID: "n1", Listener: make(idleListener), Address: func(id shard.NodeID) string { return string(id) },
		Dial: func(context.Context, string) (net.Conn, error) { return nil, errors.New("unreachable") },
	})
	must(err)
	peers, err := hub.Group(id, transport.Options{})
	must(err)
	logs, err := seglog.Open("log", seglog.Options{FS: storetest.NewCrashFS()})
	must(err)
	log, err := logs.Group(id)
	must(err)
	g := &group{host: h, id: id, logs: newLogStore(log, "n1", func(err error) { t.Errorf("fatal: %v", err) })}
	g.logs.replica, g.logs.voter = g.raft.Load, func(uint64) {}

	servers, err := configuration("n1", []Server{{ID: "n1", Voter: true}, {ID: "n2", Voter: true}, {ID: "n3", Voter: true}})
	must(err)
	config, snaps, trans := h.raftConfig(h.log, nil), raft.NewInmemSnapshotStore(), &tappedTransport{Group: peers}
	must(raft.BootstrapCluster(config, g.logs, g.logs, snaps, trans, servers))
	r, err := raft.NewRaft(config, held{}, g.logs, g.logs, snaps, trans)
	must(err)
	t.Cleanup(func() { must(errors.Join(hub.Close(), r.Shutdown().Error(), logs.Close())) })
	g.raft.Store(r)
	g.trans.Store(peers)
	g.ahead.Store(mono.Of(time.Now().Add(-time.Hour))) // zero is a real time, which lies in the virtual future
	trans.heartbeat(raft.RPC{RespChan: make(chan raft.RPCResponse, 1), Command: &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n3"), Addr: []byte("n3")},
		Term:      bootstrapTerm,
	}})
	return g, r
}

// expectAfter advances virtual time, and checks the replica's state and term.
func expectAfter(t *testing.T, wait time.Duration, r *raft.Raft, state raft.RaftState, term uint64) {
	t.Helper()
	time.Sleep(wait)
	synctest.Wait()
	if r.State() != state || r.CurrentTerm() != term {
		t.Fatalf("the replica is a %v in term %d, want a %v in term %d", r.State(), r.CurrentTerm(), state, term)
	}
}

// The library's own timer fires at a random time after the timeout, so only the reload of its configuration can end the wait this early.
func TestFollowerGivesUpAtTheTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g, r := lonelyFollower(t, 2)
		config := r.ReloadableConfig()
		expectAfter(t, g.checkLeaderContact(), r, raft.Follower, bootstrapTerm)
		g.checkLeaderContact()
		expectAfter(t, 0, r, raft.Candidate, bootstrapTerm) // a pre-vote does not raise the term
		if silent := time.Since(r.LastContact()); silent != g.host.cfg.Heartbeat {
			t.Errorf("the follower gave up after %v, want %v", silent, g.host.cfg.Heartbeat)
		}
		if now := r.ReloadableConfig(); now != config {
			t.Errorf("the configuration changed from %+v to %+v", config, now)
		}
	})
}

func TestCrashStartsElectionsInTurn(t *testing.T) {
	t.Parallel()
	t.Run("the first voter stands at once and tries again", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			g, r := lonelyFollower(t, 2)
			g.leaderDied("n2") // not the leader
			expectAfter(t, 0, r, raft.Follower, bootstrapTerm)
			g.leaderDied("n3")
			expectAfter(t, 0, r, raft.Candidate, bootstrapTerm+1)
			expectAfter(t, failoverTurn, r, raft.Candidate, bootstrapTerm+3) // ending a candidacy uses up a term
		})
	})
	t.Run("the second voter waits for its turn", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			g, r := lonelyFollower(t, 1)
			g.leaderDied("n3")
			expectAfter(t, failoverTurn-1, r, raft.Follower, bootstrapTerm)
			expectAfter(t, 1, r, raft.Candidate, bootstrapTerm+1)
		})
	})
	t.Run("the second voter does not wait for a candidate with a shorter log", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			g, r := lonelyFollower(t, 1)
			g.leaderDied("n3")
			g.outvoted(bootstrapTerm, 0, 0)
			expectAfter(t, 0, r, raft.Candidate, bootstrapTerm+1)
		})
	})
}
