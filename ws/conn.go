package ws

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/tuning/rawio"
)

// conn is the connection below melody. It reads ahead with shared buffers, so
// that an idle connection holds none, counts the time of a client from what it
// does (K5), and closes gently. How it writes is in write.go.
type conn struct {
	net.Conn
	in      io.Reader // reads from Conn
	cfg     *Config
	local   linkAddr
	buffers *sync.Pool      // of *[readAhead]byte
	raw     syscall.RawConn // nil where nothing can be written without waiting, as with TLS
	turn    sync.Mutex      // held by who writes
	until   time.Time       // gorilla's write deadline, which holds for its next write only

	backlog backlog.Reader // for the frames that the socket did not accept at once

	ahead *[readAhead]byte // nil while nothing is read ahead
	from  int
	to    int
	full  bool // the last read filled what it was given: more is waiting

	deadlineAt time.Time     // when the read deadline was set last
	pieces     atomic.Uint64 // of large frames that went out
	heard      atomic.Int64  // when anything came last, as mono.Now

	mu      sync.Mutex // guards closing; a read deadline is set under it
	closing bool
}

const (
	readAhead  = 32 << 10 // what is read at once from a connection that has much to say
	listenStep = time.Second
)

func newConn(raw net.Conn, cfg *Config, buffers *sync.Pool) *conn {
	c := &conn{Conn: raw, in: rawio.Of(raw), cfg: cfg, buffers: buffers}
	if socket, ok := raw.(syscall.Conn); ok {
		c.raw, _ = socket.SyscallConn() // without it all writes wait
	}
	return c
}

func newBuffer() any { return new([readAhead]byte) }

// Read reads through a shared buffer, because gorilla asks for small pieces. An idle connection must not hold such a buffer, so a TLS
// connection, which cannot wait without one, reads into p until a read fills it.
func (c *conn) Read(p []byte) (int, error) {
	_, borrows := c.in.(rawio.Borrower)
	if c.ahead == nil && (!borrows && !c.full || len(p) >= readAhead) {
		n, err := c.readRaw(p)
		c.full = n == len(p) && n > 0
		return n, err
	}
	if c.ahead == nil {
		n, err := c.readRaw(nil)
		if n == 0 {
			c.full = false
			return 0, err
		}
		c.to, c.full = n, n == readAhead
	}
	n := copy(p, c.ahead[c.from:c.to])
	if c.from += n; c.from == c.to {
		c.Reclaim()
	}
	return n, nil
}

// readOnce reads into p, or into a shared buffer if p is nil.
func (c *conn) readOnce(p []byte) (int, error) {
	if p != nil {
		return c.in.Read(p)
	}
	if in, ok := c.in.(rawio.Borrower); ok {
		return in.ReadBorrowed(c)
	}
	n, err := c.in.Read(c.Lend())
	if n == 0 {
		c.Reclaim()
	}
	return n, err
}

// readRaw reads what the client sends. Its silence counts from here on, since it
// may have spoken before and not been listened to, and while it takes a large
// frame no ping gets through to it.
func (c *conn) readRaw(p []byte) (int, error) {
	for {
		if now := time.Now(); now.Sub(c.deadlineAt) >= listenStep {
			c.deadlineAt = now
			if err := c.SetReadDeadline(now.Add(c.cfg.PongWait)); err != nil {
				return 0, err
			}
		}
		gone := c.pieces.Load()
		n, err := c.readOnce(p)
		if n > 0 {
			c.heard.Store(mono.Now())
		}
		if n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) || gone == c.pieces.Load() || c.isClosing() {
			return n, err
		}
		c.deadlineAt = time.Time{} // it takes something: wait as long again
	}
}

// Lend implements [rawio.Lender].
func (c *conn) Lend() []byte {
	if c.ahead == nil {
		c.ahead = c.buffers.Get().(*[readAhead]byte)
	}
	return c.ahead[:]
}

// Reclaim implements [rawio.Lender].
func (c *conn) Reclaim() {
	c.buffers.Put(c.ahead)
	c.ahead, c.from, c.to = nil, 0, 0
}

// SetReadDeadline implements net.Conn; a connection that is being closed keeps
// its last moment.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing {
		return nil
	}
	return c.Conn.SetReadDeadline(t)
}

// startClosing begins the closing, and reports whether it had not begun.
func (c *conn) startClosing() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	was := c.closing
	c.closing = true
	return !was
}

func (c *conn) isClosing() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closing
}

// Close ends the writing side and leaves the reading side for a moment (K4);
// finish is called when reading has ended.
func (c *conn) Close() error {
	if !c.startClosing() {
		return nil
	}
	half, ok := c.Conn.(interface{ CloseWrite() error })
	if !ok || half.CloseWrite() != nil {
		return c.Conn.Close()
	}
	return c.Conn.SetReadDeadline(time.Now().Add(c.cfg.CloseWait))
}

// finish closes the connection when the client has closed it, too, or when its
// last moment has passed.
func (c *conn) finish() {
	_ = c.Close() // it may be closed already
	for {
		if _, err := c.Conn.Read(c.Lend()); err != nil {
			break
		}
	}
	c.Reclaim()
	_ = c.Conn.Close()
}

// abort breaks the connection off, for a peer that takes nothing: what the kernel
// still holds for it is thrown away.
func (c *conn) abort() {
	c.startClosing()
	connlimit.Abort(c.Conn)
}
