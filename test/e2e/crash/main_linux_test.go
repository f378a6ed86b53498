//go:build e2e

package crash

import (
	"fmt"
	"os"
	"runtime"
	"testing"
	"unsafe"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"
)

// withoutRing, as the first argument of the test binary, makes it run the remaining arguments as a program that cannot use io_uring.
const withoutRing = "without-io-uring"

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == withoutRing {
		fmt.Fprintln(os.Stderr, execWithoutRing(os.Args[2:]))
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

// execWithoutRing replaces this process with a program for which io_uring_setup fails with EPERM, as it does under
// Docker's default seccomp profile. It returns only on failure.
func execWithoutRing(command []string) error {
	runtime.LockOSThread() // the filter belongs to the thread that calls exec
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // loads the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_IO_URING_SETUP, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); errno != 0 {
		return os.NewSyscallError("seccomp", errno)
	}
	return unix.Exec(command[0], command, os.Environ())
}
