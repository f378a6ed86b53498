package simdisk

import (
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// file is an open file or directory. It implements disk.File.
type file struct {
	disk  *Disk
	inode *inode
	name  string
	flag  int

	renamedTo string // as in the inode when the file was opened

	offset int64
	listed string // the last name that ReadDir has returned
	closed bool
}

func writable(flag int) bool { return flag&(os.O_WRONLY|os.O_RDWR) != 0 }

// use runs fn with the disk locked, unless the file is closed.
func (f *file) use(op Op, fn func() error) error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if f.closed {
		return pathError(op, f.name, fs.ErrClosed)
	}
	return pathError(op, f.name, fn())
}

// hook reports an operation under the name that the file has now.
func (f *file) hook(op Op) error {
	f.disk.mu.Lock()
	name := f.name
	if f.inode.renamedTo != f.renamedTo {
		name = f.inode.renamedTo
	}
	f.disk.mu.Unlock()
	return f.disk.hook(op, name)
}

func (f *file) Name() string { return f.name }

func (f *file) Close() error {
	return f.use("close", func() error { f.closed = true; return nil })
}

func (f *file) Stat() (i fs.FileInfo, err error) {
	err = f.use("stat", func() error { i = f.inode.info(filepath.Base(f.name)); return nil })
	return i, err
}

func (f *file) Chmod(mode fs.FileMode) error {
	return f.use("chmod", func() error { f.inode.mode = f.inode.mode.Type() | mode; return nil })
}

func (f *file) Seek(offset int64, whence int) (at int64, err error) {
	err = f.use("seek", func() error {
		if at = offset + [...]int64{io.SeekStart: 0, io.SeekCurrent: f.offset, io.SeekEnd: f.inode.size}[whence]; at < 0 {
			return syscall.EINVAL
		}
		f.offset = at
		return nil
	})
	return at, err
}

func (f *file) Read(b []byte) (int, error) {
	n, err := f.ReadAt(b, f.offset)
	f.offset += int64(n)
	if n > 0 {
		return n, nil
	}
	return 0, err
}

func (f *file) ReadAt(b []byte, offset int64) (n int, err error) {
	if hook := f.disk.ReadHook.Load(); hook != nil {
		if err := (*hook)(f.name); err != nil {
			return 0, pathError("read", f.name, err)
		}
	}
	err = f.use("read", func() error {
		switch {
		case f.flag&os.O_WRONLY != 0:
			return syscall.EBADF
		case f.inode.mode.IsDir():
			return syscall.EISDIR
		}
		n = f.inode.readAt(b, offset)
		return nil
	})
	if err == nil && n < len(b) {
		err = io.EOF
	}
	return n, err
}

func (f *file) Write(b []byte) (int, error) {
	if f.flag&os.O_APPEND != 0 {
		if _, err := f.Seek(0, io.SeekEnd); err != nil {
			return 0, err
		}
	}
	n, err := f.WriteAt(b, f.offset)
	f.offset += int64(n)
	return n, err
}

func (f *file) WriteAt(b []byte, offset int64) (n int, err error) {
	failure := f.hook(Write)
	if failure != nil {
		b = b[:len(b)/2]
	}
	err = f.use(Write, func() error {
		growth := max(0, offset+int64(len(b))-f.inode.size)
		switch {
		case !writable(f.flag):
			return syscall.EBADF
		case growth > f.disk.free:
			return syscall.ENOSPC
		}
		f.disk.free -= growth
		f.inode.writeAt(b, offset)
		n = len(b)
		return failure
	})
	return n, err
}

func (f *file) Truncate(size int64) error {
	return f.use("truncate", func() error {
		if !writable(f.flag) {
			return syscall.EINVAL
		}
		f.inode.resize(size)
		return nil
	})
}

func (f *file) Sync() error {
	failure := f.hook(Sync)
	return f.use(Sync, func() error {
		if failure != nil {
			f.inode.failSync()
		} else {
			f.inode.sync()
		}
		return failure
	})
}

func (f *file) ReadDir(limit int) (entries []fs.DirEntry, err error) {
	err = f.use("readdir", func() error {
		if !f.inode.mode.IsDir() {
			return syscall.ENOTDIR
		}
		for _, name := range slices.Sorted(maps.Keys(f.inode.entries)) {
			if name > f.listed && (limit <= 0 || len(entries) < limit) {
				entries, f.listed = append(entries, fs.FileInfoToDirEntry(f.inode.entries[name].info(name))), name
			}
		}
		return nil
	})
	if err == nil && limit > 0 && len(entries) == 0 {
		err = io.EOF
	}
	return entries, err
}
