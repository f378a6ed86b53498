//go:build e2e

package nodetest

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	fileLimit     = 128
	filesLeft     = 30 // of the limit, for storage
	leakedSockets = 300
)

// TestLeakedConnections opens more connections than the node may open files, and leaves them
// there. The node goes on, tells who gets no place, and answers those who supervise it.
func TestLeakedConnections(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Under: []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d; exec "$@"`, fileLimit), "sh"}})
	n, r := c.Nodes[0], newRoom(t, c)
	r.create("tea", "ann")
	get := func(path string, headers ...string) string {
		return "GET " + path + " HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer " + r.tokenOf("ann") + "\r\n" + strings.Join(headers, "\r\n") + "\r\n\r\n"
	}
	for _, tt := range []struct {
		name, addr, says string
		busy             bool // they have requests, and keep their places
	}{
		{name: "silent", addr: n.Client},
		{name: "half a request", addr: n.Client, says: "GET / HTTP/1.1\r\nHo"},
		{name: "long polls", addr: n.Client, says: get("/v1/conversations/tea/entries?after=1000&wait=60s"), busy: true},
		{name: "sockets", addr: n.Client, busy: true, says: get("/v1/ws", "Upgrade: websocket", "Connection: Upgrade",
			"Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==")},
		{name: "silent strangers at the peer port", addr: n.Peer},
		{name: "strangers at the peer port", addr: n.Peer, says: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			leaked := leak(t, tt.addr, tt.says)
			// First, since the node ends sockets without a hello after ten seconds.
			clustertest.Until(t, "an answer that fits", func() error {
				status, body, err := r.try(http.MethodGet, n, "/v1/conversations/tea", "ann", "", nil)
				if err == nil && tt.busy != (status == http.StatusServiceUnavailable && strings.Contains(string(body), `"busy"`)) {
					err = fmt.Errorf("%d %s", status, body)
				}
				return err
			})
			for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
				if _, err := c.Get(n.URL()+path, ""); err != nil {
					t.Errorf("%s: %v", path, err)
				}
			}
			if _, err := c.Report(t, n); err != nil {
				t.Errorf("status: %v", err)
			}
			files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", n.PID()))
			if err != nil || len(files) > fileLimit-filesLeft {
				t.Errorf("%d of %d files are open, %v", len(files), fileLimit, err)
			}
			for _, conn := range leaked {
				conn.Close()
			}
			r.send(on(n), "tea", "ann", "after "+tt.name)
		})
	}
	if code := n.Stop(t); code != 0 {
		t.Errorf("stop: %d\n%s", code, n.Tail(10))
	}
}

// leak opens connections that say something, or nothing, and reads no answers.
func leak(t *testing.T, addr, says string) []net.Conn {
	t.Helper()
	var all []net.Conn
	for range leakedSockets {
		conn, err := net.DialTimeout("tcp", addr, 30*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, conn)
		t.Cleanup(func() { conn.Close() })
		if _, err := io.WriteString(conn, says); err != nil && !errors.Is(err, net.ErrClosed) {
			t.Logf("one was refused before it spoke: %v", err)
		}
	}
	return all
}
