// Package simdisk is an in-memory file system that can fail, fill up and lose power. It guarantees only what POSIX does: the content of a
// file is durable after a sync of the file, and its name after a sync of its directory.
package simdisk

import (
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/fs/disk"
)

// Capacity is the free space of a new disk.
const Capacity = 100 << 30

// Op is a kind of operation that changes a disk.
type Op string

// The operations that a [Hook] sees.
const (
	Create Op = "create"
	Write  Op = "write"
	Sync   Op = "sync"
	Rename Op = "rename"
	Remove Op = "remove"
)

// Hook runs before each operation that changes a disk. It may sleep or copy the disk. If it returns an error, the operation fails. A failed
// write stores the first half of its data.
type Hook func(op Op, path string) error

// Disk is a file system. It implements [disk.FS].
type Disk struct {
	Hook Hook // may be nil; set it before the disk is used

	// TableReadHook, if set before the disk is used, runs before each read of a table through [Disk.Store]. It may sleep.
	TableReadHook func()

	// ReadHook, if set, runs before each read of a file, which fails if it returns an error. Clones do not inherit it.
	ReadHook atomic.Pointer[func(path string) error]

	mu     sync.Mutex // guards the disk, its inodes and its open files
	root   *inode
	free   int64
	locked map[string]bool
}

// New returns an empty disk.
func New() *Disk {
	return &Disk{root: newInode(fs.ModeDir | 0o755), free: Capacity, locked: map[string]bool{}}
}

// Clone returns the disk as the next process would find it if the current one were killed: unsynced changes are visible, and still unsynced.
func (d *Disk) Clone() *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &Disk{root: d.root.clone(map[*inode]*inode{}), free: d.free, locked: map[string]bool{}}
}

// LosePower discards unsynced changes. Each one survives with the given probability.
func (d *Disk) LosePower(rnd *rand.Rand, survival float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.root.losePower(rnd, survival)
}

// SetFree sets the free space. A write that needs more fails with ENOSPC. Removing or truncating a file does not add to it.
func (d *Disk) SetFree(bytes int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.free = bytes
}

// Copy durably replaces the file or directory at to with a copy of the one at from on the disk src.
func (d *Disk) Copy(to string, src *Disk, from string) error {
	n, err := src.Clone().find("copy", from)
	if err != nil {
		return err
	}
	n.losePower(rand.New(rand.NewPCG(0, 0)), 1)
	d.mu.Lock()
	defer d.mu.Unlock()
	dir, name, err := d.parent("copy", to)
	if err == nil {
		dir.update(change{name: n})
		dir.sync()
	}
	return err
}

// FlipBit inverts one stored bit of a file, without changing its modification time.
func (d *Disk) FlipBit(name string, bit int64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.find("flip", name)
	if err != nil {
		return err
	}
	at := bit / 8
	if at >= n.size {
		return &fs.PathError{Op: "flip", Path: name, Err: io.EOF}
	}
	flipped := *content(n.pages[at/pageBytes])
	flipped[at%pageBytes] ^= 1 << (bit % 8)
	n.pages[at/pageBytes] = &flipped
	return nil
}

func elements(name string) []string {
	return strings.FieldsFunc(path.Clean("/"+filepath.ToSlash(name)), func(r rune) bool { return r == '/' })
}

func (d *Disk) find(op, name string) (*inode, error) {
	n := d.root
	for _, element := range elements(name) {
		if !n.mode.IsDir() {
			return nil, &fs.PathError{Op: op, Path: name, Err: syscall.ENOTDIR}
		}
		if n = n.entries[element]; n == nil {
			return nil, &fs.PathError{Op: op, Path: name, Err: syscall.ENOENT}
		}
	}
	return n, nil
}

func (d *Disk) parent(op, name string) (dir *inode, base string, err error) {
	if dir, err = d.find(op, filepath.Dir(name)); err == nil && !dir.mode.IsDir() {
		err = &fs.PathError{Op: op, Path: name, Err: syscall.ENOTDIR}
	}
	return dir, filepath.Base(name), err
}

// change runs the hook, and then fn with the disk locked.
func (d *Disk) change(op Op, name string, fn func(dir *inode, base string) error) error {
	err := d.hook(op, name)
	if err == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		dir, base, missing := d.parent(string(op), name)
		if missing != nil {
			return missing
		}
		err = fn(dir, base)
	}
	return pathError(op, name, err)
}

func (d *Disk) hook(op Op, name string) error {
	if d.Hook == nil {
		return nil
	}
	return d.Hook(op, name)
}

func pathError(op Op, name string, err error) error {
	if err == nil {
		return nil
	}
	return &fs.PathError{Op: string(op), Path: name, Err: err}
}

