package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"time"
)

// OS is the operating system's file system.
var OS FS = osFS{}

// ErrNoLocks is the result of [FS.Lock] on an operating system for which locking is not implemented.
var ErrNoLocks = errors.New("file locks are not supported on this operating system")

type osFS struct{}

func (osFS) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	f, err := os.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return f, nil
}

func (osFS) Stat(name string) (fs.FileInfo, error)        { return os.Stat(name) }
func (osFS) MkdirAll(name string, perm fs.FileMode) error { return os.MkdirAll(name, perm) }
func (osFS) Rename(from, to string) error                 { return os.Rename(from, to) }
func (osFS) Remove(name string) error                     { return os.Remove(name) }
func (osFS) RemoveAll(name string) error                  { return os.RemoveAll(name) }

func (osFS) Chtimes(name string, accessed, modified time.Time) error {
	return os.Chtimes(name, accessed, modified)
}

func (osFS) Lock(name string) (io.Closer, error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := lockExclusive(f); err != nil {
		_ = f.Close() // nothing was written
		return nil, err
	}
	return lockedFile{f}, nil
}

type lockedFile struct{ file *os.File }

func (l lockedFile) Close() error { return errors.Join(unlock(l.file), l.file.Close()) }
