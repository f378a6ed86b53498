//go:build e2e

package webhooks

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func dial(t *testing.T, c *clustertest.Cluster, user string, nodes ...*clustertest.Node) *client.Client {
	t.Helper()
	var addresses []string
	for _, n := range nodes {
		addresses = append(addresses, n.URL())
	}
	cfg := client.DefaultConfig()
	cfg.SendTimeout = wait.Timeout
	chatClient, err := client.Dial(t.Context(), addresses, client.StaticToken(c.Token(t, user)), cfg)
	check(t, err)
	t.Cleanup(func() { _ = chatClient.Close() })
	return chatClient
}

type response struct {
	status       int // 0 if the request failed
	body, detail string
}

func post(t *testing.T, url string, header http.Header, body string) response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return response{}
	}
	req.Close = true
	if header != nil {
		req.Header = header
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return response{}
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body) // a truncated body fails the caller's checks
	return response{resp.StatusCode, string(b), resp.Header.Get("Chatnode-Error")}
}

func TestIncomingWebhooks(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--log-level", "debug"}})
	node := c.Nodes[0]
	ann := dial(t, c, "ann", node)
	_, err := ann.Create(t.Context(), client.Conversation{Conv: "ops", Members: []chat.Change{{User: "abe", Role: chat.Admin}, {User: "bob", Role: chat.Writer}}})
	check(t, err)
	cli := func(user string, args ...string) string {
		stdout, stderr, _ := clustertest.Run(t, append([]string{"conversation", "incoming-webhook", "--addr", node.URL(), "--token", c.Token(t, user)}, args...)...)
		return strings.TrimSpace(stdout + stderr)
	}
	want := func(r response, status int, body string) {
		t.Helper()
		if r.status != status || r.body != body || (r.detail == "") != (status == http.StatusOK) {
			t.Errorf("got %+v, want %d %s", r, status, body)
		}
	}
	if out := cli("bob", "create", "ops", "Mine"); !strings.Contains(out, "only admins") {
		t.Errorf("a writer got %q", out)
	}
	url := cli("ann", "create", "ops", "Build bot")

	key := http.Header{"Idempotency-Key": {"build 7"}}
	for range 2 {
		want(post(t, url, key, "\ufeff"+`{"text":"<@bob> *passed*","username":"ann","channel":"#other"}`), 200, "ok")
		want(post(t, url+"/", nil, `{"text":"`+strings.Repeat("x", 150_000)+`"}`), 200, "ok")
	}
	page, err := ann.History(t.Context(), client.Query{Conv: "ops"})
	check(t, err)
	first := page.Entries[1]
	profiles, err := ann.Profiles(t.Context(), first.Sender)
	check(t, err)
	if len(page.Entries) != 4 || first.Body.Text != "@bob **passed**" || first.Structure().Webhook.Username != "ann" || profiles[0].Name != "Build bot (bot)" {
		t.Errorf("got %d entries; the first message is %+v from %+v", len(page.Entries), first, profiles)
	}

	want(post(t, url, nil, `{"text":`), 400, "invalid_payload")
	want(post(t, url, nil, `{"text":""}`), 400, "no_text")
	want(post(t, url, nil, strings.Repeat(" ", 600_000)), 413, "too_large")
	want(post(t, url+"x", nil, `{"text":"hi"}`), 404, "channel_not_found")
	want(post(t, strings.Replace(url, "/ops/", "/other/", 1), nil, `{"text":"hi"}`), 404, "channel_not_found")
	wait.True(t, "the rate limit", func() bool {
		for range 200 {
			if r := post(t, url, nil, `{}`); r.body != "no_text" {
				want(r, 503, "rate_limited")
				return true
			}
		}
		return false
	})

	id, _, _ := strings.Cut(strings.Split(cli("ann", "list", "ops"), "\n")[1], " ")
	cli("abe", "revoke", "ops", id)
	want(post(t, url, nil, `{"text":"hi"}`), 404, "no_service")
	if strings.Contains(node.Log(), url[strings.LastIndexByte(url, '/'):]) {
		t.Error("the log contains the secret")
	}

	url = cli("abe", "create", "ops", "Deploys")
	want(post(t, url, nil, `{"text":"hi"}`), 200, "ok")
	if _, stderr, code := clustertest.Run(t, "user", "disable", "abe", "--addr", node.URL(), "--token", c.AdminToken(t)); code != 0 {
		t.Fatal(stderr)
	}
	want(post(t, url, nil, `{"text":"hi"}`), 404, "no_service")
	if out := cli("ann", "list", "ops"); !strings.Contains(out, "creator_removed") {
		t.Errorf("the list is %s", out)
	}
}
