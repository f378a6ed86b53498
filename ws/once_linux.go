package ws

import (
	"syscall"
	"unsafe"
)

// writeOnce calls write(2) without notifying the Go scheduler, which would otherwise prepare another thread for the duration of
// the call. This is safe because the socket never blocks.
func writeOnce(fd uintptr, p []byte) (int, error) {
	n, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, fd, uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)))
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
