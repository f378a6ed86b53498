package store_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/shard/store"
)

// alone runs fn in a process of its own: what the engine could not write it waits for for
// ever, until the process ends.
func alone(t *testing.T, fn func(t *testing.T)) {
	t.Helper()
	const child = "STORE_TEST_ALONE"
	if os.Getenv(child) != "" {
		fn(t)
		if t.Failed() {
			os.Exit(1)
		}
		os.Exit(0)
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v") //nolint:gosec // this test
	cmd.Env = append(os.Environ(), child+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestStateDiskError fails every write and sync from some moment on: the owner
// is told once, and nothing claims to be committed or durable afterwards.
func TestStateDiskError(t *testing.T) { alone(t, failDisk) }

func failDisk(t *testing.T) {
	t.Helper()
	for _, buffer := range []int64{1, 0} {
		for _, errno := range []error{syscall.EIO, syscall.EROFS} {
			var broken atomic.Bool
			mem := vfs.NewCrashableMem()
			fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
				switch op.Kind {
				case errorfs.OpFileWrite, errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpFileFlush, errorfs.OpCreate:
					if broken.Load() {
						return errno
					}
				}
				return nil
			}))
			told := make(chan error, 10)
			s, err := store.OpenState("state", store.StateOptions{
				FS: fs, BufferBytes: buffer, OnFatal: func(err error) { told <- err },
			})
			if err != nil {
				t.Fatal(err)
			}
			g := group(t, s, 1)
			put(t, g, 1, map[int]string{1: "good"})
			if err := g.Barrier(); err != nil {
				t.Fatal(err)
			}
			broken.Store(true)
			b := g.Begin()
			if err := b.Set(rowKey(1, 2), make([]byte, 64<<10)); err != nil {
				t.Fatal(err)
			}
			if err := b.Commit(2, 1); err == nil {
				err = g.Barrier()
				if err == nil {
					t.Fatalf("%v: Barrier succeeded", errno)
				}
			}
			select {
			case <-told:
			case <-time.After(time.Minute):
				t.Fatalf("%v: the owner was never told", errno)
			}
			if err := g.Begin().Commit(3, 1); err == nil {
				t.Errorf("%v: Commit afterwards succeeded", errno)
			}
			if err := g.Barrier(); err == nil {
				t.Errorf("%v: Barrier afterwards succeeded", errno)
			}
			broken.Store(false)
			_ = s.Close() // it may report what failed
			if len(told) > 0 {
				t.Errorf("%v: told twice", errno)
			}
			s, err = store.OpenState("state", store.StateOptions{FS: mem.CrashClone(vfs.CrashCloneCfg{})})
			if err != nil {
				t.Fatal(err)
			}
			g = group(t, s, 1)
			if index, _ := g.Applied(); index < 1 {
				t.Errorf("%v: applied %d after a restart", errno, index)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestManifestSyncFails fails one fsync of the file that says which tables there are. Where
// the machine stays up, the next process finds there what was written: all of these tables
// must be there still.
func TestManifestSyncFails(t *testing.T) { alone(t, failManifest) }

func failManifest(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	var broken atomic.Bool
	fs := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if (op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData) &&
			strings.Contains(op.Path, "MANIFEST") && broken.CompareAndSwap(true, false) {
			return syscall.EIO
		}
		return nil
	}))
	told := make(chan error, 10)
	s, err := store.OpenState(dir, store.StateOptions{FS: fs, OnFatal: func(err error) { told <- err }})
	if err != nil {
		t.Fatal(err)
	}
	g, other := group(t, s, 1), group(t, s, 2)
	put(t, g, 1, map[int]string{1: "good"})
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	put(t, g, 2, map[int]string{2: "more"})
	put(t, other, 1, map[int]string{1: "another group"})
	broken.Store(true)
	if err := g.Barrier(); err == nil {
		t.Error("Barrier succeeded")
	}
	if err := <-told; !errors.Is(err, syscall.EIO) {
		t.Errorf("told %v", err)
	}
	if err := other.Barrier(); err == nil {
		t.Error("Barrier of another group succeeded")
	}
	if err := s.Close(); err == nil {
		t.Error("Close succeeded")
	}
	again, err := store.OpenState(copyOf(t, dir), store.StateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if index, _ := group(t, again, 1).Applied(); index < 1 {
		t.Errorf("applied %d after a restart", index)
	}
	if err := again.Close(); err != nil {
		t.Error(err)
	}
}

// copyOf returns the files that a store would find if its process were killed now. It starts over if a compaction replaces files meanwhile.
func copyOf(t *testing.T, dir string) string {
	t.Helper()
	for {
		to := t.TempDir()
		before, _ := filepath.Glob(filepath.Join(dir, "*"))
		err := os.CopyFS(to, os.DirFS(dir))
		if after, _ := filepath.Glob(filepath.Join(dir, "*")); !slices.Equal(before, after) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		return to
	}
}
