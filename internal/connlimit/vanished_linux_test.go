package connlimit

import (
	"errors"
	"net"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The client's socket discards all packets, like a phone that has lost its network. The server's write succeeds, but its read then fails.
func TestVanishedClientIsDisconnected(t *testing.T) {
	l := listen(t, 1, 1)
	raw, err := dial(t, l).(*net.TCPConn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	server := accept(t, l)
	discard := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	var filterErr error
	err = raw.Control(func(fd uintptr) {
		filterErr = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &discard)
	})
	if err := errors.Join(err, filterErr, server.SetDeadline(time.Now().Add(time.Minute))); err != nil {
		t.Fatal(err)
	}
	CloseIfVanished(server, 100*time.Millisecond)
	if _, err := server.Write([]byte(":\n\n")); err != nil {
		t.Fatal(err)
	}
	if _, err := server.Read(make([]byte, 1)); !errors.Is(err, unix.ETIMEDOUT) {
		t.Errorf("the read returns %v, want the kernel's timeout", err)
	}
}
