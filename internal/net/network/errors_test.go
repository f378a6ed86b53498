package network

import (
	"fmt"
	"net"
	"os"
	"testing"
)

func TestFaultIgnoresTheLocalPort(t *testing.T) {
	for _, ip := range []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback} {
		remote := &net.TCPAddr{IP: ip, Port: 7401}
		err := fmt.Errorf("greet: %w", &net.OpError{Op: "read", Net: "tcp", Source: &net.TCPAddr{IP: ip, Port: 50123}, Addr: remote, Err: os.ErrDeadlineExceeded})
		if got, want := Fault(err), "greet: read tcp "+remote.String()+": i/o timeout"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
