package pebblelog_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
)

// TestBoundsDoNotWait: an append may wait for the disk, where Pebble begins another file
// of its own log. How far the log is durable is asked meanwhile on the loops that read what
// other nodes send, for all groups, and the watchdog asks how long it has been waiting.
func TestBoundsDoNotWait(t *testing.T) {
	t.Parallel()
	var armed atomic.Bool
	hung, disk := make(chan struct{}, 1), make(chan struct{})
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpCreate && strings.HasSuffix(op.Path, ".log") && armed.CompareAndSwap(true, false) {
			hung <- struct{}{}
			<-disk
		}
		return nil
	}))
	l, err := pebblelog.Open("log", pebblelog.Options{FS: fs, MemtableBytes: 256 << 10})
	if err != nil {
		t.Fatal(err)
	}
	busy, idle := group(t, l, 1), group(t, l, 2)
	if err := idle.Append([]store.LogEntry{{Index: 7, Term: 1}}); err != nil {
		t.Fatal(err)
	}
	if err := idle.WaitDurable(7); err != nil {
		t.Fatal(err)
	}
	armed.Store(true)
	const n = 64
	appended := make(chan error, 1)
	go func() {
		for i := uint64(1); i <= n; i++ {
			if err := busy.Append([]store.LogEntry{{Index: i, Term: 1, Data: make([]byte, 16<<10)}}); err != nil {
				appended <- err
				return
			}
		}
		appended <- nil
	}()
	<-hung
	type look struct {
		first, last, durable uint64
		running              time.Duration
	}
	looked := make(chan look, 1)
	go func() {
		looked <- look{idle.FirstIndex(), idle.LastIndex(), idle.DurableIndex(), l.Stats().SyncRunning}
	}()
	select {
	case got := <-looked:
		if got.first != 7 || got.last != 7 || got.durable != 7 || got.running <= 0 {
			t.Errorf("while an append waits for the disk: %+v", got)
		}
	case <-time.After(time.Minute):
		t.Error("they wait for the append")
	}
	close(disk)
	if err := <-appended; err != nil {
		t.Error(err)
	}
	if err := busy.WaitDurable(n); err != nil {
		t.Error(err)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
}

func group(t *testing.T, l store.Log, id shard.GroupID) store.GroupLog {
	t.Helper()
	g, err := l.Group(id)
	if err != nil {
		t.Fatal(err)
	}
	return g
}
