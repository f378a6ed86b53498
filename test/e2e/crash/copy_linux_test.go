//go:build e2e

package crash

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/datagen"
	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// meter forwards connections to a node, and counts the bytes that it receives.
type meter struct {
	total atomic.Int64
	limit atomic.Int64 // beyond this total, a connection that has carried a snapshot's worth of data delivers no more
}

func startMeter(t *testing.T, to string) (m *meter, address string) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(t, err)
	m = new(meter)
	var running sync.WaitGroup
	t.Cleanup(func() { listener.Close(); running.Wait() })
	running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			running.Go(func() { m.forward(t.Context(), conn, to) })
		}
	})
	return m, listener.Addr().String()
}

func (m *meter) forward(ctx context.Context, from net.Conn, address string) {
	defer from.Close()
	to, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	var responses sync.WaitGroup
	defer responses.Wait()
	defer to.Close()
	defer context.AfterFunc(ctx, func() { to.Close() })()
	responses.Go(func() { _, _ = io.Copy(from, to); from.Close() })
	const chunk, snapshotMin = 32 << 10, 512 << 10
	for sent, buf := 0, make([]byte, chunk); sent < snapshotMin || m.total.Load() < m.limit.Load(); {
		n, err := from.Read(buf)
		if _, failed := to.Write(buf[:n]); err != nil || failed != nil {
			return
		}
		sent += n
		m.total.Add(int64(n))
	}
	_, _ = io.Copy(io.Discard, from) // until one of the nodes is killed
}

func TestCopyResumesAfterKill(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--search-index=false"}})
	sender, receiver := c.Add(t), c.Add(t)
	set := dataset.Set{
		Messages: 12_000, Characters: 1000, Conversations: 2000, Accounts: 200, Groups: 1, Years: 1, Level: int(fsm.LevelMax), EndMS: time.Now().UnixMilli(),
	}
	texts, rnd := make([]string, set.Messages), rand.NewChaCha8([32]byte{})
	for i := range texts {
		random := make([]byte, set.Characters/2)
		_, _ = rnd.Read(random) // it cannot fail
		texts[i] = fmt.Sprintf("%x", random)
	}
	check(t, datagen.Generate(t.Context(), sender.Dir, set, texts, func(string) {}))
	size := launch.Allocated(filepath.Join(sender.Dir, "state"))
	sender.Start(t)

	m, address := startMeter(t, receiver.Peer)
	await := func(what string, ok func(*admin.CopyReport) bool) {
		clustertest.Until(t, what, func() error {
			r, err := c.Report(t, sender)
			if err == nil && (len(r.Nodes) < 2 || !r.Nodes[1].Reachable || len(r.Groups[1].Replicas) < 2 || r.Groups[1].Leader == "" || !ok(r.Nodes[1].Copy)) {
				err = fmt.Errorf("after %d of %d bytes, the nodes are %+v", m.total.Load(), size, r.Nodes)
			}
			return err
		})
	}
	reached := func(percent int64) func(*admin.CopyReport) bool {
		return func(p *admin.CopyReport) bool {
			return p != nil && p.BytesDone >= p.Bytes*percent/100 && p.RemainingMS > 0
		}
	}
	m.limit.Store(size * 50 / 100)
	receiver.Launch(t, "--advertise-peer", address)
	await("the first part of the copy", reached(40))

	receiver.Kill(t)
	m.limit.Store(size * 85 / 100)
	receiver.Launch(t, "--advertise-peer", address)
	await("the second part of the copy", reached(70))

	sender.Kill(t)
	m.limit.Store(10 * size)
	sender.Start(t)
	await("the end of the copy", func(p *admin.CopyReport) bool { return p == nil })
	c.WaitHealthy(t)
	if sent := m.total.Load(); sent > size*13/10 {
		t.Errorf("a copy of %d bytes took %d bytes", size, sent)
	} else {
		t.Logf("a copy of %d bytes took %d bytes", size, sent)
	}
}
