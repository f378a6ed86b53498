// Package atomicfile replaces files so that a reader, or a process that restarts after a crash, sees either the old or the new content.
package atomicfile

import (
	"errors"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/shortage"
)

const tempPattern = ".tmp-*"

// WriteFile atomically replaces the file at path with content. The content is on disk when WriteFile returns.
func WriteFile(fsys disk.FS, path string, content []byte, perm fs.FileMode) error {
	return Write(fsys, path, perm, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// Write is like [WriteFile], but calls fill to produce the content. If fill fails, the old file is left unchanged. Concurrent calls for
// one path do not corrupt the file, because each call writes its own temporary file in the same directory.
func Write(fsys disk.FS, path string, perm fs.FileMode, fill func(io.Writer) error) (err error) {
	dir := filepath.Dir(path)
	temp, err := shortage.Retry(func() (disk.File, error) { return disk.CreateTemp(fsys, dir, tempPattern) })
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			fsys.Remove(temp.Name()) //nolint:errcheck // the error that caused the cleanup matters more
		}
	}()
	if err := fill(temp); err != nil {
		return errors.Join(err, temp.Close())
	}
	if err := errors.Join(temp.Chmod(perm), temp.Sync(), temp.Close()); err != nil {
		return err
	}
	if err := fsys.Rename(temp.Name(), path); err != nil {
		return err
	}
	return disk.SyncDir(fsys, dir)
}

// RemoveTemporary deletes, as far as possible, the temporary files that a crash has left in a directory. No process may be writing to
// the directory.
func RemoveTemporary(fsys disk.FS, dir string) {
	entries, _ := disk.ReadDir(fsys, dir) // a leftover file only wastes space
	for _, e := range entries {
		if ok, _ := filepath.Match(tempPattern, e.Name()); ok { // fails only for a malformed pattern
			fsys.Remove(filepath.Join(dir, e.Name())) //nolint:errcheck // as above
		}
	}
}
