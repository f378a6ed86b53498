package webhooks

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/net/webhooksig"
)

func postTo(t *testing.T, dialer *safedial.Dialer, url string) error {
	t.Helper()
	client := NewClient(dialer)
	defer client.CloseIdleConnections()
	w := &webhook.Webhook{Settings: webhook.Settings{URL: url}, Secret: webhooksig.NewSecret()}
	return post(t.Context(), client, w, newRequest("c-1", w, []chat.Entry{{Conv: "tea", Seq: 2, Type: chat.Message}}, false), time.Now())
}

func TestConnectionThatTheEndpointClosesIsNotAFailure(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if requests.Add(1) == 2 {
			panic(http.ErrAbortHandler) // like a keep-alive timeout that coincides with the request
		}
	}))
	defer server.Close()
	loopback, err := safedial.New("push.allow", []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	client := NewClient(loopback)
	defer client.CloseIdleConnections()
	w := &webhook.Webhook{Settings: webhook.Settings{URL: server.URL}, Secret: webhooksig.NewSecret()}
	for range 2 {
		if err := post(t.Context(), client, w, newRequest("c-1", w, []chat.Entry{{Conv: "tea", Seq: 2, Type: chat.Message}}, false), time.Now()); err != nil {
			t.Error(err)
		}
	}
}

func TestResponses(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "/", http.StatusTemporaryRedirect)
		case "/busy":
			w.Header().Set("Retry-After", "7")
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}))
	defer server.Close()
	loopback, err := safedial.New("push.allow", []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	if err := postTo(t, loopback, server.URL); err != nil {
		t.Error(err)
	}
	for path, want := range map[string]endpoint.StatusError{
		"/moved": {Status: http.StatusTemporaryRedirect}, "/busy": {Status: http.StatusTooManyRequests, RetryAfter: 7 * time.Second},
	} {
		if got, ok := errors.AsType[*endpoint.StatusError](postTo(t, loopback, server.URL+path)); !ok || *got != want {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
	}
	if err := postTo(t, safedial.PublicOnly(), server.URL+"/?key=hidden"); !errors.Is(err, safedial.ErrBlocked) || strings.Contains(err.Error(), "hidden") {
		t.Errorf("without push.allow: %v", err)
	}
}

// TestPublicHostsNeedHTTPS uses a dialer that resolves nothing and connects nowhere.
func TestPublicHostsNeedHTTPS(t *testing.T) {
	errDialed := errors.New("dialed")
	dialer := &safedial.Dialer{
		Resolve: func(context.Context, string) ([]netip.Addr, error) {
			return []netip.Addr{netip.MustParseAddr("2a00::1")}, nil
		},
		Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errDialed },
	}
	for url, want := range map[string]error{"http://receiver.test/": errPlainHTTP, "https://receiver.test/": errDialed} {
		if err := postTo(t, dialer, url); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", url, err, want)
		}
	}
}
