package store_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/shard/store"
)

// Two tables overlap even if the last key of one is only the first key of the other.
func TestCopyOfTablesThatShareOneKey(t *testing.T) {
	t.Parallel()
	h := newPurgeModel(t, store.StateOptions{FS: unsyncedFS{vfs.Default}})
	store.HoldMerges(h.s)
	for range 3 {
		h.write(5, 6, 1)
		h.ok(h.g.Barrier())
		h.commit(h.g.Begin()) // changes only the position
		h.ok(h.g.Barrier())
	}
	h.copyTo(h.replica())
}

// A file system may persist the removal of the received tables before that of the commit record, unless the directory is synced in between.
func TestPowerFailureWhileReceivedTablesAreRemoved(t *testing.T) {
	t.Parallel()
	h := newPurgeModel(t, store.StateOptions{FS: unsyncedFS{vfs.Default}})
	h.write(0, 3, 1)
	whole, _, _ := tableStream(t, h.g)
	const dir = "state/incoming-1"
	mem := vfs.NewCrashableMem()
	var after *vfs.MemFS
	fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpRemoveAll && op.Path == dir {
			after = mem.CrashClone(vfs.CrashCloneCfg{})
		}
		return nil
	}))
	must(t, install(group(t, openState(t, "state", store.StateOptions{FS: fs}), 1), whole, 1<<20))
	names, err := after.List(dir)
	must(t, err)
	for _, name := range names {
		if strings.HasSuffix(name, ".sst") {
			must(t, after.Remove(after.PathJoin(dir, name)))
		}
	}
	if got := rowsOf(t, group(t, openState(t, "state", store.StateOptions{FS: after}), 1)); !bytes.Equal(got, rowsOf(t, h.g)) {
		t.Error("the installed state is lost")
	}
}
