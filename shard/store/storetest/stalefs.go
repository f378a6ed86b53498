package storetest

import (
	"io"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// StaleFS is a file system on which syncs of some files have failed, as the next process
// finds it: what was written can be read, and a sync brings none of it to the disk. Who
// wrote it is not told, so that it can be closed; the next process has the same to read.
type StaleFS struct {
	vfs.FS

	mu    sync.Mutex
	fails string           // in the names of files whose syncs fail from now on; "" for none
	stale map[string]int64 // by name, how many bytes have not been written again
}

// NewStaleFS gives one that is sound, on top of fs.
func NewStaleFS(fs vfs.FS) *StaleFS { return &StaleFS{FS: fs, stale: make(map[string]int64)} }

// FailSyncs lets the syncs fail of files that have part in their names, and keeps what is removed.
func (s *StaleFS) FailSyncs(part string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fails = part
}

func (s *StaleFS) file(name string, f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return &staleFile{File: f, fs: s, name: name}, nil
}

// Create implements [vfs.FS].
func (s *StaleFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := s.FS.Create(name, c)
	return s.file(name, f, err)
}

// OpenReadWrite implements [vfs.FS].
func (s *StaleFS) OpenReadWrite(name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := s.FS.OpenReadWrite(name, c, opts...)
	return s.file(name, f, err)
}

// ReuseForWrite implements [vfs.FS].
func (s *StaleFS) ReuseForWrite(_, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return s.Create(name, c)
}

// Remove implements [vfs.FS].
func (s *StaleFS) Remove(name string) error {
	s.mu.Lock()
	keep := s.fails != ""
	s.mu.Unlock()
	if keep {
		return nil
	}
	return s.FS.Remove(name)
}

type staleFile struct {
	vfs.File
	fs   *StaleFS
	name string
}

// lost reports whether a sync brings nothing to the disk.
func (f *staleFile) lost() bool {
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	if f.fs.fails != "" && strings.Contains(f.name, f.fs.fails) {
		st, err := f.Stat()
		if err != nil {
			panic(err) // it is in memory
		}
		f.fs.stale[f.name] = st.Size()
	}
	return f.fs.stale[f.name] > 0
}

// WriteAt implements [vfs.File].
func (f *staleFile) WriteAt(b []byte, off int64) (int, error) {
	n, err := f.File.WriteAt(b, off)
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	f.fs.stale[f.name] -= int64(n)
	return n, err
}

// Sync implements [vfs.File].
func (f *staleFile) Sync() error {
	if f.lost() {
		return nil
	}
	return f.File.Sync()
}

// SyncData implements [vfs.File].
func (f *staleFile) SyncData() error { return f.Sync() }

// SyncTo implements [vfs.File].
func (f *staleFile) SyncTo(int64) (bool, error) { return true, f.Sync() }

var _ io.WriterAt = (*staleFile)(nil)
