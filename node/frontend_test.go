package node

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

func startFrontend(t *testing.T, c Config, peers ...string) *Frontend {
	t.Helper()
	c.NodeID, c.DataDir = "", ""
	f, err := NewFrontend(t.Context(), c, Options{Peers: peers}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := f.Stop(t.Context()); err != nil && t.Context().Err() == nil {
			t.Error(err)
		}
	})
	return f
}

// TestFrontendsCostTheMetaGroupNothing: they come, serve and go, and group 0 has no entry more.
func TestFrontendsCostTheMetaGroupNothing(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 2, 1
	n := start(t, c)
	defer func() {
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	before := n.host.Applied(shard.Meta)
	for i, room := range []string{"kitchen", "garden", "attic"} {
		f := startFrontend(t, c, n.Addresses().Peer)
		ann := &person{t: t, base: f.Addresses().ClientURL(), token: newUser(t, n, c).token}
		if resp, body := ann.do("POST", "/v1/conversations", `{"conv":"`+room+`","kind":"group"}`,
			"Idempotency-Key", "00000000-0000-4000-8000-00000000000"+string(rune('1'+i))); resp.StatusCode/100 != 2 { // 200 when a slow node was asked twice
			t.Fatalf("create: %d %s", resp.StatusCode, body)
		}
		if resp, body := ann.do("GET", "/v1/conversations/"+room+"/entries?after=0", ""); resp.StatusCode != http.StatusOK || !strings.Contains(body, `"seq":1`) {
			t.Errorf("entries: %d %s", resp.StatusCode, body)
		}
		awaitHealth(t, &f.base)
		for _, refused := range []string{"/v1/admin/remove", "/v1/admin/join-token"} {
			body := `{"node":"n1","hash":"` + strings.Repeat("0", 2*len(meta.TokenHash{})) + `"}`
			if resp, body := ann.do("POST", refused, body); resp.StatusCode != http.StatusForbidden || !strings.Contains(body, n.Addresses().Client) {
				t.Errorf("%s: %d %s, want where a store node is", refused, resp.StatusCode, body)
			}
		}
		if err := f.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}
	if after := n.host.Applied(shard.Meta); after != before {
		t.Errorf("group 0 went from %d to %d", before, after)
	}
}

// TestFrontendSaysWhatIsWrong: each mistake has its sentence, and ends the start for good.
func TestFrontendSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := start(t, c)
	defer func() {
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	for _, tt := range []struct {
		want   string
		peer   string
		change func(*Config)
	}{
		{"different auth.secret or auth.audience", n.addrs.Peer, func(c *Config) { c.Auth.Secret = strings.Repeat("x", 32) }},
		{"different auth.secret or auth.audience", n.addrs.Peer, func(c *Config) { c.Auth.Audience = "others" }},
		{"needs the same auth secret as the store nodes", n.addrs.Peer, func(c *Config) { c.Auth.Secret = "" }},
		{"a port for clients", n.addrs.Client, func(*Config) {}},
		{"n1 is already the ID of a store node", n.addrs.Peer, func(c *Config) { c.NodeID = "n1" }},
	} {
		wrong := c
		wrong.NodeID, wrong.DataDir = "f1", ""
		tt.change(&wrong)
		f, err := NewFrontend(t.Context(), wrong, Options{Peers: []string{tt.peer}}, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%v, want %q", err, tt.want)
		}
		if f != nil {
			t.Errorf("%s: it runs", tt.want)
		}
	}
}
