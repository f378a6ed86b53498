package rawio

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"
)

func pair(t *testing.T) (a, b *net.TCPConn) {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if a, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr)); err == nil {
		b, err = l.AcceptTCP()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = a.Close(), b.Close() })
	return a, b
}

func TestTransferThroughAFullSocket(t *testing.T) {
	a, b := pair(t)
	if err := a.SetWriteBuffer(16 << 10); err != nil { // most writes are partial
		t.Fatal(err)
	}
	want := make([]byte, 1<<20)
	_, _ = rand.Read(want)
	go func() {
		defer a.Close()
		for chunk := range slices.Chunk(want, 60_001) {
			if n, err := Of(a).Write(chunk); n != len(chunk) || err != nil {
				t.Errorf("Write = %d, %v, want %d", n, err, len(chunk))
			}
		}
	}()
	var got bytes.Buffer
	if _, err := io.Copy(struct{ io.Writer }{&got}, Of(b)); err != nil || !bytes.Equal(got.Bytes(), want) {
		t.Errorf("received %d bytes that differ from the %d sent: %v", got.Len(), len(want), err)
	}
}

func TestErrorsMatchThoseOfTheConnection(t *testing.T) {
	for _, tt := range []struct {
		name        string
		fault       func(local, remote *net.TCPConn) error
		read, write error
	}{
		{"deadline", func(c, _ *net.TCPConn) error { return c.SetDeadline(time.Now()) }, os.ErrDeadlineExceeded, os.ErrDeadlineExceeded},
		{"closed", func(c, _ *net.TCPConn) error { return c.Close() }, net.ErrClosed, net.ErrClosed},
		{"end of stream", func(_, c *net.TCPConn) error { return c.CloseWrite() }, io.EOF, nil},
		{"reset", func(_, c *net.TCPConn) error { return errors.Join(c.SetLinger(0), c.Close()) }, syscall.ECONNRESET, syscall.EPIPE},
	} {
		local, remote := pair(t)
		c := Of(local)
		if err := tt.fault(local, remote); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, tt.read) {
			t.Errorf("%s: Read = %v, want %v", tt.name, err, tt.read)
		}
		if _, err := c.Write([]byte{1}); !errors.Is(err, tt.write) {
			t.Errorf("%s: Write = %v, want %v", tt.name, err, tt.write)
		}
	}
}

// lender reports each time that its buffer is returned.
type lender struct {
	buffer    [16]byte
	lent      bool
	reclaimed chan struct{}
}

func (l *lender) Lend() []byte {
	l.lent = true
	return l.buffer[:]
}

func (l *lender) Reclaim() {
	l.lent = false
	select {
	case l.reclaimed <- struct{}{}:
	default:
	}
}

func TestNoBufferIsHeldWhileWaiting(t *testing.T) {
	a, b := pair(t)
	in, ok := Of(b).(Borrower)
	if !ok {
		t.Skip("this platform reads through the net package")
	}
	l := &lender{reclaimed: make(chan struct{}, 1)}
	go func() {
		<-l.reclaimed
		_, _ = a.Write([]byte("hello"))
		_ = a.Close()
	}()
	if n, err := in.ReadBorrowed(l); err != nil || !l.lent || string(l.buffer[:n]) != "hello" {
		t.Errorf("got %q and the error %v; the buffer is lent: %v", l.buffer[:n], err, l.lent)
	}
	if n, err := in.ReadBorrowed(l); n != 0 || !errors.Is(err, io.EOF) || l.lent {
		t.Errorf("at the end, got %d bytes and the error %v; the buffer is lent: %v", n, err, l.lent)
	}
}
