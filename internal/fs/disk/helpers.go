package disk

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/chatnode/chatnode/internal/fs/shortage"
)

// Open opens a file or directory for reading.
func Open(fsys FS, name string) (File, error) { return fsys.OpenFile(name, os.O_RDONLY, 0) }

// ReadFile returns the content of a file.
func ReadFile(fsys FS, name string) ([]byte, error) {
	f, err := Open(fsys, name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var content bytes.Buffer
	_, err = content.ReadFrom(f)
	return content.Bytes(), err
}

// WriteFile creates or overwrites a file. It does not sync the file.
func WriteFile(fsys FS, name string, content []byte, perm fs.FileMode) error {
	f, err := fsys.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Close())
}

// Truncate changes the size of a file.
func Truncate(fsys FS, name string, size int64) error {
	f, err := fsys.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Truncate(size), f.Close())
}

// ReadDir returns the entries of a directory, sorted by name.
func ReadDir(fsys FS, name string) ([]fs.DirEntry, error) {
	dir, err := Open(fsys, name)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	entries, err := dir.ReadDir(-1)
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}

// TreeBytes returns the total size of the files in a directory and its subdirectories, or 0 if it does not exist.
func TreeBytes(fsys FS, name string) (total uint64, _ error) {
	info, err := fsys.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return 0, nil
	case err != nil:
		return 0, err
	case !info.IsDir():
		return uint64(info.Size()), nil
	}
	entries, err := ReadDir(fsys, name)
	for i := 0; i < len(entries) && err == nil; i++ {
		var n uint64
		n, err = TreeBytes(fsys, filepath.Join(name, entries[i].Name()))
		total += n
	}
	return total, err
}

// CreateTemp creates a file in dir that only its owner can access. A random string replaces the "*" in pattern.
func CreateTemp(fsys FS, dir, pattern string) (File, error) {
	return fsys.OpenFile(filepath.Join(dir, strings.Replace(pattern, "*", rand.Text(), 1)), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
}

// MkdirTemp creates a directory in [os.TempDir] that only its owner can access, and returns its path.
func MkdirTemp(fsys FS, prefix string) (string, error) {
	path := filepath.Join(os.TempDir(), prefix+rand.Text())
	return path, fsys.MkdirAll(path, 0o700)
}

// SyncDir syncs a directory, so that the files created, renamed or removed in it survive a power failure.
func SyncDir(fsys FS, name string) error {
	if runtime.GOOS == "windows" { // Windows cannot sync a directory
		return nil
	}
	dir, err := shortage.Retry(func() (File, error) { return Open(fsys, name) })
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// SyncParents makes a new directory durable, and the directories that were created with it, possibly by a process that was then killed.
// It returns only I/O errors: this process did not create a parent that it may not read, or whose file system does not support a sync.
func SyncParents(fsys FS, name string) error {
	name, _ = filepath.Abs(name) // fails only without a working directory, in which name cannot exist
	for parent := filepath.Dir(name); parent != name; name, parent = parent, filepath.Dir(parent) {
		if err := SyncDir(fsys, parent); errors.Is(err, syscall.EIO) {
			return err
		}
	}
	return nil
}
