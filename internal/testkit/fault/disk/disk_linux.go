package disk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Disk is one file system in a file.
type Disk struct {
	Dir   string // where it is mounted
	image string
}

// unmountWait bounds how long Restore waits for the last file of a killed
// process to be closed.
const unmountWait = 30 * time.Second

// New makes a disk of size bytes in the file image and mounts it on dir.
func New(image, dir string, size int64) (*Disk, error) {
	f, err := os.Create(image)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(f.Truncate(size), f.Close()); err != nil {
		return nil, err
	}
	if err := run("mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init=0,lazy_journal_init=0", image); err != nil {
		return nil, err
	}
	d := &Disk{Dir: dir, image: image}
	return d, d.mount()
}

func (d *Disk) mount() error {
	return run("mount", "-o", "loop,commit=600,data=ordered", d.image, d.Dir)
}

func run(args ...string) error {
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return nil
}

// goingNoLogFlush drops the journal's unwritten part with everything else.
const (
	ext4IOCShutdown = 0x8004587d
	goingNoLogFlush = 2
)

// Cut simulates a power failure. All later calls on the file system fail, and unsynced data is lost. The caller must kill the
// process that uses the disk.
func (d *Disk) Cut() error {
	f, err := os.Open(d.Dir)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	var flag [4]byte
	binary.NativeEndian.PutUint32(flag[:], goingNoLogFlush)
	if _, _, e := unix.Syscall(unix.SYS_IOCTL, f.Fd(), ext4IOCShutdown, uintptr(unsafe.Pointer(&flag))); e != 0 {
		return fmt.Errorf("cut the power of %s: %w", d.Dir, e)
	}
	return nil
}

// Restore brings back what survived. The process must be gone.
//
// It mounts a copy of the image, because the file system without power lives on while anything holds it. Any process
// on the machine that has created a mount namespace does so, and a new mount of the same file would show it again.
func (d *Disk) Restore() error {
	if err := d.unmount(); err != nil {
		return err
	}
	next := d.image + ".next"
	if err := run("cp", "--sparse=always", d.image, next); err != nil {
		return err
	}
	if err := os.Rename(next, d.image); err != nil {
		return err
	}
	return d.mount()
}

func (d *Disk) unmount() error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(unmountWait); ; <-tick.C {
		err := unix.Unmount(d.Dir, 0)
		if err == nil || errors.Is(err, unix.EINVAL) { // EINVAL: not mounted
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("unmount %s (is its process still there?): %w", d.Dir, err)
		}
	}
}

func (d *Disk) filler() string { return filepath.Join(d.Dir, ".filler") }

// Fill uses up all free space except the given amount, so that writes soon fail with ENOSPC.
func (d *Disk) Fill(rest int64) error {
	var st unix.Statfs_t
	if err := unix.Statfs(d.Dir, &st); err != nil {
		return err
	}
	f, err := os.Create(d.filler())
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	// The file's metadata also needs space, so allocate in progressively smaller pieces.
	at := int64(0)
	for piece := int64(st.Bfree)*st.Frsize - rest; piece >= st.Frsize; {
		switch err := unix.Fallocate(int(f.Fd()), 0, at, piece); {
		case err == nil:
			at += piece
			piece = min(piece, int64(st.Bfree)*st.Frsize-rest-at)
		case errors.Is(err, unix.ENOSPC):
			piece /= 2
		default:
			return fmt.Errorf("fill %s: %w", d.Dir, err)
		}
	}
	return nil
}

// Free gives the space back.
func (d *Disk) Free() error { return os.Remove(d.filler()) }

// Close unmounts the disk. Its file stays.
func (d *Disk) Close() error { return d.unmount() }
