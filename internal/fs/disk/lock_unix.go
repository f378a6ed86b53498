//go:build unix

package disk

import (
	"errors"
	"os"
	"syscall"
)

// lockExclusive takes the lock of a data directory, or says who has it. The lock ends
// with the process, however that ends.
func lockExclusive(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}

// unlock releases the lock immediately. Closing the file is not enough: a child process holds a copy of each file descriptor between fork
// and exec, and the lock lasts until all copies are closed.
func unlock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }
