package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// OS is the operating system's file system. What root creates through it belongs to the directory's owner; see [InheritOwner].
// It is for data directories and backup destinations.
var OS FS = osFS{}

// Personal is like [OS], but files belong to the user who creates them. It is for the output of commands, which may contain secrets that
// the directory's owner must not read.
var Personal FS = personalFS{}

type personalFS struct{ osFS }

func (personalFS) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	return asFile(os.OpenFile(name, flag, perm))
}

func (personalFS) MkdirAll(name string, perm fs.FileMode) error { return os.MkdirAll(name, perm) }

// ErrNoLocks is the result of [FS.Lock] on an operating system for which locking is not implemented.
var ErrNoLocks = errors.New("file locks are not supported on this operating system")

type osFS struct{}

func (osFS) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	return asFile(OpenFile(name, flag, perm))
}

// asFile keeps a nil *os.File from becoming a File that is not nil.
func asFile(f *os.File, err error) (File, error) {
	if err != nil {
		return nil, err
	}
	return f, nil
}

// OpenFile is [FS.OpenFile] of [OS], for callers that need an *os.File.
func OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	if flag&os.O_CREATE == 0 || !actsForOthers() {
		return os.OpenFile(name, flag, perm)
	}
	f, err := os.OpenFile(name, flag|os.O_EXCL, perm) // proves that the file is new
	if errors.Is(err, fs.ErrExist) {
		return os.OpenFile(name, flag, perm)
	}
	if err == nil {
		InheritOwner(name, f.Fd())
	}
	return f, err
}

func (osFS) MkdirAll(name string, perm fs.FileMode) error {
	var missing []string
	for dir := filepath.Clean(name); isMissing(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		missing = append(missing, dir)
	}
	err := os.MkdirAll(name, perm)
	for _, dir := range slices.Backward(missing) { // also after a failure, which may have created some of them
		inheritDirOwner(dir)
	}
	return err
}

func isMissing(name string) bool {
	_, err := os.Lstat(name)
	return errors.Is(err, fs.ErrNotExist)
}

func (osFS) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }
func (osFS) Rename(from, to string) error          { return os.Rename(from, to) }
func (osFS) Remove(name string) error              { return os.Remove(name) }
func (osFS) RemoveAll(name string) error           { return os.RemoveAll(name) }

func (osFS) Chtimes(name string, accessed, modified time.Time) error {
	return os.Chtimes(name, accessed, modified)
}

func (osFS) Lock(name string) (io.Closer, error) {
	f, err := OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := lockExclusive(f); err != nil {
		_ = f.Close() // nothing was written
		return nil, err
	}
	return lockedFile{f, noteTenant(name)}, nil
}

type lockedFile struct {
	file         *os.File
	forgetTenant func()
}

func (l lockedFile) Close() error {
	l.forgetTenant()
	return errors.Join(unlock(l.file), l.file.Close())
}
