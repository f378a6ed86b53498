package seglog_test

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// medium has segments that are full of entries, not of headers: those of small ones
// count as dead, and are copied forward now and then.
func medium(fs seglog.FS) seglog.Options { return seglog.Options{SegmentBytes: 64 << 10, FS: fs} }

// oneLog opens a log with one group, in a bubble of synctest.
func oneLog(t *testing.T, fs seglog.FS) (store.Log, store.GroupLog) {
	t.Helper()
	l, err := seglog.Open("log", medium(fs))
	if err != nil {
		t.Fatal(err)
	}
	g, err := l.Group(1)
	if err != nil {
		t.Fatal(err)
	}
	return l, g
}

// batch is how many entries the tests write at once: few for a segment.
const batch = 50

// write appends n entries from index on and waits for them and for the cleaner.
func write(t *testing.T, g store.GroupLog, index uint64, n int) {
	t.Helper()
	if err := errors.Join(g.Append(storetest.Entries(index, 1, n)), g.WaitDurable(index+uint64(n)-1)); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
}

func segments(fs *storetest.CrashFS) []string {
	return slices.DeleteFunc(fs.Paths(), func(p string) bool { return !strings.HasSuffix(p, ".log") })
}

// TestNextIsPrepared: while there are spare files, the segment after the current one has
// its own before it is needed, each time; and that tells when the current one is missing.
func TestNextIsPrepared(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := storetest.NewCrashFS()
		l, g := oneLog(t, fs)
		index := uint64(1)
		for ; l.Stats().Segments < 6; index += batch {
			write(t, g, index, batch)
		}
		if err := g.DeleteRange(1, index-1); err != nil {
			t.Fatal(err)
		}
		write(t, g, index, batch)
		begun := 0
		for last := segments(fs); ; last = segments(fs) {
			spares := len(fs.Paths()) - len(last)
			if spares == 0 {
				break
			}
			index += batch
			write(t, g, index, batch)
			files := segments(fs)
			if n := l.Stats().Segments; len(files) != n+1 {
				t.Fatalf("%d files for %d segments with %d spare ones: want one beforehand", len(files), n, spares)
			}
			if files[len(files)-1] != last[len(last)-1] {
				begun++
			}
		}
		if begun < 2 {
			t.Errorf("only %d segments began", begun)
		}

		hurt, files := fs.Clone(), segments(fs)
		if err := errors.Join(l.Close(), hurt.Remove(files[len(files)-2])); err != nil {
			t.Fatal(err)
		}
		if _, err := seglog.Open("log", medium(hurt)); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("without the current segment: Open = %v, want ErrCorrupt", err)
		}
	})
}

// TestFewEntriesHoldNoSegments: a busy group was cut, and of another one there are a
// few entries in each segment.
func TestFewEntriesHoldNoSegments(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := storetest.NewCrashFS()
		l, err := seglog.Open("log", medium(fs))
		if err != nil {
			t.Fatal(err)
		}
		busy, err1 := l.Group(1)
		idle, err2 := l.Group(2)
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		index, rare := uint64(1), uint64(0)
		for rare < 6 {
			rare++
			write(t, idle, rare, 1)
			for n := l.Stats().Segments; l.Stats().Segments == n; index += batch {
				write(t, busy, index, batch)
			}
		}
		rare++
		write(t, idle, rare, 1) // in the last one, too: none becomes empty
		if err := busy.DeleteRange(1, index-1); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if n := l.Stats().Segments; n > 2 {
			t.Errorf("%d entries hold %d segments", rare, n)
		}
		var e store.LogEntry
		for i := uint64(1); i <= rare; i++ {
			if err := idle.Entry(i, &e); err != nil {
				t.Errorf("entry %d: %v", i, err)
			}
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	})
}

// namingFS fails, once it is armed, to keep the first name of a segment, after fail is closed.
type namingFS struct {
	*storetest.CrashFS
	armed atomic.Bool
	names atomic.Int32 // given since then
	fail  chan struct{}
}

func (f *namingFS) Rename(from, to string) error {
	if f.armed.Load() && strings.HasSuffix(to, ".log") {
		f.names.Add(1)
	}
	return f.CrashFS.Rename(from, to)
}

func (f *namingFS) SyncDir(dir string) error {
	if f.names.Load() == 1 {
		<-f.fail
		return errDisk
	}
	return f.CrashFS.SyncDir(dir)
}

// TestFailedNameIsNotTriedAgain: the next segment cannot get its name while the writer
// waits for it. A second attempt may succeed though the first one's loss stays.
func TestFailedNameIsNotTriedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := &namingFS{CrashFS: storetest.NewCrashFS(), fail: make(chan struct{})}
		l, g := oneLog(t, fs)
		index := uint64(1)
		for ; l.Stats().Segments < 6; index += batch {
			write(t, g, index, batch)
		}
		fs.armed.Store(true)
		if err := g.DeleteRange(1, index-1); err != nil {
			t.Fatal(err)
		}
		write(t, g, index, batch) // the cleaner has spare files, and names one
		if fs.names.Load() != 1 || l.Stats().Segments > 6 {
			t.Fatal("the cleaner names no segment")
		}
		index += batch
		const many = 5000 // several segments
		if err := g.Append(storetest.Entries(index, 1, many)); err != nil {
			t.Fatal(err)
		}
		synctest.Wait() // until the writer waits for the name
		close(fs.fail)
		if err := g.WaitDurable(index + many - 1); !errors.Is(err, errDisk) {
			t.Errorf("WaitDurable = %v, want the disk's error", err)
		}
		if err := l.Close(); !errors.Is(err, errDisk) {
			t.Errorf("Close = %v, want the disk's error", err)
		}
		if n := fs.names.Load(); n != 1 {
			t.Errorf("%d files were named, the last ones after the failure", n)
		}
	})
}
