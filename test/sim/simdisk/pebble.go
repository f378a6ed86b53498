package simdisk

import (
	"io/fs"
	"os"
	"path"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

// Store returns the disk in the form that a node needs.
func (d *Disk) Store() store.Disk { return store.Disk{FS: d, Pebble: pebbleFS{d}} }

// pebbleFS implements [vfs.FS].
type pebbleFS struct{ *Disk }

func (p pebbleFS) open(name string, flag int) (vfs.File, error) {
	f, err := p.OpenFile(name, flag, 0o666)
	if err != nil {
		return nil, err
	}
	return pebbleFile{f, p.Disk}, nil
}

func (p pebbleFS) Create(name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	if _, err := p.Disk.Stat(name); err == nil { // a hard link must keep its content
		if err := p.Remove(name); err != nil {
			return nil, err
		}
	}
	return p.open(name, os.O_RDWR|os.O_CREATE)
}

func (p pebbleFS) Open(name string, _ ...vfs.OpenOption) (vfs.File, error) {
	return p.open(name, os.O_RDONLY)
}

func (p pebbleFS) OpenDir(name string) (vfs.File, error) { return p.open(name, os.O_RDONLY) }

func (p pebbleFS) OpenReadWrite(name string, _ vfs.DiskWriteCategory, _ ...vfs.OpenOption) (vfs.File, error) {
	return p.open(name, os.O_RDWR|os.O_CREATE)
}

func (p pebbleFS) ReuseForWrite(from, to string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	if err := p.Rename(from, to); err != nil {
		return nil, err
	}
	return p.open(to, os.O_RDWR)
}

func (p pebbleFS) List(dir string) (names []string, err error) {
	entries, err := fs.ReadDir(p.Disk, dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

func (p pebbleFS) Stat(name string) (vfs.FileInfo, error) { return withDevice(p.Disk.Stat(name)) }

func (p pebbleFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return vfs.DiskUsage{AvailBytes: uint64(p.free), TotalBytes: Capacity, UsedBytes: uint64(Capacity - p.free)}, nil
}

func (pebbleFS) PathBase(name string) string        { return path.Base(name) }
func (pebbleFS) PathDir(name string) string         { return path.Dir(name) }
func (pebbleFS) PathJoin(elements ...string) string { return path.Join(elements...) }
func (pebbleFS) Unwrap() vfs.FS                     { return nil }

// pebbleFile implements [vfs.File].
type pebbleFile struct {
	disk.File
	on *Disk
}

func (f pebbleFile) ReadAt(b []byte, offset int64) (int, error) {
	if f.on.TableReadHook != nil && path.Ext(f.Name()) == ".sst" {
		f.on.TableReadHook()
	}
	return f.File.ReadAt(b, offset)
}

func (f pebbleFile) Stat() (vfs.FileInfo, error) { return withDevice(f.File.Stat()) }
func (f pebbleFile) SyncData() error             { return f.Sync() }
func (pebbleFile) SyncTo(int64) (bool, error)    { return false, nil }
func (pebbleFile) Preallocate(_, _ int64) error  { return nil }
func (pebbleFile) Prefetch(_, _ int64) error     { return nil }
func (pebbleFile) Fd() uintptr                   { return vfs.InvalidFd }

type pebbleInfo struct{ fs.FileInfo }

func (pebbleInfo) DeviceID() vfs.DeviceID { return vfs.DeviceID{} }

func withDevice(info fs.FileInfo, err error) (vfs.FileInfo, error) {
	if err != nil {
		return nil, err
	}
	return pebbleInfo{info}, nil
}
