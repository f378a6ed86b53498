//go:build unix

package store

import (
	"errors"
	"os"
	"syscall"

	"github.com/chatnode/chatnode/chat"
)

// lockExclusive takes the lock of a data directory, or says who has it. The lock ends
// with the process, however that ends.
func lockExclusive(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.EWOULDBLOCK):
		return ErrLocked
	}
	return chat.E("open data directory", chat.Internal, "cannot lock the data directory", err)
}

// unlock releases the lock immediately. Closing the file is not enough: a child process holds a copy of each file descriptor between fork
// and exec, and the lock lasts until all copies are closed.
func unlock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }
