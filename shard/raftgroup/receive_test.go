package raftgroup

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// leveled is a tally whose group has a fixed feature level.
type leveled struct {
	*tally
	level fsm.Level
}

func (m leveled) Level(fsm.Reader) (fsm.Level, error) { return m.level, nil }

// fragile is a connection that breaks after it has carried a number of bytes.
type fragile struct {
	net.Conn
	left    atomic.Int64
	writing func(bytes int)
}

func (c *fragile) Write(p []byte) (int, error) {
	if c.left.Add(-int64(len(p))) < 0 {
		_ = c.Close() // the write fails
	}
	c.writing(len(p))
	return c.Conn.Write(p)
}

// behindTheLog returns a stopped replica of group 1 that needs a snapshot of about 3 MB. Once the function `armed` returns a size, new
// connections break after that many bytes.
func behindTheLog(t *testing.T, level fsm.Level, armed func() int64, writing func(bytes int)) (*cluster, *member) {
	t.Helper()
	c := newCluster(t, 3, calmConfig())
	c.mach = func(m *member, g shard.GroupID) fsm.Machine { return leveled{&tally{group: g, bad: &m.bad}, level} }
	c.deps = func(_ *member, d *Deps) {
		dial := d.Dial
		d.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := dial(ctx, addr)
			if limit := armed(); err == nil && limit > 0 {
				f := &fragile{Conn: conn, writing: writing}
				f.left.Store(limit)
				return f, nil
			}
			return conn, err
		}
	}
	c.bootLed(1)
	away := c.others(c.leader(1))[0]
	away.kill()
	noise := make([]byte, 50<<10)
	for range 60 {
		_, _ = rand.Read(noise) // never fails
		c.put(1, "\x00"+string(noise))
	}
	for _, m := range c.others(away) {
		m.compact(t, 1)
	}
	return c, away
}

func TestSnapshotResumes(t *testing.T) {
	t.Parallel()
	var limit, sent atomic.Int64
	c, away := behindTheLog(t, fsm.Level8, limit.Load, func(n int) { sent.Add(int64(n)) })
	limit.Store(1 << 20)
	away.start(1)
	c.same(1, len(c.leader(1).rows(1)))
	if sent.Load() > 6<<20 {
		t.Errorf("%d bytes were sent for 3 MB", sent.Load())
	}
}

// A node of an earlier release can be in the cluster until the level is 8.
func TestSnapshotProgressAndFormat(t *testing.T) {
	t.Parallel()
	for _, level := range []fsm.Level{fsm.Level7, fsm.Level8} {
		var limit, sent atomic.Int64
		open := make(chan struct{})
		release := sync.OnceFunc(func() { close(open) })
		defer release()
		c, away := behindTheLog(t, level, limit.Load, func(n int) {
			if n > 100<<10 && sent.Add(int64(n)) > 1<<20 {
				<-open
			}
		})
		limit.Store(1 << 30)
		away.start(1)
		var got Copy
		wait.True(t, "a part of the snapshot", func() bool {
			s, _ := away.host.Status(1)
			got = s.Copy
			return got.Done > 0 && got.BytesPerSec > 0
		})
		if got.Tables != (level == fsm.Level8) || got.Bytes < 3e6 || got.Done > 1<<20 {
			t.Errorf("at level %d, the progress is %+v", level, got)
		}
		release()
		c.same(1, len(c.leader(1).rows(1)))
		if s, _ := away.host.Status(1); s.Copy != (Copy{}) {
			t.Errorf("afterwards, the progress is %+v", s.Copy)
		}
	}
}

func TestSnapshotsArriveTogether(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, testConfig())
	c.boot(1)
	c.put(1, "first")
	request, _ := c.nodes[0].taken(1)
	to := newCluster(t, 1, testConfig()).nodes[0]
	to.start(1, 2)
	var opened, ended sync.WaitGroup
	opened.Add(2)
	for _, g := range []shard.GroupID{1, 2} {
		ended.Go(func() {
			_, err := to.host.group(g).install(t.Context(), transport.Offer{Request: request, Tables: true, Open: func([]byte) (io.Reader, error) {
				opened.Done()
				opened.Wait()
				return strings.NewReader(""), nil
			}})
			if err == nil {
				t.Error("an empty stream was installed")
			}
		})
	}
	ended.Wait()
}

// The new leader has other files, so it must not begin again.
func TestSnapshotOutlastsItsLeader(t *testing.T) {
	t.Parallel()
	var limit, sent atomic.Int64
	open := make(chan struct{})
	release := sync.OnceFunc(func() { close(open) })
	defer release()
	c, away := behindTheLog(t, fsm.Level8, limit.Load, func(n int) {
		if n > 100<<10 && sent.Add(int64(n)) > 1<<20 {
			<-open
		}
	})
	limit.Store(1 << 30)
	away.start(1)
	wait.True(t, "a part of the snapshot", func() bool {
		s, _ := away.host.Status(1)
		return s.Copy.Done > 0
	})
	c.laterTerm(t)
	c.put(1, "of the next leader")
	wait.True(t, "the later term", func() bool { return away.host.group(1).currentTerm() == c.leader(1).host.group(1).currentTerm() })
	release()
	c.same(1, len(c.leader(1).rows(1)))
	if sent.Load() > 4<<20 {
		t.Errorf("%d bytes were sent for 3 MB", sent.Load())
	}
}

func TestInterruptedSnapshotDoesNotQueue(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, testConfig())
	c.boot(1)
	c.put(1, "first")
	request, _ := c.nodes[0].taken(1)
	snap, err := c.nodes[0].host.Tables(1)
	if err != nil {
		t.Fatal(err)
	}
	var stream bytes.Buffer
	if err := errors.Join(snap.Send(t.Context(), &stream, store.SendOptions{}), snap.Close()); err != nil {
		t.Fatal(err)
	}
	to := newCluster(t, 1, testConfig()).nodes[0]
	to.start(1)
	for range 2 {
		_, err := to.host.group(1).install(t.Context(), transport.Offer{Request: request, Tables: true, Open: func([]byte) (io.Reader, error) {
			return bytes.NewReader(stream.Bytes()[:stream.Len()-1]), nil
		}})
		if !errors.Is(err, store.ErrIncomplete) {
			t.Fatal(err)
		}
		to.host.receiving.TryAcquire(int64(receiveCoreCount())) // other groups take all places
	}
}
