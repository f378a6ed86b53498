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
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// waiting is a set of data directories whose nodes wait for a cluster.
type waiting struct {
	t        *testing.T
	dirs     map[string]string // by peer address
	capacity uint64            // of each disk
}

// run starts the nodes, and carries out an order. It then removes the bootstrap plan, as if the order had been interrupted at the last moment.
func (w *waiting) run(order Order) (last Event, founding datadir.Plan) {
	t := w.t
	t.Helper()
	nodes := map[string]*Participant{}
	var serving sync.WaitGroup
	for addr, path := range w.dirs {
		dir, err := store.OpenDir(store.LocalDisk(), path)
		check(t, err)
		defer dir.Close()
		order.Peers = append(order.Peers, addr)
		nodes[addr] = &Participant{
			Options: Options{DataDir: path, Log: "segment", Logger: slog.New(slog.DiscardHandler), Free: func(string) (uint64, error) {
				used, err := datadir.StateBytes(dir)
				return w.capacity - min(used, w.capacity), err
			}},
			Dir: dir, Replicas: 3, Committed: func() {},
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
	}
	nodes[order.Peers[0]].Run(t.Context(), &order, func(e *Event) error {
		last = *e
		return nil
	})
	for _, p := range nodes {
		check(t, p.Close())
		if plan, written, _ := datadir.ReadPlan(disk.OS, p.DataDir); written {
			founding = plan
			check(t, datadir.RemovePlan(disk.OS, p.DataDir))
		}
	}
	serving.Wait()
	return last, founding
}

func (w *waiting) wantFailure(order Order, code chat.Code, text string) {
	w.t.Helper()
	if got, founding := w.run(order); got.Failure == nil || got.Failure.Code != code || !strings.Contains(got.Failure.Text, text) || founding.Cluster != "" {
		w.t.Fatalf("got the failure %+v and the cluster %q, want %s with %q", got.Failure, founding.Cluster, code, text)
	}
}

func (w *waiting) wantCluster(order Order) (*Outcome, string) {
	w.t.Helper()
	got, founding := w.run(order)
	if got.Outcome == nil || got.Outcome.Cluster != founding.Cluster {
		w.t.Fatalf("got the failure %+v and the cluster %q", got.Failure, founding.Cluster)
	}
	return got.Outcome, founding.Cluster
}

func TestResumedOrders(t *testing.T) {
	c := newTea(t)
	c.increment()
	c.say("after")
	c.increment()
	order := Order{Dest: c.place.String()}
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir(), "b:1": t.TempDir(), "c:1": t.TempDir()}, capacity: 1 << 30}
	first, cluster := w.wantCluster(order)

	c.say("too late")
	c.increment()
	w.dirs["d:1"] = w.dirs["a:1"]
	delete(w.dirs, "a:1")
	if again, id := w.wantCluster(order); id != cluster || again.Increments != first.Increments {
		t.Errorf("after a new backup and a new address, the order restores %s with %d increments, want %s with %d", id, again.Increments, cluster, first.Increments)
	}

	w.wantFailure(Order{Dest: order.Dest, Groups: 3}, chat.Conflict, "other options")
	increments, err := filepath.Glob(filepath.Join(order.Dest, "log", "*", "*"))
	check(t, err)
	for _, name := range slices.Backward(increments[len(increments)-2:]) {
		check(t, os.Remove(name))
	}
	w.wantFailure(order, chat.Conflict, "backups have been removed")

	// The disks have room for one restore, but not for two.
	order.StartOver, order.DryRun = true, true
	planned, _ := w.run(order)
	w.capacity, order.DryRun = 0, false
	for _, share := range planned.Outcome.Nodes {
		w.capacity = max(w.capacity, share.NeedBytes)
	}
	_, second := w.wantCluster(order)
	if second == cluster {
		t.Error("the order did not start over")
	}

	w.dirs["b:1"], order.StartOver = t.TempDir(), false
	w.wantFailure(order, chat.Conflict, "--start-over")
}
