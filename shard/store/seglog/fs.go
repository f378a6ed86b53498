package seglog

import (
	"io"
	"os"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/shortage"
)

// FS is what the log needs of a file system. Tests put faults behind it.
type FS interface {
	MkdirAll(dir string) error
	List(dir string) ([]string, error)
	Create(path string) (File, error) // for reading and writing, empty
	Open(path string) (File, error)   // for reading and writing
	Rename(from, to string) error
	Remove(path string) error
	SyncDir(dir string) error
}

// File is one open file. Sync makes its data, and the metadata needed to read
// it back, durable.
type File interface {
	io.ReaderAt
	io.WriterAt
	Sync() error
	// WriteBack asks the system to begin with writing a range to the disk, so that a
	// later Sync has less to do. It is a hint.
	WriteBack(off, n int64)
	Size() (int64, error)
	Close() error
}

// On adapts a file system for the log.
func On(fsys disk.FS) FS { return diskFS{fsys} }

type diskFS struct{ fsys disk.FS }

// MkdirAll implements [FS].
func (d diskFS) MkdirAll(dir string) error { return d.fsys.MkdirAll(dir, 0o700) }

// List implements [FS].
func (d diskFS) List(dir string) ([]string, error) {
	entries, err := shortage.Retry(func() ([]os.DirEntry, error) { return disk.ReadDir(d.fsys, dir) })
	if err != nil {
		return nil, err
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, nil
}

// Create implements [FS].
func (d diskFS) Create(path string) (File, error) { return d.openFile(path, os.O_CREATE|os.O_TRUNC) }

// Open implements [FS].
func (d diskFS) Open(path string) (File, error) { return d.openFile(path, 0) }

func (d diskFS) openFile(path string, flags int) (File, error) {
	f, err := shortage.Retry(func() (disk.File, error) { return d.fsys.OpenFile(path, os.O_RDWR|flags, 0o600) })
	if err != nil {
		return nil, err
	}
	if local, ok := f.(*os.File); ok {
		return osFile{local}, nil
	}
	return plainFile{f}, nil
}

// Rename implements [FS].
func (d diskFS) Rename(from, to string) error { return d.fsys.Rename(from, to) }

// Remove implements [FS].
func (d diskFS) Remove(path string) error { return d.fsys.Remove(path) }

// SyncDir implements [FS].
func (d diskFS) SyncDir(dir string) error { return disk.SyncDir(d.fsys, dir) }

// osFile syncs and writes back as its system can.
type osFile struct{ *os.File }

func (f osFile) Size() (int64, error) { return plainFile{f.File}.Size() }

// plainFile is a file without a descriptor.
type plainFile struct{ disk.File }

func (plainFile) WriteBack(int64, int64) {}

func (f plainFile) Size() (int64, error) {
	st, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return st.Size(), nil
}
