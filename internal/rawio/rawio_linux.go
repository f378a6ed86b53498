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
	n     int
	errno syscall.Errno
	try   func(fd uintptr) (done bool)
}

var calls = sync.Pool{New: func() any {
	c := new(call)
	c.try = func(fd uintptr) bool {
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
	return c
}}

func (c *conn) do(op string, trap uintptr, wait func(func(uintptr) bool) error, p []byte) (int, error) {
	k := calls.Get().(*call)
	defer calls.Put(k)
	k.trap, k.p, k.n, k.errno = trap, p, 0, 0
	err := wait(k.try)
	k.p = nil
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
	n, err := c.do("read", syscall.SYS_READ, c.raw.Read, p)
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
	return c.do("write", syscall.SYS_WRITE, c.raw.Write, p)
}
