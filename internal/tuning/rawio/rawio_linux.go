package rawio

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// bytesMax bounds the time for which a call keeps the scheduler and the garbage collector waiting.
const bytesMax = 64 << 10

// Of returns a reader and writer that behave like those of c, including deadlines. A type that embeds a socket must not override them.
func Of(c net.Conn) io.ReadWriter {
	socket, ok := c.(syscall.Conn)
	if !ok {
		return c
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return c
	}
	return &conn{c, raw}
}

type conn struct {
	plain net.Conn
	raw   syscall.RawConn
}

// call is one read or write. Calls are pooled, because a closure would be allocated each time.
type call struct {
	trap  uintptr
	p     []byte
	from  Lender // supplies p for each attempt to read; may be nil
	n     int
	errno syscall.Errno
	try   func(fd uintptr) (done bool)
}

var calls = sync.Pool{New: func() any {
	c := new(call)
	c.try = func(fd uintptr) bool {
		if c.from == nil {
			return c.transfer(fd)
		}
		c.p = c.from.Lend()
		done := c.transfer(fd)
		if c.n == 0 {
			c.p = nil
			c.from.Reclaim()
		}
		return done
	}
	return c
}}

// transfer reads or writes as much as the socket allows, and reports whether the call is complete.
func (c *call) transfer(fd uintptr) (done bool) {
	for {
		n, _, errno := syscall.RawSyscall(c.trap, fd, uintptr(unsafe.Pointer(&c.p[c.n])), uintptr(len(c.p)-c.n))
		switch errno {
		case syscall.EINTR:
		case syscall.EAGAIN:
			return false
		case 0:
			if c.n += int(n); c.trap == syscall.SYS_READ || c.n == len(c.p) {
				return true
			}
		default:
			c.errno = errno
			return true
		}
	}
}

func (c *conn) do(op string, trap uintptr, wait func(func(uintptr) bool) error, p []byte, from Lender) (int, error) {
	k := calls.Get().(*call)
	defer calls.Put(k)
	k.trap, k.p, k.from, k.n, k.errno = trap, p, from, 0, 0
	err := wait(k.try)
	k.p, k.from = nil, nil
	if k.errno != 0 {
		err = &net.OpError{Op: op, Net: "tcp", Source: c.plain.LocalAddr(), Addr: c.plain.RemoteAddr(), Err: os.NewSyscallError(op, k.errno)}
	}
	return k.n, err
}

// Read implements [io.Reader].
func (c *conn) Read(p []byte) (int, error) {
	if len(p) == 0 || len(p) > bytesMax {
		return c.plain.Read(p)
	}
	return c.read(p, nil)
}

// ReadBorrowed implements [Borrower].
func (c *conn) ReadBorrowed(l Lender) (int, error) { return c.read(nil, l) }

func (c *conn) read(p []byte, from Lender) (int, error) {
	n, err := c.do("read", syscall.SYS_READ, c.raw.Read, p, from)
	if n == 0 && err == nil {
		err = io.EOF
	}
	return n, err
}

// Write implements [io.Writer].
func (c *conn) Write(p []byte) (int, error) {
	if len(p) == 0 || len(p) > bytesMax {
		return c.plain.Write(p)
	}
	return c.do("write", syscall.SYS_WRITE, c.raw.Write, p, nil)
}
