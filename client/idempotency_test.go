package client_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

func TestRetriesReuseTheirKey(t *testing.T) {
	t.Parallel()
	keys := make(chan string, 3)
	cl, urls := newCluster(t, 1)
	cl.setScript(func(p *peer, req *request) bool {
		if req.Type != wire.Set {
			return false
		}
		keys <- req.ID.String()
		if len(keys) == 1 {
			p.refuse(req.Ref, chat.Busy, 1)
		} else {
			p.reply(&wire.Reply{Type: wire.Marked, Ref: req.Ref})
		}
		return true
	})
	base, _ := client.BaseURL(urls[0])
	target, _ := url.Parse(base)
	routes := http.NewServeMux()
	routes.Handle("/", httputil.NewSingleHostReverseProxy(target))
	routes.HandleFunc("DELETE /", func(w http.ResponseWriter, r *http.Request) {
		keys <- r.Header.Get("Idempotency-Key")
		if len(keys) == 1 {
			http.Error(w, `{"code":"unavailable"}`, http.StatusServiceUnavailable)
		}
	})
	node := httptest.NewServer(routes)
	t.Cleanup(node.Close)
	c := dial(t, []string{node.URL}, config())
	for name, change := range map[string]func() error{
		"WebSocket": func() error { return c.Mute(within(t), "tea", time.Time{}) },
		"HTTP":      func() error { return c.DeletePushSubscription(within(t)) },
	} {
		for range 2 {
			if err := change(); err != nil {
				t.Fatal(name, err)
			}
		}
		if first, retry, next := <-keys, <-keys, <-keys; retry != first || next == first {
			t.Errorf("%s: a request, its retry and the next request have the keys %q, %q and %q", name, first, retry, next)
		}
	}
}
