//go:build e2e

package push

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// call calls a route as user, and again while nobody answers.
func call(tb testing.TB, c *clustertest.Cluster, n *clustertest.Node, user, method, path, id string, body, answer any) {
	tb.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		tb.Fatal(err)
	}
	clustertest.Until(tb, method+" "+path, func() error {
		r, err := http.NewRequestWithContext(tb.Context(), method, n.URL()+path, bytes.NewReader(data))
		if err != nil {
			return err
		}
		r.Header.Set("Authorization", "Bearer "+c.Token(tb, user))
		if id != "" {
			r.Header.Set("Idempotency-Key", id)
		}
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		b, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		http.DefaultClient.CloseIdleConnections()
		if err != nil {
			return err
		}
		if resp.StatusCode >= 500 {
			return fmt.Errorf("%s %s", resp.Status, b)
		}
		if resp.StatusCode >= 300 {
			tb.Fatalf("%s %s: %s %s", method, path, resp.Status, b)
		}
		if answer != nil {
			return json.Unmarshal(b, answer)
		}
		return nil
	})
}

// create makes a conversation of ann, who writes, with others.
func create(tb testing.TB, c *clustertest.Cluster, n *clustertest.Node, conv string, members ...string) {
	tb.Helper()
	list := []map[string]string{{"user": "ann", "role": "owner"}}
	for _, m := range members {
		list = append(list, map[string]string{"user": m, "role": "writer"})
	}
	call(tb, c, n, "ann", http.MethodPost, "/v1/conversations", clientID(conv),
		map[string]any{"conv": conv, "kind": "group", "title": "Tea", "members": list}, nil)
}

func say(tb testing.TB, c *clustertest.Cluster, n *clustertest.Node, conv, text string) {
	tb.Helper()
	call(tb, c, n, "ann", http.MethodPost, "/v1/conversations/"+conv+"/messages", clientID(conv+text), map[string]string{"text": text}, nil)
}

// clientID is the same for each retry of the same thing.
func clientID(of string) string {
	sum := sha256.Sum256([]byte(of))
	return fmt.Sprintf("00000000-0000-4000-8000-%x", sum[:6])
}

// subscribe has a browser of a user told of messages.
func subscribe(tb testing.TB, c *clustertest.Cluster, n *clustertest.Node, s *pushtest.Server, user string) {
	tb.Helper()
	var known struct{ Key string }
	call(tb, c, n, user, http.MethodGet, "/v1/devices/laptop/push", "", nil, &known)
	target := s.Subscribe(tb, user, known.Key)
	target.Site = ""
	call(tb, c, n, user, http.MethodPut, "/v1/devices/laptop/push", "", target, nil)
}

func config() clustertest.Config {
	return clustertest.Config{Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}}
}

// start starts a cluster that trusts the push service.
func start(t *testing.T, s *pushtest.Server, nodes int) *clustertest.Cluster {
	t.Helper()
	c := clustertest.New(t, config())
	for range nodes {
		n := c.Add(t)
		n.Setenv("SSL_CERT_FILE", s.CertFile(t))
		n.Start(t)
	}
	c.WaitHealthy(t)
	return c
}

// TestRestoredClusterIsSilent: a copy calls no device and no hook until a setting names it. Then nothing is lost.
func TestRestoredClusterIsSilent(t *testing.T) {
	t.Parallel()
	s, dir := pushtest.New(t), t.TempDir()
	c := start(t, s, 1)
	n := c.Nodes[0]
	subscribe(t, c, n, s, "bob")
	call(t, c, n, "bot", http.MethodPut, "/v1/devices/key/push", "", s.Hook("bot", "0123456789abcdef"), nil)
	create(t, c, n, "tea", "bob", "bot")
	if _, errs, code := clustertest.Run(t, "backup", dir, "--addr", n.Client, "--auth-secret-file", c.SecretFile()); code != 0 {
		t.Fatal(errs)
	}
	n.Kill(t)

	c = clustertest.New(t, config())
	n = c.AddWith(t, "start", "--auth-secret-file", c.SecretFile(), "--push-allow", "127.0.0.1")
	n.Setenv("SSL_CERT_FILE", s.CertFile(t))
	out, errs, _ := clustertest.Run(t, "restore", dir, "--data-dir", n.Dir, "--node-id", n.ID)
	_, id, ok := strings.Cut(strings.TrimSpace(out), "--push-resume ")
	if !ok {
		t.Fatalf("restore does not say how to resume: %s%s", out, errs)
	}
	n.Start(t, "--push-resume", "another-cluster")
	say(t, c, n, "tea", "on the copy")
	n.Stop(t)
	ofCopy := func(d pushtest.Delivery) bool { return bytes.Contains(d.Payload, []byte("on the copy")) }
	if slices.ContainsFunc(s.Journal(), ofCopy) || !strings.Contains(n.Log(), "push notifications and webhooks are disabled") {
		t.Errorf("the copy is not silent:\n%s", n.Log())
	}
	n.Start(t, "--push-resume", id)
	for _, path := range []string{"/bob", "/bot"} {
		s.Await(t, path, func(d pushtest.Delivery) bool { return d.Path == path && ofCopy(d) })
	}
}

// TestMessageToSomebodyAbsent: bob has no page open, and hears of what ann writes.
func TestMessageToSomebodyAbsent(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	c := start(t, s, 1)
	n := c.Nodes[0]
	subscribe(t, c, n, s, "bob")
	create(t, c, n, "tea", "bob")
	say(t, c, n, "tea", "are you there?")
	d := s.Await(t, "of ann's message", func(d pushtest.Delivery) bool { return d.Notice.Text == "are you there?" })
	if got := d.Notice; got.User != "bob" || got.Conv != "tea" || got.Title != "Tea" || got.From != "ann" || got.Badge != 1 || got.Unread != 1 {
		t.Errorf("the notice is %+v", got)
	}
}

// TestNodesAreKilled: of three nodes each is killed right after it has taken a message. Bob hears of
// each or of a later one, and a program gets all of them, in order.
func TestNodesAreKilled(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	c := start(t, s, 3)
	subscribe(t, c, c.Nodes[0], s, "bob")
	call(t, c, c.Nodes[0], "helper", http.MethodPut, "/v1/devices/key/push", "", s.Hook("helper", "0123456789abcdef"), nil)
	create(t, c, c.Nodes[0], "tea", "bob", "helper")
	for i, n := range c.Nodes {
		text := fmt.Sprint("message ", i)
		say(t, c, n, "tea", text)
		n.Kill(t)
		n.Start(t)
		c.WaitHealthy(t)
		s.Await(t, text, func(d pushtest.Delivery) bool { return d.Path == "/bob" && d.Notice.Text == text })
	}
	var last struct{ Entries []struct{ Text string } }
	seen := 0
	s.Await(t, "of the hook", func(d pushtest.Delivery) bool {
		return d.Path == "/helper" && json.Unmarshal(d.Payload, &last) == nil && last.Entries[len(last.Entries)-1].Text == "message 2"
	})
	for _, d := range s.Journal() {
		var page struct {
			Entries []struct {
				Seq  int
				Text string
			}
		}
		if d.Path != "/helper" || json.Unmarshal(d.Payload, &page) != nil {
			continue
		}
		for _, e := range page.Entries {
			if e.Seq > seen+1 {
				t.Errorf("the hook got entry %d after %d", e.Seq, seen)
			}
			seen = max(seen, e.Seq)
		}
	}
	if seen != 4 {
		t.Errorf("the hook got the entries up to %d, want 4", seen)
	}
}
