package search

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// TestDamagedTable: the index is also made anew when its store has found the damage, and no search has.
func TestDamagedTable(t *testing.T) {
	x := Open(Deps{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler), Groups: func() (_, _ []shard.GroupID) { return nil, nil }})
	g, err := x.state.Group(1)
	if err != nil {
		t.Fatal(err)
	}
	batch := g.Begin()
	if err := errors.Join(batch.Set(fsm.AppendPrefix(nil, 1, fsm.AreaConv), []byte("row")), batch.Commit(1, 1), g.Barrier()); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(x.Dir, "*.sst"))
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	b[0] ^= 1
	if err := os.WriteFile(files[0], b, 0o600); err != nil {
		t.Fatal(err)
	}
	x.state.Scrub(t.Context(), store.ScrubOptions{})
	x.pass(t.Context())
	if _, err := os.Stat(files[0]); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the damaged table is still there (%v)", err)
	}
	if err := x.Close(); err != nil {
		t.Error(err)
	}
}

func TestWriteErrorStopsOnlyTheIndexThatHadIt(t *testing.T) {
	var failsOnce atomic.Bool
	disk := store.LocalDisk()
	disk.Pebble = errorfs.Wrap(disk.Pebble, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileSync && failsOnce.Swap(false) {
			return errorfs.ErrInjected
		}
		return nil
	}))
	failsOnce.Store(true)
	x := Open(Deps{Dir: t.TempDir(), Disk: disk, Logger: slog.New(slog.DiscardHandler), Groups: func() (_, _ []shard.GroupID) { return nil, nil }})
	defer x.Close()
	if _, ok := x.pass(t.Context()); !ok || failsOnce.Load() {
		t.Errorf("indexing continues: %v, the error was injected: %v; want both", ok, !failsOnce.Load())
	}
}
