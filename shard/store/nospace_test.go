package store_test

import (
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/shard/store"
)

// full is a disk on which the writes that it is told of find no space.
type full struct {
	*vfs.MemFS
	fs    vfs.FS
	which atomic.Pointer[func(op errorfs.Op) bool]
	met   chan string // the file that a write was refused to; holds one
}

func newFull(errno error) *full {
	f := &full{MemFS: vfs.NewMem(), met: make(chan string, 1)}
	f.fs = errorfs.Wrap(f.MemFS, errorfs.InjectorFunc(func(op errorfs.Op) error {
		which := f.which.Load()
		switch op.Kind {
		case errorfs.OpCreate, errorfs.OpFileWrite, errorfs.OpLink, errorfs.OpRename:
			if which != nil && (*which)(op) {
				select {
				case f.met <- op.Path:
				default:
				}
				return errno
			}
		}
		return nil
	}))
	return f
}

func (f *full) fill(which func(op errorfs.Op) bool) { f.which.Store(&which) }
func (f *full) free()                               { f.which.Store(nil) }

func anyFile(errorfs.Op) bool { return true }

// mustNotEnd fails the test when the process would have to end.
func mustNotEnd(t *testing.T) func(error) {
	t.Helper()
	return func(err error) { t.Errorf("the process has to end: %v", err) }
}

// TestFlushWaitsForSpace: what finds no space waits for it, whichever file it is for. Reads and
// what is in memory go on, and so does everything once there is space.
func TestFlushWaitsForSpace(t *testing.T) {
	t.Parallel()
	for _, errno := range []error{syscall.ENOSPC, syscall.EDQUOT} {
		for _, file := range []string{"flush-", "MANIFEST", ".sst"} {
			t.Run(errno.Error()+" for "+file, func(t *testing.T) {
				disk := newFull(errno)
				reserve := reserveOf(t, disk.MemFS, 0)
				s := openState(t, "state", store.StateOptions{FS: disk.fs, Reserve: reserve, OnFatal: mustNotEnd(t)})
				g := group(t, s, 1)
				put(t, g, 1, map[int]string{1: "one"})
				disk.fill(func(op errorfs.Op) bool { return strings.Contains(op.Path, file) })
				flushed := make(chan error, 1)
				go func() { flushed <- g.Barrier() }()
				for !reserve.Full() { // one try may meet the full disk twice
					<-disk.met
				}
				if reserve.SinceWait() != 0 {
					t.Error("the reserve does not say that somebody waits")
				}
				put(t, g, 2, map[int]string{2: "two"})
				if got := read(t, g); got != "one two" {
					t.Errorf("while it waits: %q", got)
				}
				disk.free()
				if err := <-flushed; err != nil {
					t.Errorf("Barrier = %v", err)
				}
				if reserve.Full() {
					t.Error("the reserve stays full")
				}
				if err := s.Close(); err != nil {
					t.Error(err)
				}
				s = openState(t, "state", store.StateOptions{FS: disk.fs})
				if got := read(t, group(t, s, 1)); got != "one two" {
					t.Errorf("after a restart: %q", got)
				}
				if err := s.Close(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

func read(t *testing.T, g *store.GroupState) string {
	t.Helper()
	v, err := g.View()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	err = v.Scan(rowKey(1, 0), rowKey(1, 1<<20), false, func(_, val []byte) (bool, error) {
		got = append(got, string(val))
		return true, nil
	})
	if err = errors.Join(err, v.Close()); err != nil {
		t.Fatal(err)
	}
	return strings.Join(got, " ")
}

// TestCloseWithoutSpace: a state that finds no space ends without an error. The log has
// what it could not write.
func TestCloseWithoutSpace(t *testing.T) { alone(t, closeFull) }

func closeFull(t *testing.T) {
	t.Helper()
	for _, waits := range []bool{false, true} {
		disk := newFull(syscall.ENOSPC)
		s := openState(t, "state", store.StateOptions{FS: disk.fs, OnFatal: mustNotEnd(t)})
		g := group(t, s, 1)
		put(t, g, 1, map[int]string{1: "one"})
		if err := g.Barrier(); err != nil {
			t.Fatal(err)
		}
		put(t, g, 2, map[int]string{2: "two"})
		disk.fill(anyFile)
		flushed := make(chan error, 1)
		if waits {
			go func() { flushed <- g.Barrier() }()
			<-disk.met
		}
		if err := s.Close(); err != nil {
			t.Errorf("Close = %v", err)
		}
		if waits {
			if err := <-flushed; !errors.Is(err, store.ErrClosed) {
				t.Errorf("Barrier = %v", err)
			}
		}
	}
}

// TestMergeWithoutSpace: merging gives up where it finds no space, or would leave too little
// of the reserve, and leaves nothing behind; all else goes on.
func TestMergeWithoutSpace(t *testing.T) {
	t.Parallel()
	const reserve = 256 << 20
	tests := []struct {
		name string
		fill func(d *full)
	}{
		{"full disk", func(d *full) { d.fill(isMerge) }},
		{"reserve", func(d *full) { d.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: reserve/2 - 1, TotalBytes: 1 << 40}) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			disk := newFull(syscall.ENOSPC)
			s := openState(t, "state", store.StateOptions{
				FS: disk.fs, Reserve: reserveOf(t, disk.MemFS, reserve), OnFatal: mustNotEnd(t),
			})
			g := group(t, s, 1)
			for i := uint64(1); i <= 2; i++ {
				put(t, g, i, map[int]string{1: "same", int(i) + 1: "more"})
				if err := g.Barrier(); err != nil {
					t.Fatal(err)
				}
			}
			files := tablesOf(t, disk)
			tt.fill(disk)
			if err := store.Merge(s); !store.IsNoSpace(err) {
				t.Errorf("merging = %v", err)
			}
			for tablesOf(t, disk) != files { // the rest is removed soon; the test's own time limit ends it otherwise
				runtime.Gosched()
			}
			put(t, g, 3, map[int]string{1: "goes on"})
			if err := g.Barrier(); err != nil {
				t.Error(err)
			}
			disk.free()
			disk.TestingSetDiskUsage(vfs.DiskUsage{})
			store.ResumeMerging(s)
			if err := store.Merge(s); err != nil {
				t.Errorf("with space: %v", err)
			}
			if got := read(t, g); got != "goes on more more" {
				t.Errorf("merged: %q", got)
			}
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

func tablesOf(t *testing.T, d *full) (n int) {
	t.Helper()
	names, err := d.List("state")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, ".sst") {
			n++
		}
	}
	return n
}

func isMerge(op errorfs.Op) bool {
	return op.Kind == errorfs.OpFileWrite && strings.HasSuffix(op.Path, ".sst") && !strings.Contains(op.Path, "flush-")
}
