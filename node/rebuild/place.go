package rebuild

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard/store"
)

// vacant returns an error unless path is an empty directory or does not exist.
func vacant(on store.Disk, path string) error {
	empty, err := backup.Empty(on, path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return unusable(err)
	case !empty:
		return notEmpty(path)
	}
	return nil
}

func unusable(err error) error {
	return chat.Plain(op, chat.Invalid, "cannot use the data directory (check its path and permissions): "+err.Error(), err)
}

// open locks a data directory that [vacant] accepted, and checks that the directory is still empty.
func open(on store.Disk, path string) (*store.Dir, error) {
	dir, err := store.OpenDir(on, path)
	if err != nil {
		return nil, err
	}
	names, err := disk.ReadDir(on, path) // another process may have written to it since
	if err == nil && slices.ContainsFunc(names, func(e fs.DirEntry) bool { return ours(e.Name()) && e.Name() != lockFile }) {
		err = notEmpty(path)
	}
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return dir, nil
}

func notEmpty(path string) error {
	return chat.Plain(op, chat.Conflict, fmt.Sprintf("%s is not empty: specify an empty or nonexistent directory", path), nil)
}

const lockFile = "LOCK"

// ours reports whether a directory entry may belong to chatnode. This is true of every entry except lost+found, which a
// new file system contains.
func ours(name string) bool { return name != "lost+found" }

// remove deletes the directories that [Build] created, if they are empty.
func remove(on store.Disk, made []string) {
	for _, dir := range made {
		_ = on.Remove(dir) // a directory that is not empty is kept
	}
}

// clean deletes everything that was written to a previously empty directory.
func clean(on store.Disk, path string) error {
	names, err := disk.ReadDir(on, path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range names {
		if ours(e.Name()) {
			err = errors.Join(err, on.RemoveAll(filepath.Join(path, e.Name())))
		}
	}
	return err
}
