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
	var filterErr error
	err = raw.Control(func(fd uintptr) {
		filterErr = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_MINTTL, 255) // no packet has this TTL; a socket filter would need root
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
