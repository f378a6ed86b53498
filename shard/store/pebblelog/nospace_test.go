package pebblelog_test

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
)

// appendUntil appends entries of 16 KB and makes them durable, up to last or to an error.
func appendUntil(g store.GroupLog, first, last uint64) error {
	for i := first; i <= last; i++ {
		if err := g.Append([]store.LogEntry{{Index: i, Term: 1, Data: make([]byte, 16<<10)}}); err != nil {
			return err
		}
	}
	return g.WaitDurable(last)
}

// TestLogWaitsForSpace: whichever file finds no space waits for it, and the log goes on
// from where it was.
func TestLogWaitsForSpace(t *testing.T) {
	t.Parallel()
	for _, file := range []string{".log", ".sst", "MANIFEST"} {
		met := make(chan struct{}) // unbuffered: who takes from it knows that the write is tried again
		var full atomic.Bool
		fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if (op.Kind == errorfs.OpFileWrite || op.Kind == errorfs.OpCreate) && strings.Contains(op.Path, file) && full.Load() {
				met <- struct{}{}
				return syscall.ENOSPC
			}
			return nil
		}))
		l, err := pebblelog.Open("log", pebblelog.Options{FS: fs, MemtableBytes: 256 << 10, LogOptions: store.LogOptions{
			OnFatal: func(err error) { t.Errorf("%s: the process has to end: %v", file, err) },
		}})
		if err != nil {
			t.Fatal(err)
		}
		g := group(t, l, 1)
		if err := appendUntil(g, 1, 1); err != nil {
			t.Fatal(err)
		}
		full.Store(true)
		done := make(chan error, 1)
		go func() { done <- appendUntil(g, 2, 200) }()
		<-met
		<-met
		full.Store(false)
		for waits := true; waits; {
			select {
			case <-met: // it had looked before
			case err := <-done:
				if err != nil {
					t.Errorf("%s: with space: %v", file, err)
				}
				waits = false
			}
		}
		if err := l.Close(); err != nil {
			t.Errorf("%s: Close = %v", file, err)
		}
	}
}

// TestFailedManifest fails one fsync of Pebble's own records: the log ends and can be closed,
// and Pebble, which is left behind, deletes nothing that the records name. So the test has a
// process of its own.
func TestFailedManifest(t *testing.T) {
	t.Parallel()
	const child = "PEBBLELOG_TEST_MANIFEST"
	if dir := os.Getenv(child); dir != "" {
		failManifest(t, dir)
		if t.Failed() {
			os.Exit(1)
		}
		os.Exit(0)
	}
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestFailedManifest$") //nolint:gosec // this test
	cmd.Env = append(os.Environ(), child+"="+dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	l, err := pebblelog.Open(dir, pebblelog.Options{})
	if err != nil {
		t.Fatalf("after it: %v", err)
	}
	if last := group(t, l, 1).LastIndex(); last < 1 {
		t.Errorf("the log ends with %d", last)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
}

func failManifest(t *testing.T, dir string) {
	t.Helper()
	var broken atomic.Bool
	fs := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if (op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData) &&
			strings.Contains(op.Path, "MANIFEST") && broken.CompareAndSwap(true, false) {
			return syscall.EIO
		}
		return nil
	}))
	told := make(chan error, 1)
	l, err := pebblelog.Open(dir, pebblelog.Options{FS: fs, MemtableBytes: 256 << 10, LogOptions: store.LogOptions{
		OnFatal: func(err error) { told <- err },
	}})
	if err != nil {
		t.Fatal(err)
	}
	g := group(t, l, 1)
	if err := appendUntil(g, 1, 1); err != nil {
		t.Fatal(err)
	}
	broken.Store(true)
	go func() { _ = appendUntil(g, 2, 1000) }() // it may never return
	if err := <-told; !errors.Is(err, syscall.EIO) {
		t.Errorf("told %v", err)
	}
	if err := l.Close(); err == nil {
		t.Error("Close succeeded")
	}
}
