//go:build !(riscv64 || loong64 || mips || mipsle || mips64 || mips64le)

package boltlog

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func TestLogConforms(t *testing.T) {
	require.Long(t)
	t.Parallel()
	storetest.RunLog(t, func(tb testing.TB) storetest.Opener {
		tb.Helper()
		dir := tb.TempDir()
		return func(tb testing.TB) store.Log {
			tb.Helper()
			l, err := Open(dir, store.LogOptions{})
			if err != nil {
				tb.Fatal(err)
			}
			return l
		}
	})
}

func TestPurge(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	storetest.RunPurge(t, dir, func(tb testing.TB) store.Log {
		tb.Helper()
		l, err := Open(dir, store.LogOptions{})
		if err != nil {
			tb.Fatal(err)
		}
		return l
	})
}

// TestDropAfterACrash removes what a crash has left of a purge, too.
func TestDropAfterACrash(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l, err := Open(dir, store.LogOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, name := range []string{"group-1.bolt", "group-1.bolt.purged"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("texts"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Drop(1); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 0 {
		t.Errorf("there is %v still, %v", left, err)
	}
}

// openOne gives the log of a group, whose file is group-1.bolt below dir.
func openOne(t *testing.T, dir string) (*Log, *group) {
	t.Helper()
	l, err := Open(dir, store.LogOptions{})
	if err != nil {
		t.Fatal(err)
	}
	g, err := l.Group(1)
	if err != nil {
		t.Fatal(err)
	}
	return l, g.(*group) //nolint:forcetypeassert // what this package makes
}

// TestBoundsDoNotWait: how far a log is durable is asked on the loops that read what
// other nodes send, for all groups. It must not wait for a write.
func TestBoundsDoNotWait(t *testing.T) {
	t.Parallel()
	l, b := openOne(t, t.TempDir())
	defer l.Close()
	if err := b.Append([]store.LogEntry{{Index: 1, Term: 1}}); err != nil {
		t.Fatal(err)
	}
	b.mu.Lock() // as a write does while the disk has it
	bounds := make(chan [3]uint64, 1)
	go func() { bounds <- [3]uint64{b.FirstIndex(), b.LastIndex(), b.DurableIndex()} }()
	var got [3]uint64
	select {
	case got = <-bounds:
	case <-time.After(time.Minute):
		t.Error("they wait for the write")
	}
	b.mu.Unlock()
	if got != [3]uint64{1, 1, 1} {
		t.Errorf("bounds %v", got)
	}
}

// TestAfterAFailedSync: the sync of a transaction's last pages has failed, and the process
// has ended. The next one finds them in memory, and the disk must have them before it goes on.
func TestAfterAFailedSync(t *testing.T) {
	t.Parallel()
	l, b := openOne(t, t.TempDir())
	crash, broken := storetest.NewCrashFS(), false
	crash.Fail = func(op, _ string) error {
		if op == "sync" && broken {
			return errors.New("input/output error")
		}
		return nil
	}
	disk, err := crash.Create("log.bolt")
	if err != nil {
		t.Fatal(err)
	}
	meta := 2 * os.Getpagesize()
	for i := range uint64(2) { // as Bolt writes: the first two pages when the others are durable
		if err := b.Append([]store.LogEntry{{Index: i + 1, Term: 1}}); err != nil {
			t.Fatal(err)
		}
		content, err := os.ReadFile(b.path)
		if err != nil {
			t.Fatal(err)
		}
		_, err1 := disk.WriteAt(content[meta:], int64(meta))
		err2 := disk.Sync()
		_, err3 := disk.WriteAt(content[:meta], 0)
		broken = i == 1
		if err := errors.Join(err1, err2, err3, crash.SyncDir(".")); err != nil {
			t.Fatal(err)
		}
		if err := disk.Sync(); (err != nil) != broken {
			t.Fatalf("Sync = %v", err)
		}
	}
	broken = false
	if err := errors.Join(l.Close(), disk.Sync(), rewriteMeta(disk)); err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(8) {
		dir := t.TempDir()
		after := filepath.Join(dir, "group-1.bolt")
		if err := os.WriteFile(after, crash.Cut(rand.New(rand.NewPCG(seed, 1))).Bytes("log.bolt"), 0o600); err != nil {
			t.Fatal(err)
		}
		l, b := openOne(t, dir)
		if got := b.LastIndex(); got != 2 {
			t.Errorf("seed %d: after a power cut the log ends at %d, want 2", seed, got)
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

// TestLogWaitsForSpace: a transaction is tried again when its pages found no space, and
// never when its sync failed, whatever the reason.
func TestLogWaitsForSpace(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name string
		err  error
		want int // tries
	}{
		{"disk", &fs.PathError{Op: "write", Path: "log.bolt", Err: syscall.ENOSPC}, 2},
		{"quota", &fs.PathError{Op: "write", Path: "log.bolt", Err: syscall.EDQUOT}, 2},
		{"sync", syscall.ENOSPC, 1},
		{"error", &fs.PathError{Op: "write", Path: "log.bolt", Err: syscall.EIO}, 1},
	}
	for _, tt := range tests {
		tries := 0
		err := commit(nil, func() error {
			if tries++; tries == 1 {
				return tt.err
			}
			return nil
		})
		if tries != tt.want || (err == nil) != (tries > 1) {
			t.Errorf("%s: %d tries, then %v", tt.name, tries, err)
		}
	}
}
