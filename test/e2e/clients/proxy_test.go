//go:build e2e

package clients

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestCommandsBehindProxies: a site has the node below a path of its own, and the
// way there leads through the proxy of the user's network. Commands that use HTTP
// and those that use a WebSocket take both alike.
func TestCommandsBehindProxies(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{})
	node, err := url.Parse(c.Nodes[0].URL())
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/chat/", http.StripPrefix("/chat", httputil.NewSingleHostReverseProxy(node)))
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	way := newForwarder(t, site.Listener.Addr().String())

	run := func(env string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(within(t), clustertest.Binary(t), args...)
		cmd.Env = append(os.Environ(), "CHATNODE_AUTH_SECRET="+clustertest.Secret, "CHATNODE_USER=ann", env)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %v: %v\n%s", env, args, err, out)
		}
		return string(out)
	}
	tests := []struct {
		name, address, env string
		asked              string // of the network's proxy
	}{
		{"below a path", site.URL + "/chat", "", ""},
		{"below a path with a slash", site.URL + "/chat/", "", ""},
		{"the URL of the socket", "ws" + strings.TrimPrefix(site.URL, "http") + "/chat/v1/ws", "", ""},
		{"through a proxy", "http://node.example/chat", "HTTP_PROXY=" + way.URL, "node.example:80"},
	}
	for i, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			name := conv(i)
			if got := run(tt.env, "send", string(name), "hello", "--create", "--addr", tt.address); strings.TrimSpace(got) != "2" {
				t.Errorf("send printed %q, want the seq 2", got)
			}
			if got := run(tt.env, "tail", string(name), "--addr", tt.address); !strings.Contains(got, "hello") {
				t.Errorf("tail printed %q", got)
			}
			if got := run(tt.env, "status", "--addr", tt.address); !strings.Contains(got, "healthy") {
				t.Errorf("status printed %q", got)
			}
			if asked := way.takeAsked(); (tt.asked != "") != (asked["CONNECT "+tt.asked] && asked["GET http://node.example/chat/v1/admin/status"]) {
				t.Errorf("the proxy was asked for %v", asked)
			}
		})
	}
}

// forwarder is a proxy of a network, for which every name is one site.
type forwarder struct {
	*httptest.Server
	site string

	mu    sync.Mutex // guards what follows
	asked map[string]bool
}

func newForwarder(t *testing.T, site string) *forwarder {
	t.Helper()
	f := &forwarder{site: site, asked: make(map[string]bool)}
	f.Server = httptest.NewServer(f)
	t.Cleanup(f.Close)
	return f
}

func (f *forwarder) takeAsked() map[string]bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	asked := f.asked
	f.asked = make(map[string]bool)
	return asked
}

func (f *forwarder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	f.asked[r.Method+" "+r.RequestURI] = true
	f.mu.Unlock()
	if r.Method != http.MethodConnect {
		(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.Out.URL.Host = f.site }}).ServeHTTP(w, r)
		return
	}
	there, err := net.Dial("tcp", f.site)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer there.Close()
	here, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer here.Close()
	if _, err := io.WriteString(here, "HTTP/1.1 200 OK\r\n\r\n"); err != nil {
		return
	}
	var back sync.WaitGroup
	back.Go(func() {
		_, _ = io.Copy(here, there) // either end may close first
		_ = here.Close()
	})
	_, _ = io.Copy(there, here)
	_ = there.Close()
	back.Wait()
}
