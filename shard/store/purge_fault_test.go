package store_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/shard/store"
)

// failingRead fails the attempt to open or read a table that counts `left` down to zero. It skips syncs to save time.
func failingRead(left *atomic.Int64) vfs.FS {
	return errorfs.Wrap(unsyncedFS{vfs.Default}, errorfs.InjectorFunc(func(op errorfs.Op) error {
		reads := op.Kind == errorfs.OpOpen || op.Kind == errorfs.OpFileStat || op.Kind == errorfs.OpFileReadAt
		if reads && strings.HasSuffix(op.Path, ".sst") && left.Add(-1) == 0 {
			return syscall.EIO
		}
		return nil
	}))
}

type unsyncedFS struct{ vfs.FS }

func (f unsyncedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	return unsyncedFile{file}, err
}

func (f unsyncedFS) OpenDir(name string) (vfs.File, error) {
	file, err := f.FS.OpenDir(name)
	return unsyncedFile{file}, err
}

type unsyncedFile struct{ vfs.File }

func (unsyncedFile) Sync() error     { return nil }
func (unsyncedFile) SyncData() error { return nil }

// oldHistory returns a store whose rows are all in the last level.
func oldHistory(t *testing.T, rows int, o store.StateOptions) *purgeModel {
	t.Helper()
	h := newPurgeModel(t, o)
	h.write(0, rows, 1)
	h.ok(errors.Join(h.g.Barrier(), store.Merge(h.s)))
	store.HoldMerges(h.s)
	return h
}

// Whichever read fails, the text is gone or its deletion is still waiting, also after a restart. No other row is lost.
func TestPurgeSurvivesEveryReadError(t *testing.T) {
	for name, erase := range map[string]func(*purgeModel){
		"overwritten": func(h *purgeModel) { h.redact(9, false) },
		"deleted":     func(h *purgeModel) { h.erase(5, 9) },
	} {
		t.Run(name, func(t *testing.T) {
			var left atomic.Int64
			start := oldHistory(t, 12, store.StateOptions{FS: failingRead(&left), CacheBytes: 1})
			erase(start)
			start.ok(start.s.Close())
			for n, failed := int64(1), true; failed; n++ {
				failed = false
				t.Run(fmt.Sprint("read ", n), func(t *testing.T) {
					h := *start
					h.t, h.dir = t, t.TempDir()
					h.ok(os.CopyFS(h.dir, os.DirFS(start.dir)))
					h.open()
					left.Store(n)
					ctx, cancel := context.WithCancel(t.Context())
					err := h.g.Purge(ctx, h.g.Erasures().Index)
					cancel()
					failed = left.Swap(0) <= 0
					if h.g.Erasures().Waiting == 0 {
						h.check()
					} else if err == nil || !failed {
						t.Fatalf("the deletion is still waiting, and Purge = %v", err)
					}
					h.ok(store.CloseAfterFailure(h.s))
					h.open()
					h.purge()
				})
			}
		})
	}
}

func TestPurgeReportsDamagedTable(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(string) error{
		"missing": os.Remove,
		"corrupt": func(file string) error {
			b, err := os.ReadFile(file)
			b[0] ^= 1
			return errors.Join(err, os.WriteFile(file, b, 0o600))
		},
	} {
		h := oldHistory(t, 2, store.StateOptions{OnDamage: func() {}})
		h.redact(1, false)
		h.ok(h.g.Barrier())
		h.ok(damage(filepath.Join(h.dir, fmt.Sprintf("%06d.sst", store.LastLevel(h.s)[0]))))
		if err := h.g.Purge(t.Context(), h.g.Erasures().Index); !errors.Is(err, store.ErrCorrupt) || h.g.Erasures().Waiting != 1 || len(h.s.Damaged()) != 1 {
			t.Errorf("%s table: Purge = %v, waiting %+v, damage %v", name, err, h.g.Erasures(), h.s.Damaged())
		}
	}
}

func TestScrubReportsEveryReadError(t *testing.T) {
	t.Parallel()
	var left atomic.Int64
	h := oldHistory(t, 200, store.StateOptions{FS: failingRead(&left)})
	store.AwaitTableStats(h.s)
	for n, failed := int64(1), true; failed; n++ {
		left.Store(n)
		done := h.s.Scrub(t.Context(), store.ScrubOptions{Within: 1})
		if failed = left.Swap(0) <= 0; failed != (done.Unread == 1) || len(h.s.Damaged()) > 0 {
			t.Errorf("read %d: %+v, damage %v", n, done, h.s.Damaged())
		}
	}
	h.ok(os.Remove(filepath.Join(h.dir, fmt.Sprintf("%06d.sst", store.LastLevel(h.s)[0]))))
	h.s.Scrub(t.Context(), store.ScrubOptions{})
	if len(h.s.Damaged()) != 1 {
		t.Error("a missing table is not reported")
	}
}

// Each upgrade purges what the earlier release has forgotten, even if the node restarts after every step.
func TestPurgeForgotten(t *testing.T) {
	t.Parallel()
	const rows = 3000
	h := oldHistory(t, rows, store.StateOptions{FS: unsyncedFS{vfs.Default}, Compactions: 16})
	steps := func() (n int) {
		for ; ; n++ {
			h.ok(h.s.Close())
			h.open()
			store.HoldMerges(h.s)
			more, err := h.s.PurgeForgotten(t.Context())
			h.ok(err)
			if !more {
				return n
			}
		}
	}
	for upgrade := range 2 {
		if n := steps(); n > 0 {
			t.Errorf("%d steps without an upgrade", n)
		}
		h.redact(upgrade, false)
		h.erase(rows-1-upgrade, rows-1-upgrade)
		store.ForgetErasures(h.g)
		orphans, _ := filepath.Glob(filepath.Join(h.dir, "flush-*")) // as earlier releases see them
		for _, name := range orphans {
			h.ok(os.Remove(name))
		}
		if n := steps(); n < 3 {
			t.Errorf("the store was purged in only %d steps", n)
		}
		h.check()
	}
}
