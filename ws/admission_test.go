package ws_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/ws"
)

// TestSilentConnectionsGiveWay: who says no hello keeps others out for a second, and then has to go
// for them. Who has been welcomed does not count.
func TestSilentConnectionsGiveWay(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *ws.Config, _ *session.Config) { c.GreetingsMax = 1 })
	ann := n.login("ann", "a")
	ann.write(`{"type":"ping","ref":1}`)
	ann.answer(1) // the node has done with the hello
	began := time.Now()
	silent := n.dial(nil)
	late := time.After(sessiontest.Wait)
	for w := n.upgrade(t); w.Code != http.StatusOK; w = n.upgrade(t) { // nothing is recorded of one that is let in
		if w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" {
			t.Fatalf("beside a new connection another one got %d, want 503 and when to come back", w.Code)
		}
		select {
		case <-late:
			t.Fatal("the silent connection keeps its place")
		case <-time.After(10 * time.Millisecond):
		}
	}
	if took := time.Since(began); took < time.Second {
		t.Errorf("another connection was let in after %v, want a second at least", took)
	}
	if got := silent.closeCode(); got != 4010 {
		t.Errorf("the silent one was closed with %d, want 4010", got)
	}
}
