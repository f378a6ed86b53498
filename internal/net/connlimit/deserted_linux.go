package connlimit

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// desertedAfter is how long a connection must have waited in the accept queue before it can count as abandoned. A client that
// half-closes right after sending its request still expects a response.
const desertedAfter = time.Second

// deserted reports whether the client closed the connection while it waited to be accepted. After a crash, thousands of clients
// reconnect at the same time. Serving the abandoned connections would make the clients behind them time out too.
func deserted(c *net.TCPConn) (gone bool) {
	raw, err := c.SyscallConn()
	if err != nil {
		return false
	}
	_ = raw.Control(func(fd uintptr) { // if the query fails, the connection is treated as alive
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		gone = err == nil && (info.State == unix.BPF_TCP_CLOSE_WAIT || info.State == unix.BPF_TCP_CLOSE) &&
			time.Duration(info.Last_data_recv)*time.Millisecond >= desertedAfter
	})
	return gone
}
