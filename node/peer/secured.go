package peer

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/internal/tuning/rawio"
)

// Buffer sizes. Package crypto/tls makes one system call for each TLS record, and each call may wake the receiver.
// Files and snapshots are therefore transferred in batches of several records.
const (
	recordBytes    = 16 << 10
	bulkBytes      = 128 << 10
	idleReadBytes  = 64 << 10 // read size of idle gRPC and Raft connections; only larger reads are buffered
	recordsFraming = 1 << 10  // space for the record headers and tags of bulkBytes
)

type bulkBuffer = [bulkBytes + recordsFraming]byte

var bulkBuffers = sync.Pool{New: func() any { return new(bulkBuffer) }}

// secured is a TLS connection that transfers many TLS records per system call, and whose Close never blocks.
type secured struct {
	*tls.Conn
	below *buffered
}

// secure wraps a connection in TLS. The argument `side` is [tls.Client] or [tls.Server].
func secure(side func(net.Conn, *tls.Config) *tls.Conn, raw net.Conn, conf *tls.Config) secured {
	below := &buffered{Conn: raw, socket: rawio.Of(raw)}
	return secured{side(below, conf), below}
}

// Close closes the connection without sending the TLS close_notify alert, because sending it could block for five
// seconds if the peer is unreachable. The alert is not needed, because every protocol on the peer port detects
// truncated data on its own.
func (s secured) Close() error { return s.below.Close() }

// Read implements [net.Conn].
func (s secured) Read(p []byte) (int, error) {
	s.below.readAhead.Store(len(p) > idleReadBytes)
	return s.Conn.Read(p)
}

// Write implements [net.Conn].
func (s secured) Write(p []byte) (written int, err error) {
	s.below.whole.Lock()
	defer s.below.whole.Unlock()
	if len(p) <= recordBytes {
		return s.Conn.Write(p)
	}
	buf := bulkBuffers.Get().(*bulkBuffer)
	defer bulkBuffers.Put(buf)
	for chunk := range slices.Chunk(p, bulkBytes) {
		s.below.gather(buf[:0])
		_, err = s.Conn.Write(chunk)
		if err = cmp.Or(err, s.below.flush()); err != nil {
			return written, err
		}
		written += len(chunk)
	}
	return written, nil
}

// buffered is the connection underneath TLS. It holds buffers only during large reads and writes.
type buffered struct {
	net.Conn
	socket io.ReadWriter // reads and writes Conn

	readAhead atomic.Bool
	in        *bulkBuffer // needs no lock, because TLS serializes reads
	unread    []byte      // the part of the buffer `in` that has not been read yet

	whole    sync.Mutex // keeps the chunks of one write together
	mu       sync.Mutex // guards the fields below, because TLS also writes during reads
	gathered []byte     // nil unless records are being gathered
	failed   error      // error of a failed flush; the flush lost records that TLS considers sent
}

// NetConn returns the underlying connection.
func (b *buffered) NetConn() net.Conn { return b.Conn }

// Read implements [net.Conn].
func (b *buffered) Read(p []byte) (n int, err error) {
	if b.in == nil {
		if !b.readAhead.Load() {
			return b.socket.Read(p)
		}
		b.in = bulkBuffers.Get().(*bulkBuffer)
		n, err = b.socket.Read(b.in[:])
		b.unread = b.in[:n]
	}
	n = copy(p, b.unread)
	if b.unread = b.unread[n:]; len(b.unread) > 0 {
		return n, nil // the socket returns any error again on the next read
	}
	bulkBuffers.Put(b.in)
	b.in, b.unread = nil, nil
	return n, err
}

// Write implements [net.Conn].
func (b *buffered) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.failed != nil:
		return 0, b.failed
	case b.gathered == nil:
		return b.socket.Write(p)
	}
	b.gathered = append(b.gathered, p...)
	return len(p), nil
}

func (b *buffered) gather(into []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gathered = into
}

func (b *buffered) flush() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.gathered) > 0 {
		_, b.failed = b.socket.Write(b.gathered)
	}
	b.gathered = nil
	return b.failed
}

// withTLS is a connection that has TLS.
type withTLS interface {
	ConnectionState() tls.ConnectionState
	NetConn() net.Conn
}

// certificateOf returns the certificate of the remote side of the connection, or nil if the remote side has not
// presented one.
func certificateOf(c net.Conn) *x509.Certificate {
	if t, ok := c.(withTLS); ok {
		if chain := t.ConnectionState().PeerCertificates; len(chain) > 0 {
			return chain[0]
		}
	}
	return nil
}
