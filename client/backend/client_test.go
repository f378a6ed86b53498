package backend_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
)

func TestRedirectedWriteIsNotASuccess(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, `{"conv":"tea"}`) }))
	defer node.Close()
	proxy := httptest.NewServer(http.RedirectHandler(node.URL, http.StatusMovedPermanently))
	defer proxy.Close()
	app, err := backend.New(backend.Config{Addresses: []string{proxy.URL}, Token: client.StaticToken("token"), HTTP: proxy.Client()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := app.DeleteConversation(t.Context(), "tea"); chat.CodeOf(err) != chat.Invalid || !strings.Contains(err.Error(), "redirected") {
		t.Errorf("DeleteConversation = %v, want an error about the redirect", err)
	}
}

func TestRetriesReuseTheirKey(t *testing.T) {
	keys := make(chan string, 3)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		keys <- r.Header.Get("Idempotency-Key")
		if len(keys) == 1 {
			http.Error(w, `{"code":"unavailable"}`, http.StatusServiceUnavailable)
		}
	}))
	defer node.Close()
	app, err := backend.New(backend.Config{Addresses: []string{node.URL}, Token: client.StaticToken("token"), HTTP: node.Client()})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := app.EnableChanges(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if first, retry, next := <-keys, <-keys, <-keys; retry != first || next == first {
		t.Errorf("a request, its retry and the next request have the keys %q, %q and %q", first, retry, next)
	}
}
