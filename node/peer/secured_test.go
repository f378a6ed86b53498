package peer

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// counted counts the calls that would be system calls.
type counted struct {
	net.Conn
	reads, writes atomic.Int64
}

func (c *counted) Read(p []byte) (int, error)  { c.reads.Add(1); return c.Conn.Read(p) }
func (c *counted) Write(p []byte) (int, error) { c.writes.Add(1); return c.Conn.Write(p) }

func securedPipe(t *testing.T) (sender, receiver secured, sent, received *counted) {
	t.Helper()
	server, client := certificates(t)
	server.SessionTicketsDisabled = true // a pipe has no room for them
	client.InsecureSkipVerify = true
	a, b := net.Pipe()
	sent, received = &counted{Conn: a}, &counted{Conn: b}
	sender, receiver = secure(tls.Client, sent, client), secure(tls.Server, received, server)
	t.Cleanup(func() { sender.Close(); receiver.Close() })
	shaken := make(chan error, 1)
	go func() { shaken <- sender.HandshakeContext(t.Context()) }()
	if err := errors.Join(receiver.HandshakeContext(t.Context()), <-shaken); err != nil {
		t.Fatal(err)
	}
	sent.writes.Store(0)
	received.reads.Store(0)
	return sender, receiver, sent, received
}

func TestBulkTakesFewSystemCalls(t *testing.T) {
	sender, receiver, sent, received := securedPipe(t)
	const chunks = 8
	var sending sync.WaitGroup
	sending.Go(func() { sender.Write(make([]byte, chunks*bulkBytes)) }) // the reader notices a failure
	if _, err := io.ReadFull(receiver, make([]byte, chunks*bulkBytes)); err != nil {
		t.Fatal(err)
	}
	sending.Wait()
	if writes, reads := sent.writes.Load(), received.reads.Load(); writes != chunks || reads > 2*chunks {
		t.Errorf("%d chunks took %d writes and %d reads", chunks, writes, reads)
	}
	if receiver.below.in != nil || sender.below.gathered != nil {
		t.Error("an idle connection keeps a buffer")
	}
}

func TestIdleConnectionsReadWithoutBuffer(t *testing.T) {
	sender, receiver, _, _ := securedPipe(t)
	sender.Close()
	if _, err := receiver.Read(make([]byte, readBytes)); err == nil || receiver.below.readAhead.Load() {
		t.Errorf("gRPC would hold a buffer while it waits; the read gave %v", err)
	}
}

// TestWritesStayWhole has two goroutines write runs of their own byte, and reads them with buffers of any size.
func TestWritesStayWhole(t *testing.T) {
	sender, receiver, _, _ := securedPipe(t)
	sizes := []int{1, recordBytes, recordBytes + 1, bulkBytes, bulkBytes + 1, 3*bulkBytes - 7}
	var sending sync.WaitGroup
	defer sending.Wait()
	defer receiver.Close()
	for writer := range 2 {
		sending.Go(func() {
			for i, size := range sizes {
				sender.Write(bytes.Repeat([]byte{byte(2*i + writer)}, size)) // the reader notices a failure
			}
		})
	}
	rnd := rand.New(rand.NewPCG(1, 2))
	for range 2 * len(sizes) {
		first := make([]byte, 1)
		if _, err := io.ReadFull(receiver, first); err != nil {
			t.Fatal(err)
		}
		for left := sizes[first[0]/2] - 1; left > 0; {
			part := make([]byte, min(left, 1+rnd.IntN(2*idleReadBytes)))
			if _, err := io.ReadFull(receiver, part); err != nil || bytes.Count(part, first) != len(part) {
				t.Fatalf("write %d is mixed with another, or cut: %v", first[0], err)
			}
			left -= len(part)
		}
	}
}

// TestFailedWriteIsFinal: TLS has counted the records that were gathered, so nothing that follows them could be read.
func TestFailedWriteIsFinal(t *testing.T) {
	sender, receiver, _, _ := securedPipe(t)
	sender.SetWriteDeadline(time.Unix(1, 0))
	if n, err := sender.Write(make([]byte, bulkBytes)); n != 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("wrote %d bytes: %v", n, err)
	}
	sender.SetWriteDeadline(time.Time{})
	receiver.Close()
	if _, err := sender.Write([]byte("more")); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the next write gives %v", err)
	}
}
