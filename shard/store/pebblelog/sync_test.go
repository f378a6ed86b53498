package pebblelog_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// TestFailedSync: a process ends because a sync has failed, and the next one reads what was
// written. It calls that durable, so it has to be. Pebble sees to it when it opens: it writes
// what it finds in its log to tables, and its manifest anew, before it deletes anything.
func TestFailedSync(t *testing.T) {
	t.Parallel()
	for _, of := range []string{".log", "MANIFEST"} {
		t.Run(of, func(t *testing.T) {
			mem := vfs.NewCrashableMem()
			fs := storetest.NewStaleFS(mem)
			open := func(fs vfs.FS) (store.Log, store.GroupLog) {
				t.Helper()
				l, err := pebblelog.Open("log", pebblelog.Options{FS: fs, MemtableBytes: 256 << 10})
				if err != nil {
					t.Fatal(err)
				}
				return l, group(t, l, 1)
			}
			l, g := open(fs)
			fs.FailSyncs(of)
			const n = 40
			for i := uint64(1); i <= n; i++ {
				if err := g.Append([]store.LogEntry{{Index: i, Term: 1, Data: make([]byte, 16<<10)}}); err != nil {
					t.Fatal(err)
				}
				if err := g.WaitDurable(i); err != nil {
					t.Fatal(err)
				}
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			fs.FailSyncs("")
			l, g = open(fs)
			if got := g.DurableIndex(); got != n {
				t.Errorf("durable up to %d, want %d", got, n)
			}
			after, kept := open(mem.CrashClone(vfs.CrashCloneCfg{}))
			if got := kept.LastIndex(); got != n {
				t.Errorf("after a power cut the log ends at %d, want %d", got, n)
			}
			for _, l := range []store.Log{l, after} {
				if err := l.Close(); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
