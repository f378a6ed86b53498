package connlimit

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// setAckTimeout makes the kernel close a connection whose peer has not acknowledged sent data for a given time.
func setAckTimeout(c *net.TCPConn, timeout time.Duration) {
	setOption(c, unix.TCP_USER_TIMEOUT, int(timeout.Milliseconds()))
}

func setUnsentMax(c *net.TCPConn, bytes int) { setOption(c, unix.TCP_NOTSENT_LOWAT, bytes) }

func setOption(c *net.TCPConn, option, value int) {
	raw, err := c.SyscallConn()
	if err != nil {
		return // the connection is closed
	}
	_ = raw.Control(func(fd uintptr) { // after a failure, the system's default applies
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, option, value)
	})
}
