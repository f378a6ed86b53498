package store

import (
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// setDirect turns direct I/O on or off for a file that is open for reading, and reports whether that succeeded.
func setDirect(f vfs.File, on bool) bool {
	if f.Fd() == vfs.InvalidFd {
		return false
	}
	flags := 0
	if on {
		flags = unix.O_DIRECT
	}
	_, err := unix.FcntlInt(f.Fd(), unix.F_SETFL, flags)
	return err == nil
}
