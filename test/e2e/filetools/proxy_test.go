//go:build e2e

package filetools

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// startNginx runs nginx with a configuration that listens at address, until the test ends.
func startNginx(t *testing.T, address, conf string) {
	t.Helper()
	nginx, err := launch.Nginx(t.Context(), t.TempDir(), address, 1, conf)
	if errors.Is(err, launch.ErrNoNginx) {
		require.Missing(t, "nginx")
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nginx.Stop(clustertest.Patience) })
}

// shippedNginx runs deploy/proxy/nginx.conf without TLS in front of a cluster, and returns its address.
func shippedNginx(t *testing.T, c *clustertest.Cluster) string {
	t.Helper()
	var servers []string
	for _, n := range c.Nodes {
		servers = append(servers, n.Client)
	}
	return shippedNginxFor(t, servers)
}

func shippedNginxFor(t *testing.T, servers []string) string {
	t.Helper()
	file, err := os.ReadFile("../../../deploy/proxy/nginx.conf")
	if err != nil {
		t.Fatal(err)
	}
	address := clustertest.Addr(t)
	conf := strings.Replace(regexp.MustCompile(`ssl_.*;`).ReplaceAllString(string(file), ""), "443 ssl", address, 1)
	for i, server := range servers {
		conf = strings.ReplaceAll(conf, fmt.Sprintf("chat%d:7400", i+1), server)
	}
	startNginx(t, address, conf)
	return address
}

// TestShippedNginxRepeatsSafeWrites checks which writes nginx passes to the next node after a 503, and that they arrive unchanged.
func TestShippedNginxRepeatsSafeWrites(t *testing.T) {
	t.Parallel()
	const key, messages = "0b9e4d52-3c7a-4f16-8d2e-5a6b7c8d9e0f", "/v1/conversations/tea/messages"
	var seen sync.Map
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		size, _ := io.Copy(io.Discard, r.Body)
		request := fmt.Sprintf("%s %s %d %s", r.Method, r.URL, size, r.Header.Get("Idempotency-Key"))
		if _, repeated := seen.LoadOrStore(request, true); !repeated {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, request)
	}))
	t.Cleanup(node.Close)
	at := node.Listener.Addr().String()
	address := shippedNginxFor(t, []string{at, at, at})
	for _, tt := range []struct {
		method, path, key, wantKey string
		size, want                 int
	}{
		{"POST", messages, key, key, 50_000, 200},
		{"PATCH", messages + "/2", `"` + key + `"`, `"` + key + `"`, 10, 200},
		{"PUT", "/v1/conversations/tea/draft", "", "", 50_000, 200},
		{"POST", "/v1/login", "", "", 10, 200},
		{"POST", "/hooks/tea/secret", "", "[0-9a-f]{32}", 200_000, 200},
		{"POST", "/hooks/tea/secret", "own", "own", 10, 200},
		{"POST", "/v1/admin/groups/add", "", "", 10, 503},
		{"POST", "/v1/files/tea", key, key, 200_000, 503}, // uploads are streamed
	} {
		req, err := http.NewRequestWithContext(t.Context(), tt.method, "http://"+address+tt.path, strings.NewReader(strings.Repeat("x", tt.size)))
		if err != nil {
			t.Fatal(err)
		}
		if tt.key != "" {
			req.Header.Set("Idempotency-Key", tt.key)
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		got, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		want := fmt.Sprintf("^%s %s %d %s$", tt.method, tt.path, tt.size, tt.wantKey)
		if resp.StatusCode != tt.want || !regexp.MustCompile(want).Match(got) {
			t.Errorf("status %d for %q, want %d for %s", resp.StatusCode, got, tt.want, want)
		}
	}
}

// TestShippedNginxFailover checks that nginx avoids a node that is draining or down, but keeps serving when only one user's requests fail.
func TestShippedNginxFailover(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	ann, bob := c.Token(t, "ann"), c.Token(t, "bob")
	call := func(address, method, path, token string) int {
		req, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+token)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		_, _ = io.Copy(io.Discard, resp.Body)
		return resp.StatusCode
	}
	expectService := func(situation, address string) {
		t.Helper()
		for range 2 * len(c.Nodes) { // so that every node has its turn
			socket, resp, err := websocket.DefaultDialer.DialContext(t.Context(), "ws://"+address+"/v1/ws", nil)
			if err != nil {
				t.Fatalf("%s: WebSocket handshake: %v: %+v", situation, err, resp)
			}
			_, _ = resp.Body.Close(), socket.Close()
			if status := call(address, http.MethodGet, "/v1/sign-in", bob); status != http.StatusOK {
				t.Fatalf("%s: status %d, want 200", situation, status)
			}
		}
	}
	check := func(situation string) {
		t.Helper()
		address := shippedNginx(t, c) // a new nginx has not marked any node as failed
		expectService(situation, address)
		for range 3 {
			const beyondHead = "/v1/conversations/tea/messages?consistency=stale&min_seq=999"
			if status := call(address, http.MethodGet, beyondHead, ann); status != http.StatusServiceUnavailable && status != http.StatusBadGateway {
				t.Fatalf("%s: a read beyond the latest entry returned status %d, want it to fail on every node", situation, status)
			}
		}
		expectService(situation+", after another user's requests failed", address)
	}

	check("all nodes are healthy")
	n := c.Nodes[0]
	if _, stderr, code := clustertest.Run(t, "nodes", "drain", n.ID, "--addr", n.URL(), "--auth-secret-file", c.SecretFile()); code != 0 {
		t.Fatal(stderr)
	}
	wait.True(t, "the node drains", func() bool { return call(n.Client, http.MethodGet, "/readyz", "") == http.StatusServiceUnavailable })
	check("a node is draining")
	n.Kill(t)
	check("a node is down")
}
