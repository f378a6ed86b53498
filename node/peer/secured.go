package peer

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net"
	"slices"
	"sync"
	"sync/atomic"
)

// crypto/tls makes a system call for each record, and each may wake the other end. Files and snapshots go in larger steps.
const (
	recordBytes    = 16 << 10
	bulkBytes      = 128 << 10
	idleReadBytes  = 64 << 10 // with which gRPC and Raft wait on idle connections: only larger reads get a buffer
	recordsFraming = 1 << 10  // room for the headers and tags in bulkBytes
)

type bulkBuffer = [bulkBytes + recordsFraming]byte

var bulkBuffers = sync.Pool{New: func() any { return new(bulkBuffer) }}

// secured is a connection with TLS that moves many records with one system call, and closes at once.
type secured struct {
	*tls.Conn
	below *buffered
}

// secure puts TLS on a connection. side is [tls.Client] or [tls.Server].
func secure(side func(net.Conn, *tls.Config) *tls.Conn, raw net.Conn, conf *tls.Config) secured {
	below := &buffered{Conn: raw}
	return secured{side(below, conf), below}
}

// Close does not say goodbye, for which TLS would wait five seconds when the peer is cut off. All protocols of the port tell
// their own ends.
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

// buffered is the connection below TLS. It has buffers only while large reads or writes are under way.
type buffered struct {
	net.Conn

	readAhead atomic.Bool
	in        *bulkBuffer // TLS lets one goroutine read at a time
	unread    []byte      // of in

	whole    sync.Mutex // keeps the chunks of one write together
	mu       sync.Mutex // guards what follows: TLS also writes while it reads
	gathered []byte     // nil unless records are being gathered
	failed   error      // of a flush, after which records are missing that TLS takes for sent
}

// NetConn is the connection below.
func (b *buffered) NetConn() net.Conn { return b.Conn }

// Read implements [net.Conn].
func (b *buffered) Read(p []byte) (n int, err error) {
	if b.in == nil {
		if !b.readAhead.Load() {
			return b.Conn.Read(p)
		}
		b.in = bulkBuffers.Get().(*bulkBuffer)
		n, err = b.Conn.Read(b.in[:])
		b.unread = b.in[:n]
	}
	n = copy(p, b.unread)
	if b.unread = b.unread[n:]; len(b.unread) > 0 {
		return n, nil // a socket repeats its error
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
		return b.Conn.Write(p)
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
		_, b.failed = b.Conn.Write(b.gathered)
	}
	b.gathered = nil
	return b.failed
}

// withTLS is a connection that has TLS.
type withTLS interface {
	ConnectionState() tls.ConnectionState
	NetConn() net.Conn
}

// certificateOf gives the certificate of the other end, nil when it has shown none.
func certificateOf(c net.Conn) *x509.Certificate {
	if t, ok := c.(withTLS); ok {
		if chain := t.ConnectionState().PeerCertificates; len(chain) > 0 {
			return chain[0]
		}
	}
	return nil
}
