//go:build e2e

package web

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The overview page shows a cluster webhook, the event that blocks it, and then the lane that its receiver has stopped.
func TestConsoleShowsStoppedWebhook(t *testing.T) {
	t.Parallel()
	var status atomic.Int32
	status.Store(http.StatusUnprocessableEntity)
	gone := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }))
	t.Cleanup(gone.Close)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--push-allow", "127.0.0.1"}})
	n := c.Nodes[0]
	// The test server closes the idle connections of its own client.
	app, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret), HTTP: gone.Client()})
	if err != nil {
		t.Fatal(err)
	}
	if err := app.EnableChanges(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := app.PutWebhook(t.Context(), "archive", backend.WebhookSettings{URL: gone.URL, Lanes: 4}); err != nil {
		t.Fatal(err)
	}

	ops := open(chromium(t), t, n.URL()+"/console", laptop())
	signInWithToken(ops, c.AdminToken(t))
	call[string](ops, "says", ".card .state.ok", "Active")
	call[string](ops, "says", ".card td", "0 of 4")

	// A conversation belongs to one slot, so only one lane sends a request.
	ann := program(t, c, "ann")
	defer func() { _ = ann.Close() }()
	if _, err := ann.Create(t.Context(), client.Conversation{Conv: "tea"}); err != nil {
		t.Fatal(err)
	}

	call[string](ops, "says", ".card .cmd", "cluster webhook resume archive --skip-event tea/1")
	inspect(ops, "console with a failing event")

	status.Store(http.StatusGone)
	call[string](ops, "says", ".card .state.bad", "Stopped")
	call[string](ops, "says", ".card td", "1 of 4")
	call[string](ops, "says", ".card [lang=en]", "archive: the endpoint returned 410 Gone")
	inspect(ops, "console with a stopped webhook")
}
