package node

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestLimitsCountBehindProxies: each user and each address has limits of its own, also when all
// requests come from a proxy.
func TestLimitsCountBehindProxies(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	c.Proxies = []string{"127.0.0.0/8"}
	c.Limits = Limits{Upgrades: 1, Writes: 1, BadTokens: 2, Connections: 77}
	n := start(t, c)
	defer func() {
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	ann := newUser(t, n, c)
	if _, metrics := ann.do("GET", "/metrics", ""); !strings.Contains(metrics, "chatnode_connections_max 77\n") {
		t.Error("the metrics do not show limits.connections as the limit in force")
	}
	refused := func(resp *http.Response, body string) bool {
		t.Helper()
		if resp.StatusCode != http.StatusTooManyRequests {
			return false
		}
		if resp.Header.Get("Retry-After") == "" || !strings.Contains(body, "rate_limited") {
			t.Errorf("a refusal without a time: %v %s", resp.Header, body)
		}
		return true
	}
	repeatUntilLimited := func(what string, most int, try func(i int) (*http.Response, string)) {
		t.Helper()
		for i := range most {
			if refused(try(i)) {
				return
			}
		}
		t.Errorf("%s: %d attempts and no refusal", what, most)
	}

	repeatUntilLimited("bad tokens", 20, func(int) (*http.Response, string) {
		return ann.do("GET", "/v1/feed", "", "Authorization", "Bearer x.y.z", "X-Forwarded-For", "203.0.113.1")
	})
	if resp, body := ann.do("GET", "/v1/feed", "", "X-Forwarded-For", "203.0.113.2"); refused(resp, body) {
		t.Error("another address has to wait, too")
	}
	repeatUntilLimited("upgrades", 50, func(int) (*http.Response, string) {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, ann.base+"/v1/ws", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header = http.Header{
			"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"},
			"Sec-Websocket-Key": {"dGhlIHNhbXBsZSBub25jZQ=="}, "X-Forwarded-For": {"203.0.113.3"},
		}
		resp, err := http.DefaultTransport.RoundTrip(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close() // a socket has no end that could be read
		if resp.StatusCode == http.StatusSwitchingProtocols {
			return resp, ""
		}
		body, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Error(err)
		}
		return resp, string(body)
	})
	repeatUntilLimited("writes", 200, func(i int) (*http.Response, string) {
		return ann.do("POST", "/v1/conversations", fmt.Sprintf(`{"conv":"c%d","kind":"group"}`, i),
			"Idempotency-Key", fmt.Sprintf("00000000-0000-4000-8000-%012d", i))
	})
	if resp, body := ann.do("GET", "/v1/conversations/c0", ""); resp.StatusCode != http.StatusOK {
		t.Errorf("reading is limited, too: %s", body)
	}
}
