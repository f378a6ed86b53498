// Package disk defines the file system through which a server reaches its data directory. The simulator replaces it with one that can
// fail and lose unsynced writes (docs/internals/simulation.md).
package disk

import (
	"errors"
	"io"
	"io/fs"
	"time"
)

// FS is a file system. Its methods behave like the functions of package os with the same names.
type FS interface {
	// OpenFile also opens a directory, for Sync and ReadDir.
	OpenFile(name string, flag int, perm fs.FileMode) (File, error)
	Stat(name string) (fs.FileInfo, error)
	MkdirAll(name string, perm fs.FileMode) error
	Rename(from, to string) error
	Remove(name string) error
	RemoveAll(name string) error
	Chtimes(name string, accessed, modified time.Time) error

	// Lock creates the file if necessary, and locks it until Close or the end of the process. It returns [ErrLocked] if the lock is held.
	Lock(name string) (io.Closer, error)
}

// File is an open file or directory. The files of [OS] are of type *os.File.
type File interface {
	io.ReadWriteSeeker
	io.ReaderAt
	io.WriterAt
	io.Closer
	Name() string
	Stat() (fs.FileInfo, error)
	ReadDir(n int) ([]fs.DirEntry, error)
	Truncate(size int64) error
	Chmod(mode fs.FileMode) error
	Sync() error
}

// ErrLocked means that another process holds a lock.
var ErrLocked = errors.New("the file is locked by another process")
