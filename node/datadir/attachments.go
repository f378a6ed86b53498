package datadir

import (
	"errors"
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard/store"
)

// KeepAttachments gives the abandoned data hard links to the attachments in root, because a new cluster deletes those that it does not
// reference. It reports false if root is on another file system, and does nothing if there is no such data.
func KeepAttachments(dir *store.Dir, root string) (kept bool, _ error) {
	on, target := dir.Disk(), filepath.Join(dir.Join(AbandonedDir), files.DefaultDir)
	hasAttachmentsToKeep := HasAbandoned(dir) && exists(on, root)
	if !hasAttachmentsToKeep || exists(on, target) {
		return true, nil
	}
	draft := target + ".new" // so that the target is complete if it exists
	err := linkTree(on, root, draft)
	if errors.Is(err, syscall.EXDEV) {
		return false, on.RemoveAll(draft)
	}
	if err != nil {
		return false, err
	}
	if err := on.Rename(draft, target); err != nil {
		return false, err
	}
	err = disk.SyncDir(on, filepath.Dir(target))
	return err == nil, err
}

// linkTree durably creates hard links to all files below a directory. It keeps the links of an interrupted call.
func linkTree(on store.Disk, from, to string) error {
	entries, err := disk.ReadDir(on, from)
	if err != nil {
		return err
	}
	if err := on.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, e := range entries {
		source, link := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		switch {
		case e.Name() == "lost+found":
		case e.IsDir():
			err = linkTree(on, source, link)
		default:
			err = on.Pebble.Link(source, link)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return disk.SyncDir(on, to)
}
