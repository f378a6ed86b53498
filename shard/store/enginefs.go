package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// engineFS is the file system of a Pebble, as [Engine] says.
type engineFS struct {
	vfs.FS
	e *Engine
}

// Unwrap implements [vfs.FS].
func (f engineFS) Unwrap() vfs.FS { return f.FS }

// Create implements [vfs.FS].
func (f engineFS) Create(name string, category vfs.DiskWriteCategory) (file vfs.File, err error) {
	if category == mergeCategory {
		if err := f.e.room(0); err != nil {
			return nil, err
		}
		if file, err = f.FS.Create(name, category); err != nil {
			return nil, err
		}
		return mergeFile{file, f.e}, nil
	}
	err = f.e.must(func() (err error) {
		if f.e.open.Load() && (category == logCategory || category == flushCategory) {
			if err := f.e.Reserve.Room(f.e.FileBytes, ShareOfLogs); err != nil {
				return err
			}
		}
		file, err = f.FS.Create(name, category)
		return err
	})
	return f.file(name, file, err)
}

// ReuseForWrite implements [vfs.FS].
func (f engineFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (file vfs.File, err error) {
	err = f.e.must(func() (err error) {
		file, err = f.FS.ReuseForWrite(from, to, category)
		return err
	})
	return f.file(to, file, err)
}

// OpenDir implements [vfs.FS]. Pebble syncs directories, too.
func (f engineFS) OpenDir(name string) (vfs.File, error) {
	dir, err := f.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return engineDir{dir, f.e}, nil
}

type engineDir struct {
	vfs.File
	e *Engine
}

// Sync implements [vfs.File]. Pebble panics if it fails, even while the database is being opened.
func (d engineDir) Sync() error {
	if err := d.File.Sync(); err != nil {
		d.e.end(err)
	}
	return nil
}

func (f engineFS) file(name string, file vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return engineFile{file, f.e, name}, nil
}

// Link implements [vfs.FS]. Pebble copies what cannot be linked.
func (f engineFS) Link(from, to string) error {
	return f.e.await(func() error { return f.FS.Link(from, to) })
}

// Rename implements [vfs.FS].
func (f engineFS) Rename(from, to string) error {
	return f.e.must(func() error { return f.FS.Rename(from, to) })
}

// engineFile is one that Pebble cannot do without.
type engineFile struct {
	vfs.File
	e    *Engine
	name string
}

// Write implements [vfs.File].
func (f engineFile) Write(b []byte) (n int, err error) {
	err = f.e.must(func() error { return writeRest(f.File, b, &n) })
	return n, err
}

// writeRest writes what follows the first n bytes of b.
func writeRest(f vfs.File, b []byte, n *int) error {
	m, err := f.Write(b[*n:])
	*n += m
	return err
}

// Sync implements [vfs.File]. It is never tried again, whatever the reason.
func (f engineFile) Sync() error { return f.synced(f.File.Sync()) }

// SyncData implements [vfs.File], as Sync.
func (f engineFile) SyncData() error {
	err := f.File.SyncData()
	if err != nil {
		err = fmt.Errorf("sync %s: %w", f.name, err) // as that of Sync says by itself
	}
	return f.synced(err)
}

func (f engineFile) synced(err error) error {
	if err != nil && f.e.open.Load() {
		f.e.end(err)
	}
	return err
}

// mergeFile gives up when space runs short.
type mergeFile struct {
	vfs.File
	e *Engine
}

// Write implements [vfs.File].
func (f mergeFile) Write(b []byte) (int, error) {
	if err := f.e.room(len(b)); err != nil {
		return 0, err
	}
	return f.File.Write(b)
}

// patientFS is a file system for tables of our own that must come to be: writes wait for
// space, and any other error is the caller's.
type patientFS struct {
	vfs.FS
	e *Engine
}

// Create implements [vfs.FS].
func (f patientFS) Create(name string, category vfs.DiskWriteCategory) (file vfs.File, err error) {
	err = f.e.await(func() (err error) {
		file, err = f.FS.Create(name, category)
		return err
	})
	if err != nil {
		return nil, err
	}
	return patientFile{file, f.e}, nil
}

type patientFile struct {
	vfs.File
	e *Engine
}

// Write implements [vfs.File].
func (f patientFile) Write(b []byte) (n int, err error) {
	err = f.e.await(func() error { return writeRest(f.File, b, &n) })
	return n, err
}
