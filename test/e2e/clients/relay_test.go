//go:build e2e

package clients

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// relay forwards TCP connections to nodes, and records what the nodes send. WebSocket servers do not mask their frames, so a test can
// search the records for JSON without relying on the client's own report.
type relay struct {
	mu      sync.Mutex
	records []*bytes.Buffer // one for each connection, oldest first
	muted   int             // the output of this many of the oldest connections is dropped
}

// to returns a WebSocket URL that leads to the node.
func (r *relay) to(t *testing.T, n *clustertest.Node) string {
	t.Helper()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	var running sync.WaitGroup
	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { r.forward(client, strings.TrimPrefix(n.URL(), "http://")) })
		}
	})
	t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	return "ws://" + listener.Addr().String() + "/v1/ws"
}

func (r *relay) forward(client net.Conn, address string) {
	defer client.Close()
	node, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	r.mu.Lock()
	index := len(r.records)
	r.records = append(r.records, new(bytes.Buffer))
	r.mu.Unlock()
	var upstream sync.WaitGroup
	upstream.Go(func() {
		_, _ = io.Copy(node, client) // either end may close first
		node.Close()
	})
	for buf := make([]byte, 32<<10); err == nil; {
		var n int
		n, err = node.Read(buf)
		r.mu.Lock()
		r.records[index].Write(buf[:n])
		muted := index < r.muted
		r.mu.Unlock()
		if !muted {
			_, _ = client.Write(buf[:n]) // after a failure, the other direction closes the node's connection
		}
	}
	client.Close()
	upstream.Wait()
}

// mute drops all further output of the open connections, without closing them.
func (r *relay) mute() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.muted = len(r.records)
}

// count returns how often the text was sent in total, and on the connection that had it most often.
func (r *relay) count(text string) (total, most int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, record := range r.records {
		n := bytes.Count(record.Bytes(), []byte(text))
		total, most = total+n, max(most, n)
	}
	return total, most
}

// sees waits until the nodes have sent the text at least n times.
func (r *relay) sees(t *testing.T, text string, n int) {
	t.Helper()
	clustertest.Until(t, text, func() error {
		if total, _ := r.count(text); total < n {
			return fmt.Errorf("sent %d times, want %d", total, n)
		}
		return nil
	})
}
