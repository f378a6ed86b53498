package bench

import (
	"syscall"
	"time"
)

// threadCPU returns the CPU time of the calling thread.
func threadCPU() (time.Duration, error) {
	var u syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_THREAD, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), err
}
