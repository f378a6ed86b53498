package ws_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// TestSentAwayOneByOne: of a long drain the first client goes at once, and the others are served
// until their moment, or for good when the drain is given up.
func TestSentAwayOneByOne(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	clients := map[*client]bool{}
	for _, device := range []string{"a", "b", "c"} {
		clients[n.login("ann", device)] = true
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	n.ws.Refuse(true)
	go func() {
		defer close(done)
		n.ws.SendAway(ctx, 1000*time.Hour)
	}()
	// dropGone pings all clients, and drops those that get a bye instead of a pong.
	dropGone := func() {
		for c := range clients {
			c.got = nil
			_ = c.conn.WriteMessage(websocket.TextMessage, []byte(`{"type":"ping"}`)) // it may be closed
			if last := c.find(func(r *wire.Reply) bool { return r.Type == wire.Pong || r.Type == wire.Bye }); last.Type == wire.Bye {
				_ = c.conn.Close()
				delete(clients, c)
			}
		}
	}
	late := time.After(sessiontest.Wait)
	for n.ws.Len() == 3 {
		select {
		case <-late:
			t.Fatal("nobody has gone")
		case <-time.After(time.Millisecond):
			dropGone()
		}
	}
	if w := n.upgrade(t); w.Code != http.StatusServiceUnavailable {
		t.Errorf("a new connection got %d, want 503", w.Code)
	}
	cancel()
	<-done
	n.ws.Refuse(false)
	dropGone()
	if len(clients) != 2 || n.ws.Len() != 2 {
		t.Errorf("%d of 3 are served, want 2", len(clients))
	}
	n.login("bob", "d")
}