// OpenFile implements [disk.FS].
func (d *Disk) OpenFile(name string, flag int, perm fs.FileMode) (disk.File, error) {
	if flag&os.O_CREATE != 0 {
		err := d.change(Create, name, func(dir *inode, base string) error {
			if dir.entries[base] == nil {
				dir.link(change{base: newInode(perm)})
			} else if flag&os.O_EXCL != 0 {
				return syscall.EEXIST
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.find("open", name)
	if err != nil {
		return nil, err
	}
	if n.mode.IsDir() && (writable(flag) || flag&os.O_CREATE != 0) {
		return nil, pathError("open", name, syscall.EISDIR)
	}
	if flag&os.O_TRUNC != 0 {
		n.resize(0)
	}
	return &file{disk: d, inode: n, name: name, flag: flag, renamedTo: n.renamedTo}, nil
}

// Open implements [fs.FS].
func (d *Disk) Open(name string) (fs.File, error) { return d.OpenFile(name, os.O_RDONLY, 0) }

// Stat implements [disk.FS].
func (d *Disk) Stat(name string) (fs.FileInfo, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.find("stat", name)
	if err != nil {
		return nil, err
	}
	return n.info(filepath.Base(name)), nil
}

// MkdirAll implements [disk.FS].
func (d *Disk) MkdirAll(name string, perm fs.FileMode) error {
	if info, err := d.Stat(name); err == nil && info.IsDir() {
		return nil
	}
	if err := d.MkdirAll(filepath.Dir(name), perm); err != nil {
		return err
	}
	return d.change(Create, name, func(dir *inode, base string) error {
		if n := dir.entries[base]; n == nil {
			dir.link(change{base: newInode(fs.ModeDir | perm)})
		} else if !n.mode.IsDir() {
			return syscall.ENOTDIR
		}
		return nil
	})
}

// Rename implements [disk.FS]. A rename between two directories is durable at once, because file systems keep it atomic.
func (d *Disk) Rename(from, to string) error {
	return d.change(Rename, to, func(dir *inode, base string) error {
		source, old, err := d.parent("rename", from)
		if err != nil || source.entries[old] == nil {
			return syscall.ENOENT
		}
		n := source.entries[old]
		switch existing := dir.entries[base]; {
		case existing != nil && existing.mode.IsDir(): // os.Rename does not replace even an empty directory
			return syscall.EEXIST
		case existing == n:
		case strings.HasPrefix(filepath.Clean(to), filepath.Clean(from)+string(filepath.Separator)):
			return syscall.EINVAL
		case existing != nil && n.mode.IsDir():
			return syscall.ENOTDIR
		case source == dir:
			dir.link(change{old: nil, base: n})
		default:
			source.update(change{old: nil})
			dir.update(change{base: n})
			source.sync()
			dir.sync()
		}
		n.renamedTo = to
		return nil
	})
}

// Link creates a hard link.
func (d *Disk) Link(from, to string) error {
	return d.change(Create, to, func(dir *inode, base string) error {
		n, err := d.find("link", from)
		if err != nil {
			return syscall.ENOENT
		}
		if dir.entries[base] != nil {
			return syscall.EEXIST
		}
		dir.link(change{base: n})
		return nil
	})
}

// Remove implements [disk.FS].
func (d *Disk) Remove(name string) error {
	return d.change(Remove, name, func(dir *inode, base string) error {
		switch n := dir.entries[base]; {
		case n == nil:
			return syscall.ENOENT
		case len(n.entries) > 0:
			return syscall.ENOTEMPTY
		}
		dir.link(change{base: nil})
		return nil
	})
}

// RemoveAll implements [disk.FS]. It removes the files one by one, so a crash can interrupt it.
func (d *Disk) RemoveAll(name string) error {
	entries, err := fs.ReadDir(d, name)
	if os.IsNotExist(err) {
		return nil
	}
	for _, e := range entries {
		if err := d.RemoveAll(filepath.Join(name, e.Name())); err != nil {
			return err
		}
	}
	if err := d.Remove(name); !os.IsNotExist(err) {
		return err
	}
	return nil
}

// Chtimes implements [disk.FS].
func (d *Disk) Chtimes(name string, _, modified time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, err := d.find("chtimes", name)
	if err == nil {
		n.modified = modified
	}
	return err
}

// Lock implements [disk.FS].
func (d *Disk) Lock(name string) (io.Closer, error) {
	if _, err := d.OpenFile(name, os.O_CREATE, 0o600); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.locked[name] {
		return nil, disk.ErrLocked
	}
	d.locked[name] = true
	return lock{d, name}, nil
}

type lock struct {
	disk *Disk
	name string
}

func (l lock) Close() error {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	delete(l.disk.locked, l.name)
	return nil
}
