package seglog_test

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// openFiles counts the files that are open.
type openFiles struct {
	seglog.FS
	now, most atomic.Int64
}

func (o *openFiles) opened(f seglog.File, err error) (seglog.File, error) {
	if err != nil {
		return nil, err
	}
	o.most.Store(max(o.most.Load(), o.now.Add(1)))
	return &openFile{f, o}, nil
}

func (o *openFiles) Open(path string) (seglog.File, error)   { return o.opened(o.FS.Open(path)) }
func (o *openFiles) Create(path string) (seglog.File, error) { return o.opened(o.FS.Create(path)) }

type openFile struct {
	seglog.File
	o *openFiles
}

func (f *openFile) Close() error {
	f.o.now.Add(-1)
	return f.File.Close()
}

// TestFewFilesAreOpen: many groups that keep much make many segments, more than a process may
// open files.
func TestFewFilesAreOpen(t *testing.T) {
	t.Parallel()
	fs := &openFiles{FS: storetest.NewCrashFS()}
	o := small(fs)
	o.FilesMax = 5
	const n = 400
	for run := range 2 {
		l, err := seglog.Open("log", o)
		if err != nil {
			t.Fatal(err)
		}
		g, err := l.Group(1)
		if err != nil {
			t.Fatal(err)
		}
		if run == 0 {
			for i := uint64(1); i <= n; i++ {
				if err := g.Append([]store.LogEntry{{Index: i, Term: i, Data: make([]byte, 1500)}}); err != nil {
					t.Fatal(err)
				}
				if err := g.WaitDurable(i); err != nil {
					t.Fatal(err)
				}
			}
		}
		var e store.LogEntry
		for i := uint64(1); i <= n; i++ {
			if err := g.Entry(i, &e); err != nil || e.Term != i {
				t.Fatalf("run %d: entry %d has term %d, %v", run, i, e.Term, err)
			}
		}
		segments := l.Stats().Segments
		for deadline := time.Now().Add(30 * time.Second); fs.now.Load() > 10; runtime.Gosched() {
			if time.Now().After(deadline) {
				t.Fatalf("run %d: %d files are open for %d segments", run, fs.now.Load(), segments)
			}
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if most := fs.most.Swap(0); segments < 40 || run > 0 && most > 12 {
			t.Errorf("run %d: up to %d files were open for %d segments", run, most, segments)
		}
	}
	if left := fs.now.Load(); left != 0 {
		t.Errorf("%d files are still open", left)
	}
}
