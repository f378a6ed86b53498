package store

import (
	"io"
	"io/fs"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/shortage"
)

// Disk is one file system in two forms: for Pebble, and for all other code.
type Disk struct {
	disk.FS
	Pebble vfs.FS
	Sizes  Sizes
}

// Sizes are the thresholds of the stores on a disk, in bytes. A zero selects the default. With small ones, little data is enough to fill
// caches, rotate files and build several levels of tables.
type Sizes struct {
	Log     int64 // the Raft log of one group
	Segment int64 // a file of the Raft log
	Cache   int64 // the cache of log entries, and the block cache
	Buffer  int64 // the rows that are in no table yet
	Level   int64 // the level into which level 0 is compacted
	Table   int64 // a table in that level
}

// LocalDisk returns the real file system. Pebble's attempts to open a file wait for a brief shortage of file descriptors to end.
func LocalDisk() Disk { return Disk{FS: disk.OS, Pebble: diskFS{vfs.Default}} }

// OrLocal returns d, or [LocalDisk] if d is the zero value.
func (d Disk) OrLocal() Disk {
	if d.FS == nil {
		return LocalDisk()
	}
	return d
}

// FreeBytes returns the space that this process may still use on the file system that contains dir.
func (d Disk) FreeBytes(dir string) (uint64, error) {
	usage, err := d.Pebble.GetDiskUsage(dir)
	return usage.AvailBytes, err
}

// Disks returns the Disk of each directory that an offline tool reads.
type Disks func(path string) Disk

// Of returns the Disk that contains path. If d is nil, that is [LocalDisk].
func (d Disks) Of(path string) Disk {
	if d == nil {
		return LocalDisk()
	}
	return d(path)
}

// diskFS is the real file system for Pebble. Like [disk.OS], it gives new files to the owner of their directory.
type diskFS struct{ vfs.FS }

// Unwrap implements [vfs.FS].
func (f diskFS) Unwrap() vfs.FS { return f.FS }

// Create implements [vfs.FS].
func (f diskFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := shortage.Retry(func() (vfs.File, error) { return f.FS.Create(name, category) })
	if err == nil {
		disk.InheritOwner(name, file.Fd()) // Pebble replaces an existing file, and uses O_EXCL
	}
	return file, err
}

// createIfMissing creates a file with the right owner before Pebble opens it. It never opens an existing file, because closing that would
// release this process's POSIX lock on it.
func createIfMissing(name string) {
	if f, err := disk.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o666); err == nil { // Pebble's own attempt reports any failure
		_ = f.Close() // nothing was written
	}
}

// OpenReadWrite implements [vfs.FS].
func (f diskFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	createIfMissing(name)
	return f.FS.OpenReadWrite(name, category, opts...)
}

// Lock implements [vfs.FS].
func (f diskFS) Lock(name string) (io.Closer, error) {
	createIfMissing(name)
	return f.FS.Lock(name)
}

// MkdirAll implements [vfs.FS].
func (diskFS) MkdirAll(dir string, perm fs.FileMode) error { return disk.OS.MkdirAll(dir, perm) }

// Open implements [vfs.FS].
func (f diskFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	return shortage.Retry(func() (vfs.File, error) { return f.FS.Open(name, opts...) })
}

// OpenDir implements [vfs.FS].
func (f diskFS) OpenDir(name string) (vfs.File, error) {
	return shortage.Retry(func() (vfs.File, error) { return f.FS.OpenDir(name) })
}
