package connlimit

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// desertedAfter is how long a connection must have waited in the kernel's queue. Who asks and closes his
// side at once wants an answer.
const desertedAfter = time.Second

// deserted reports whether the client has given up while it waited to be accepted. After a crash thousands
// come at once: if each took its turn though nobody waits for it any more, those behind would give up, too.
func deserted(c *net.TCPConn) (gone bool) {
	raw, err := c.SyscallConn()
	if err != nil {
		return false
	}
	_ = raw.Control(func(fd uintptr) { // without an answer it is taken as any other
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		gone = err == nil && (info.State == unix.BPF_TCP_CLOSE_WAIT || info.State == unix.BPF_TCP_CLOSE) &&
			time.Duration(info.Last_data_recv)*time.Millisecond >= desertedAfter
	})
	return gone
}
