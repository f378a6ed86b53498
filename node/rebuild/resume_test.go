package rebuild

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// waiting is a set of data directories whose nodes wait for a cluster.
type waiting struct {
	t        *testing.T
	dirs     map[string]string // by peer address
	capacity uint64            // of each disk
	abandon  string            // the setting cluster.abandon

	configure func(addr string, o *Options) // may be nil
}

// run starts the nodes, and carries out a spec. It then removes the bootstrap plan, as if the command had been interrupted at the last moment.
func (w *waiting) run(spec Spec) (last Event, bootstrap datadir.Plan) {
	t := w.t
	t.Helper()
	nodes := map[string]*Participant{}
	var serving sync.WaitGroup
	for addr, path := range w.dirs {
		dir, err := store.OpenDir(store.LocalDisk(), path)
		check(t, err)
		defer dir.Close()
		spec.Peers = append(spec.Peers, addr)
		nodes[addr] = &Participant{
			Options: Options{DataDir: path, Log: "segment", Logger: slog.New(slog.DiscardHandler), Free: func(string) (uint64, error) {
				used, err := datadir.StateBytes(dir)
				return w.capacity - min(used, w.capacity), err
			}},
			Dir: dir, Replicas: 3, Abandon: w.abandon, Decided: func() {},
			WhileWaiting: func(_ context.Context, fn func() error) error { return fn() },
			Own: func() (shard.Node, error) {
				id, err := datadir.Incarnation(disk.OS, path)
				return shard.Node{ID: shard.NodeID("n" + filepath.Base(path)), Client: addr, Peer: addr, State: shard.Active, Incarnation: id}, err
			},
			Dial: func(_ context.Context, to string) (net.Conn, error) {
				near, far := net.Pipe()
				serving.Go(func() { defer far.Close(); nodes[to].Serve(t.Context(), far) })
				return near, nil
			},
		}
		nodes[addr].Record = nodes[addr].Own
		if w.configure != nil {
			w.configure(addr, &nodes[addr].Options)
		}
	}
	nodes[spec.Peers[0]].Run(t.Context(), &spec, func(e *Event) error {
		last = *e
		return nil
	})
	for _, p := range nodes {
		check(t, p.Close())
		if plan, written, _ := datadir.ReadPlan(disk.OS, p.DataDir); written {
			bootstrap = plan
			check(t, datadir.RemovePlan(disk.OS, p.DataDir))
		}
	}
	serving.Wait()
	return last, bootstrap
}

func (w *waiting) wantFailure(spec Spec, code chat.Code, text string) {
	w.t.Helper()
	got, bootstrap := w.run(spec)
	failedAsWanted := got.Failure != nil && got.Failure.Code == code && strings.Contains(got.Failure.Text, text)
	if !failedAsWanted || bootstrap.Cluster != "" {
		w.t.Fatalf("got the failure %+v and the cluster %q, want %s with %q", got.Failure, bootstrap.Cluster, code, text)
	}
}

func (w *waiting) wantCluster(spec Spec) (*Outcome, string) {
	w.t.Helper()
	got, bootstrap := w.run(spec)
	if got.Outcome == nil || got.Outcome.Cluster != bootstrap.Cluster {
		w.t.Fatalf("got the failure %+v and the cluster %q", got.Failure, bootstrap.Cluster)
	}
	return got.Outcome, bootstrap.Cluster
}

func TestResumedRestores(t *testing.T) {
	c := newTea(t)
	c.increment()
	c.say("after")
	c.increment()
	spec := Spec{Dest: c.place.String()}
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir(), "b:1": t.TempDir(), "c:1": t.TempDir()}, capacity: 1 << 30}
	first, cluster := w.wantCluster(spec)

	c.say("too late")
	c.increment()
	w.dirs["d:1"] = w.dirs["a:1"]
	delete(w.dirs, "a:1")
	if again, id := w.wantCluster(spec); id != cluster || again.Increments != first.Increments {
		t.Errorf("after a new backup and a new address, the command restores %s with %d increments, want %s with %d",
			id, again.Increments, cluster, first.Increments)
	}

	w.wantFailure(Spec{Dest: spec.Dest, Groups: 3}, chat.Conflict, "other options")
	increments, err := filepath.Glob(filepath.Join(spec.Dest, "log", "*", "*"))
	check(t, err)
	for _, name := range slices.Backward(increments[len(increments)-2:]) {
		check(t, os.Remove(name))
	}
	w.wantFailure(spec, chat.Conflict, "put back any that were removed")

	// The disks have room for one restore, but not for two.
	spec.StartOver, spec.DryRun = true, true
	planned, _ := w.run(spec)
	w.capacity, spec.DryRun = 0, false
	for _, share := range planned.Outcome.Nodes {
		w.capacity = max(w.capacity, share.NeedBytes)
	}
	_, second := w.wantCluster(spec)
	if second == cluster {
		t.Error("the command did not start over")
	}

	w.dirs["b:1"], spec.StartOver = t.TempDir(), false
	w.wantFailure(spec, chat.Conflict, "--start-over")
}
