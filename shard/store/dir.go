package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// The names within a data directory.
const (
	LockFile     = "LOCK"
	IdentityFile = "identity"
	PromiseFile  = "promises"
)

// ErrLocked means another process has the data directory.
var ErrLocked = chat.E("open data directory", chat.Conflict,
	"another process uses this data directory: stop that process, or give this node its own directory", nil)

// ErrIdentity means the directory belongs to another node or cluster.
var ErrIdentity = chat.E("open data directory", chat.WrongClust,
	"this data directory belongs to another node or cluster: give this node its own directory", nil)

// Dir is the data directory of one node: locked for this process, with the
// identity of the node and the promises of its replicas. Everything else of the
// node lies in subdirectories.
type Dir struct {
	path string
	disk Disk
	lock io.Closer

	mu       wake.Mutex // guards the rest; held while a file is synced
	identity Identity
	promises map[shard.GroupID]Watermark
}

// OpenDir makes the directory if there is none, takes its lock and reads what
// it holds. The lock ends with the process, however that ends.
func OpenDir(on Disk, path string) (*Dir, error) {
	d, err := OpenDamagedDir(on, path)
	if err != nil {
		return nil, err
	}
	if err := d.loadPromises(); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// OpenDamagedDir is [OpenDir] without reading the promises, for a repair. No replica may run on it.
func OpenDamagedDir(on Disk, path string) (*Dir, error) {
	const op = "open data directory"
	if err := on.MkdirAll(path, 0o700); err != nil {
		return nil, chat.E(op, chat.Invalid, "cannot create the data directory", err)
	}
	lock, err := lockDir(on, path)
	if err != nil {
		return nil, err
	}
	atomicfile.RemoveTemporary(on, path)
	d := &Dir{path: path, disk: on, lock: lock}
	if err := d.loadIdentity(); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

func (d *Dir) loadIdentity() error {
	// A process that was killed may have given a file its name that the disk does not know yet.
	if err := disk.SyncDir(d.disk, d.path); err != nil {
		return chat.E("open data directory", chat.Internal, "cannot sync the data directory to disk", err)
	}
	b, err := d.ReadFile(IdentityFile)
	switch {
	case err == nil:
		if d.identity, err = readIdentity(b); err != nil {
			return err
		}
	case !errors.Is(err, os.ErrNotExist):
		return chat.E("open data directory", chat.Invalid, "cannot read the identity file, which holds the cluster ID and the node ID", err)
	default:
		if err := disk.SyncParents(d.disk, d.path); err != nil {
			return chat.E("open data directory", chat.Internal, "cannot sync the new data directory to disk", err)
		}
	}
	return nil
}

func (d *Dir) loadPromises() error {
	d.promises = make(map[shard.GroupID]Watermark)
	b, err := d.ReadFile(PromiseFile)
	switch {
	case err == nil:
		d.promises, err = readPromises(b)
		return err
	case !errors.Is(err, os.ErrNotExist):
		return chat.E("open data directory", chat.Invalid, "cannot read the promises file, which records the Raft terms and indexes acknowledged so far", err)
	}
	return nil
}

// Path is the directory; Join a path below it.
func (d *Dir) Path() string { return d.path }

// Disk returns the file system that contains the directory.
func (d *Dir) Disk() Disk { return d.disk }

// ReadFile returns the content of a file in the directory.
func (d *Dir) ReadFile(name string) ([]byte, error) { return disk.ReadFile(d.disk, d.Join(name)) }

// ReplaceFile atomically and durably replaces a file in the directory.
func (d *Dir) ReplaceFile(name string, content []byte) error {
	return ReplaceFile(d.disk, d.path, name, content)
}

// Join gives the path of a name within the directory.
func (d *Dir) Join(name string) string { return filepath.Join(d.path, name) }

// Close releases the lock.
func (d *Dir) Close() error { return d.lock.Close() }

// ReplaceFile atomically replaces a file in a data directory. Only the owner can read the new file.
func ReplaceFile(fsys disk.FS, dir, name string, content []byte) error {
	return atomicfile.WriteFile(fsys, filepath.Join(dir, name), content, 0o600)
}

// InUse reports whether a process is known to have the data directory at path open. It creates nothing.
func InUse(on Disk, path string) bool {
	file := filepath.Join(path, LockFile)
	if _, err := on.Stat(file); err != nil {
		return false
	}
	lock, err := on.Lock(file)
	if err == nil {
		lock.Close()
	}
	return errors.Is(err, disk.ErrLocked)
}

func lockDir(on Disk, path string) (io.Closer, error) {
	const op = "open data directory"
	lock, err := on.Lock(filepath.Join(path, LockFile))
	switch _, unopened := errors.AsType[*fs.PathError](err); {
	case err == nil:
		return lock, nil
	case errors.Is(err, disk.ErrLocked):
		err = ErrLocked
	case unopened:
		return nil, chat.E(op, chat.Invalid, "cannot write to the data directory", err)
	case errors.Is(err, disk.ErrNoLocks):
		err = chat.E(op, chat.Invalid, "a node cannot run on this operating system: run it on Linux (on Windows, use WSL); client commands do work here", nil)
	default:
		err = chat.E(op, chat.Internal, "cannot lock the data directory", err)
	}
	return nil, fmt.Errorf("%s: %w", path, err)
}
