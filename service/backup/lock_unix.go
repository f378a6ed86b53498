//go:build unix

package backup

import (
	"os"
	"syscall"
)

// lockFile takes an exclusive lock, and fails if another process holds it. The lock is released when the process exits.
func lockFile(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

func unlockFile(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }
