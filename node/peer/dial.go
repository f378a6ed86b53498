package peer

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/internal/net/network"
)

// wireHolder dials for one gRPC connection and can break the TCP connection
// under it. After a silence TCP sends again only at intervals that doubled all the while,
// so a connection over a network that was away for ten seconds may stay mute for
// ten more; a new one has no such past. A new stream would not help: gRPC would open it
// on the connection that is mute.
type wireHolder struct {
	dial     Dialer
	received atomic.Int64 // bytes since the last call of receiving

	mu  sync.Mutex
	cur net.Conn // the newest
}

func newWireHolder(dial Dialer) *wireHolder {
	if dial == nil {
		dial = plainDialer(network.OS)
	}
	return &wireHolder{dial: dial}
}

func (w *wireHolder) open(ctx context.Context, addr string) (net.Conn, error) {
	c, err := w.dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	w.cur = c
	w.mu.Unlock()
	return countedConn{c, &w.received}, nil
}

type countedConn struct {
	net.Conn
	received *atomic.Int64
}

// Read implements [net.Conn].
func (c countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.received.Add(int64(n))
	return n, err
}

// receivingBytesMin is more than the control frames of HTTP/2 amount to in a ping interval. gRPC also sends them for a node that hangs.
const receivingBytesMin = 1 << 10

// receiving reports whether data has arrived since the previous call. On a slow link, a pong may wait for seconds behind one large frame.
func (w *wireHolder) receiving() bool { return w.received.Swap(0) >= receivingBytesMin }

// snap breaks the connection in use. TLS is not given the time to say goodbye to
// somebody who does not listen.
func (w *wireHolder) snap() {
	w.mu.Lock()
	c := w.cur
	w.cur = nil
	w.mu.Unlock()
	if t, ok := c.(withTLS); ok {
		c = t.NetConn()
	}
	if c != nil {
		_ = c.Close() // gRPC learns of it by its own read
	}
}

// plainDialer dials peer ports without TLS.
func plainDialer(via network.Network) Dialer {
	dial := network.Dialer(via, dialTime)
	return func(ctx context.Context, addr string) (net.Conn, error) { return dial(ctx, "tcp", addr) }
}
