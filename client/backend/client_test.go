package backend_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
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

// Callers send in rounds, and the node answers only when all requests of a round have arrived. Later rounds reuse the connections of the first.
func TestConcurrentCallersKeepTheirConnections(t *testing.T) {
	const callers, rounds = 16, 10
	var arrived sync.WaitGroup
	peers := make(chan string, callers*rounds)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peers <- r.RemoteAddr
		arrived.Done()
		arrived.Wait()
		_, _ = io.WriteString(w, "{}")
	}))
	defer node.Close()
	app, err := backend.New(backend.Config{Addresses: []string{node.URL}, Token: client.StaticToken("token")})
	if err != nil {
		t.Fatal(err)
	}
	for range rounds {
		arrived.Add(callers)
		var done sync.WaitGroup
		for range callers {
			done.Go(func() {
				if err := app.Do(t.Context(), backend.Request{Path: "/v1/me"}, nil); err != nil {
					t.Error(err)
				}
			})
		}
		done.Wait()
	}
	connections := map[string]bool{}
	for range callers * rounds {
		connections[<-peers] = true
	}
	if len(connections) > 2*callers { // net/http drops a connection whose writer is slow to report
		t.Errorf("%d callers have opened %d connections", callers, len(connections))
	}
}

// A program replaces the default transport after it has created its client. Only that transport trusts the node's certificate.
func TestReplacedDefaultTransportIsUsed(t *testing.T) {
	node := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer node.Close()
	app, err := backend.New(backend.Config{Addresses: []string{node.URL}, Token: client.StaticToken("token")})
	if err != nil {
		t.Fatal(err)
	}
	for _, transport := range []*http.RoundTripper{&http.DefaultTransport, &http.DefaultClient.Transport} {
		standard := *transport
		*transport = node.Client().Transport
		if err := app.Do(t.Context(), backend.Request{Method: http.MethodPost, Path: "/v1/marks"}, nil); err != nil {
			t.Error(err)
		}
		*transport = standard
	}
}
