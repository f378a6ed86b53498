package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/chatnode/chatnode/internal/fs/disk"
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

// relinkAttachments is the reverse of [KeepAttachments]: it gives root the attachments that it has lost since.
func relinkAttachments(dir *store.Dir, root string) error {
	kept := filepath.Join(dir.Join(AbandonedDir), files.DefaultDir)
	if !exists(dir.Disk(), kept) {
		return nil
	}
	if err := linkTree(dir.Disk(), kept, root); err != nil {
		return fmt.Errorf("return the attachments from %s to %s (has files.dir changed?): %w", kept, root, err)
	}
	return disk.SyncParents(dir.Disk(), root)
}

// slotDirs lists the subdirectories of root that hold attachments.
func slotDirs(on store.Disk, root string) (paths []string, _ error) {
	entries, err := disk.ReadDir(on, root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if _, err := strconv.ParseUint(e.Name(), 16, 12); err == nil && e.IsDir() {
			paths = append(paths, filepath.Join(root, e.Name()))
		}
	}
	return paths, err
}

// HasAttachments reports whether root may contain any attachment.
func HasAttachments(on store.Disk, root string) bool {
	paths, err := slotDirs(on, root)
	return len(paths) > 0 || err != nil
}

// removeAttachments leaves root itself, which may be a mount point, and the operator's own files in it.
func removeAttachments(on store.Disk, root string) error {
	paths, err := slotDirs(on, root)
	if len(paths) == 0 {
		return err
	}
	for _, path := range paths {
		if err := on.RemoveAll(path); err != nil {
			return err
		}
	}
	return disk.SyncDir(on, root)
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
