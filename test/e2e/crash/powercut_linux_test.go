//go:build e2e

package crash

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/disk"
	"github.com/chatnode/chatnode/internal/tuning/uring"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestRealPowerCut cuts the power of an ext4 file system under a node that is acknowledging messages. The cluster has
// one node, so no other replica can hide a loss. The Raft log syncs either through io_uring or with ordinary system calls.
func TestRealPowerCut(t *testing.T) {
	t.Parallel()
	for _, ring := range []bool{true, false} {
		t.Run(fmt.Sprintf("io_uring=%v", ring), func(t *testing.T) {
			t.Parallel()
			m := newMachine(t, ring)
			m.node.Start(t)
			for range 3 {
				m.cutUnderLoad(t)
				m.node.Start(t)
				if lost := m.lost(t); len(lost) > 0 {
					t.Fatalf("%d of %d acknowledged messages are lost or renumbered, including %s", len(lost), len(m.acked), lost[0])
				}
			}
		})
	}
}

// TestRealPowerCutNoticesAMissingSync is the negative control of [TestRealPowerCut].
func TestRealPowerCutNoticesAMissingSync(t *testing.T) {
	t.Parallel()
	for _, ring := range []bool{true, false} {
		t.Run(fmt.Sprintf("io_uring=%v", ring), func(t *testing.T) {
			t.Parallel()
			m := newMachine(t, ring)
			m.node.Start(t) // creates the cluster with the correct binary
			m.node.Stop(t)
			m.node.Binary = clustertest.Sabotaged(t)
			m.node.Setenv("CHATNODE_SABOTAGE", "nofsync")
			m.node.Start(t)
			m.cutUnderLoad(t)
			// The log may have freed a segment whose successor was never synced. The node then notices the loss itself, and exits.
			m.node.Launch(t)
			switch err := m.node.AwaitReady(); {
			case err != nil && !strings.Contains(err.Error(), "stored data is corrupt"):
				t.Fatal(err)
			case err == nil && len(m.lost(t)) == 0:
				t.Errorf("all %d messages survived although the Raft log was never synced", len(m.acked))
			}
		})
	}
}

// machine is a one-node cluster on a disk of its own.
type machine struct {
	cluster *clustertest.Cluster
	node    *clustertest.Node
	disk    *disk.Disk
	ring    bool // whether the node may use io_uring

	mu    sync.Mutex
	acked map[string]chat.Seq // by the text of the message
}

const (
	senders        = 4
	messagesPerCut = 200
)

func newMachine(t *testing.T, ring bool) *machine {
	t.Helper()
	if missing := fault.Need(fault.Disks); missing != "" {
		t.Skip("SKIPPED: needs ", missing)
	}
	config := clustertest.Config{Groups: 2}
	if ring {
		r, err := uring.New()
		if err != nil {
			t.Skip("SKIPPED: the kernel does not provide io_uring:", err)
		}
		check(t, r.Close())
	} else {
		self, err := os.Executable()
		check(t, err)
		config.Under = []string{self, ringFails}
	}
	d, err := disk.New(filepath.Join(t.TempDir(), "image"), t.TempDir(), 256<<20)
	check(t, err)
	t.Cleanup(func() { check(t, d.Close()) })
	config.Args = []string{"--data-dir", filepath.Join(d.Dir, "data"), "--storage-io-uring", "always"}
	c := clustertest.New(t, config)
	return &machine{cluster: c, node: c.Add(t), disk: d, ring: ring, acked: map[string]chat.Seq{}}
}

func (m *machine) dial(t *testing.T) *client.Client {
	t.Helper()
	c, err := client.Dial(t.Context(), m.cluster.Addrs(), client.StaticToken(m.cluster.Token(t, "ann")), client.DefaultConfig())
	check(t, err)
	return c
}

// cutUnderLoad cuts the power while messages are in flight, and leaves the node stopped with what the disk has kept.
func (m *machine) cutUnderLoad(t *testing.T) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	before, ann := m.count(), m.dial(t)
	defer ann.Close()
	for sender := range senders {
		load.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				text := fmt.Sprintf("%d-%d-%d", before, sender, i)
				ack, err := ann.Send(ctx, client.Message{To: "bob", Text: text})
				m.mu.Lock()
				if err == nil && ctx.Err() == nil {
					m.acked[text] = ack.Seq
				}
				m.mu.Unlock()
			}
		})
	}
	clustertest.Until(t, "messages are acknowledged", func() error {
		if n := m.count() - before; n < messagesPerCut {
			return fmt.Errorf("only %d so far", n)
		}
		return nil
	})
	if uses := m.usesRing(t); uses != m.ring {
		t.Fatalf("the node uses io_uring: %v, want %v", uses, m.ring)
	}
	// A real power cut also stops the processor, so acknowledgments count only until the cut begins.
	m.mu.Lock()
	stop()
	err := m.disk.Cut()
	m.mu.Unlock()
	check(t, err)
	m.node.Kill(t)
	check(t, ann.Close()) // before the restart, or the SDK would send its unacknowledged messages again
	check(t, m.disk.Restore())
}

func (m *machine) count() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.acked)
}

func (m *machine) usesRing(t *testing.T) bool {
	t.Helper()
	descriptors, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", m.node.PID()))
	check(t, err)
	return slices.ContainsFunc(descriptors, func(path string) bool {
		target, _ := os.Readlink(path)
		return strings.Contains(target, "[io_uring]")
	})
}

// lost returns the texts of the acknowledged messages that the node does not have under their sequence numbers.
func (m *machine) lost(t *testing.T) []string {
	t.Helper()
	ann, missing := m.dial(t), maps.Clone(m.acked)
	defer ann.Close()
	err := ann.ReadAll(t.Context(), chat.DirectID("ann", "bob"), 0, func(e chat.Entry) bool {
		if missing[e.Body.Text] == e.Seq {
			delete(missing, e.Body.Text)
		}
		return true
	})
	if chat.CodeOf(err) != chat.NotFound { // the whole conversation is lost
		check(t, err)
	}
	return slices.Sorted(maps.Keys(missing))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
