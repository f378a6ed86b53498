package simdisk_test

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// TestBehavesLikeLinux runs the same random operations on a real and a simulated file system.
func TestBehavesLikeLinux(t *testing.T) {
	for seed := range uint64(100) {
		linux, simulated := newDriver(t, disk.OS, t.TempDir(), seed), newDriver(t, simdisk.New(), "/root", seed)
		for i := range 300 {
			if got, want := simulated.step(), linux.step(); got != want {
				t.Fatalf("seed %d, step %d:\n got %s\nwant %s", seed, i, got, want)
			}
		}
		if got, want := describe(t, simulated.fs, simulated.root), describe(t, linux.fs, linux.root); got != want {
			t.Fatalf("seed %d: the files are\n%s\nwant\n%s", seed, got, want)
		}
		linux.close()
	}
}

// driver applies random operations to a file system. Drivers with the same seed choose the same operations while their results agree.
type driver struct {
	fs    disk.FS
	root  string
	rnd   *rand.Rand
	files [3]disk.File
	flags [3]int
}

func newDriver(t *testing.T, fsys disk.FS, root string, seed uint64) *driver {
	t.Helper()
	check(t, fsys.MkdirAll(root, 0o700))
	return &driver{fs: fsys, root: root, rnd: rand.New(rand.NewPCG(seed, 0))}
}

func (d *driver) close() {
	for _, f := range d.files {
		if f != nil {
			f.Close()
		}
	}
}

func (d *driver) name() string {
	names := []string{"a", "b", "c", "d", "a/a", "a/b", "b/a", "a/a/a"}
	return names[d.rnd.IntN(len(names))]
}

// step runs one operation, and describes it and its result.
func (d *driver) step() string {
	name, slot := d.name(), d.rnd.IntN(len(d.files))
	path := filepath.Join(d.root, name)
	switch op := d.rnd.IntN(24); {
	case op == 0:
		return fmt.Sprint("mkdir ", name, outcome(d.fs.MkdirAll(path, 0o700)))
	case op == 1:
		return fmt.Sprint("remove ", name, outcome(d.fs.Remove(path)))
	case op == 2:
		return fmt.Sprint("remove all ", name, outcome(d.fs.RemoveAll(path)))
	case op == 3:
		info, err := d.fs.Stat(path)
		return fmt.Sprint("stat ", name, outcome(err), summary(info))
	case op == 4:
		entries, err := disk.ReadDir(d.fs, path)
		return fmt.Sprintf("list %s%s %v", name, outcome(err), entries)
	case op < 7: // a rename can be invalid for several reasons, and POSIX does not define which one is reported
		to := d.name()
		return fmt.Sprintf("rename %s %s: %t", name, to, d.fs.Rename(path, filepath.Join(d.root, to)) == nil)
	case op < 11 || d.files[slot] == nil:
		flags := []int{
			os.O_RDONLY, os.O_RDWR, os.O_RDWR | os.O_CREATE, os.O_RDWR | os.O_CREATE | os.O_EXCL, os.O_WRONLY | os.O_CREATE | os.O_TRUNC,
			os.O_RDWR | os.O_CREATE | os.O_APPEND,
		}
		flag := flags[d.rnd.IntN(len(flags))]
		f, err := d.fs.OpenFile(path, flag, 0o600)
		if err == nil {
			if info, _ := f.Stat(); info.IsDir() {
				f.Close()
			} else {
				if d.files[slot] != nil {
					d.files[slot].Close()
				}
				d.files[slot], d.flags[slot] = f, flag
			}
		}
		return fmt.Sprintf("open %s %#x%s", name, flag, outcome(err))
	}
	return d.useFile(d.files[slot], d.flags[slot])
}

func (d *driver) useFile(f disk.File, flag int) string {
	b, at := make([]byte, 1+d.rnd.IntN(6000)), d.rnd.Int64N(10_000)
	transfer := func(op string, n int, err error) string {
		return fmt.Sprintf("%s %d of %d bytes%s %x", op, n, len(b), outcome(err), crc32.ChecksumIEEE(b[:n]))
	}
	if d.rnd.IntN(4) > 0 { // zeros take another path
		for i := range b {
			b[i] = byte(d.rnd.Uint32())
		}
	}
	switch op := d.rnd.IntN(20); {
	case op < 4 && flag&os.O_APPEND == 0:
		n, err := f.WriteAt(b, at)
		return transfer("write at", n, err)
	case op < 7:
		n, err := f.Write(b)
		return transfer("write", n, err)
	case op < 10:
		n, err := f.ReadAt(b, at)
		return transfer("read at", n, err)
	case op < 13:
		n, err := f.Read(b)
		return transfer("read", n, err)
	case op < 15:
		offset, err := f.Seek(at-3000, d.rnd.IntN(3))
		return fmt.Sprint("seek", outcome(err), max(offset, 0))
	case op < 17:
		return "truncate" + outcome(f.Truncate(at))
	case op < 19:
		info, err := f.Stat()
		return fmt.Sprint("stat", outcome(err), summary(info))
	}
	return "close" + outcome(f.Close())
}

// outcome reduces an error to its cause.
func outcome(err error) string {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		err = errno
	} else if errors.Is(err, fs.ErrClosed) {
		err = fs.ErrClosed
	}
	return fmt.Sprintf(": %v ", err)
}

func summary(info fs.FileInfo) string {
	if info == nil || info.IsDir() {
		return fmt.Sprint("directory: ", info != nil)
	}
	return fmt.Sprint(info.Size(), info.Mode())
}
