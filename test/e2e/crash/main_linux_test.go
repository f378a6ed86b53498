//go:build e2e

package crash

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/internal/tuning/uring"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// ringFilter is a seccomp action for one system call.
type ringFilter struct{ call, action uint32 }

// With one of these names as its first argument, the test binary runs the remaining arguments as a program under that filter.
var ringFilters = map[string]ringFilter{
	ringFails: {unix.SYS_IO_URING_SETUP, unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)}, // as under Docker's default profile
	ringKills: {unix.SYS_IO_URING_SETUP, unix.SECCOMP_RET_KILL_PROCESS},               // as under systemd without SystemCallErrorNumber
	ringBusy:  {unix.SYS_IO_URING_ENTER, unix.SECCOMP_RET_ERRNO | uint32(unix.EAGAIN)},
}

const ringFails, ringKills, ringBusy = "io-uring-fails", "io-uring-kills", "io-uring-busy"

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && ringFilters[os.Args[1]].call != 0 {
		fmt.Fprintln(os.Stderr, execWithoutRing(ringFilters[os.Args[1]], os.Args[2:]))
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

func TestSandboxWithoutIOUring(t *testing.T) {
	t.Parallel()
	self, err := os.Executable()
	check(t, err)
	type sandbox struct{ filter, setting, reason string }
	tests := []sandbox{{ringKills, "auto", "seccomp filter"}, {ringKills, "never", "is never"}, {ringFails, "always", "not permitted"}}
	if r, err := uring.New(); err == nil {
		check(t, r.Close())
		tests = append(tests, sandbox{ringBusy, "always", "ordinary system calls for a while"})
	}
	for _, tt := range tests {
		c := clustertest.Start(t, clustertest.Config{Groups: 1, Under: []string{self, tt.filter}, Args: []string{"--storage-io-uring", tt.setting}})
		if log := c.Nodes[0].Log(); !strings.Contains(log, tt.reason) {
			t.Errorf("%+v: the log is:\n%s", tt, log)
		}
	}
}

// execWithoutRing replaces this process with a program that runs under the filter f. It returns only on failure.
func execWithoutRing(f ringFilter, command []string) error {
	runtime.LockOSThread() // the filter belongs to the thread that calls exec
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // loads the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: f.call, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: f.action},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil { // lets users other than root install a filter
		return err
	}
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); errno != 0 {
		return os.NewSyscallError("seccomp", errno)
	}
	return unix.Exec(command[0], command, os.Environ())
}
