package seglog

import (
	"errors"

	"golang.org/x/sys/unix"
)

// Sync is fdatasync: the size and the blocks of a preallocated file do not
// change, and its times do not matter.
func (f osFile) Sync() error {
	for {
		err := unix.Fdatasync(int(f.Fd()))
		if !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

func (f osFile) WriteBack(off, n int64) {
	_ = unix.SyncFileRange(int(f.Fd()), off, n, unix.SYNC_FILE_RANGE_WRITE) // begins, and does not wait
}
