package ws_test

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/ws"
)

// stuck is the writer of an answer whose client takes nothing, not even that it
// was let in.
type stuck struct {
	*httptest.ResponseRecorder
	conn net.Conn
}

func (s *stuck) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return s.conn, bufio.NewReadWriter(bufio.NewReader(s.conn), bufio.NewWriter(s.conn)), nil
}

// upgrade asks for a WebSocket over a line on which nothing gets through.
func (n *node) upgrade(t *testing.T) *httptest.ResponseRecorder {
	t.Helper()
	here, there := net.Pipe()
	t.Cleanup(func() { _ = here.Close() })
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, n.http.URL, nil)
	for k, v := range map[string]string{
		"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
		"Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA==",
	} {
		r.Header.Set(k, v)
	}
	w := httptest.NewRecorder()
	n.ws.ServeHTTP(&stuck{w, there}, r)
	return w
}

// TestUpgradesThatHangAreCountedAndEnd: a client that does not take the answer to
// its upgrade has a place like any other, and holds up neither the others nor the
// stop of the node.
func TestUpgradesThatHangAreCountedAndEnd(t *testing.T) {
	n := start(t, func(c *ws.Config, _ *session.Config) { c.ConnectionsMax = 2 })
	for range 2 {
		n.upgrade(t)
	}
	if w := n.upgrade(t); w.Code != http.StatusServiceUnavailable {
		t.Errorf("a third connection of two got %d, want 503", w.Code)
	}
	now, cancel := context.WithCancel(t.Context())
	cancel()
	gone := make(chan struct{})
	go func() {
		n.ws.Drain(now, 0)
		close(gone)
	}()
	select {
	case <-gone:
	case <-time.After(sessiontest.Wait):
		t.Fatal("the server waits for upgrades that do not come through")
	}
}
