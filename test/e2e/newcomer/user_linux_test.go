//go:build e2e

package newcomer

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// user makes the requests that the web client would make from a browser on one host.
type user struct {
	t           *testing.T
	http        *http.Client
	base, token string
}

// response has the fields of JSON responses that the tests need.
type response struct{ Token, Code string }

func openWebClient(t *testing.T, from *netlab.Host, base string) *user {
	t.Helper()
	transport := &http.Transport{DialContext: from.Dial, DisableKeepAlives: true}
	u := &user{t: t, base: base, http: &http.Client{Transport: transport, Timeout: clustertest.Patience}}
	if page := u.request(http.MethodGet, "/", ""); !strings.Contains(page, "<html") {
		t.Fatalf("%s does not serve the web client: %.200s", base, page)
	}
	return u
}

func signIn(t *testing.T, from *netlab.Host, link string) *user {
	t.Helper()
	base, ticket, _ := strings.Cut(link, "/c/welcome#ticket=")
	u := openWebClient(t, from, base)
	u.token = u.post("/v1/ticket", `{"ticket":"`+ticket+`"}`).Token
	return u
}

func (u *user) post(path, body string) (r response) {
	u.t.Helper()
	if err := json.Unmarshal([]byte(u.request(http.MethodPost, path, body)), &r); err != nil {
		u.t.Fatalf("POST %s: %v", path, err)
	}
	return r
}

func (u *user) expectMessage(text string) {
	u.t.Helper()
	if entries := u.request(http.MethodGet, "/v1/conversations/welcome/entries", ""); !strings.Contains(entries, text) {
		u.t.Errorf("the conversation does not contain %q: %s", text, entries)
	}
}

func (u *user) request(method, path, body string) string {
	u.t.Helper()
	req, err := http.NewRequestWithContext(u.t.Context(), method, u.base+path, strings.NewReader(body))
	if err != nil {
		u.t.Fatal(err)
	}
	req.Header.Set("Origin", u.base)
	req.Header.Set("Idempotency-Key", uuid.NewV4().String())
	if u.token != "" {
		req.Header.Set("Authorization", "Bearer "+u.token)
	}
	resp, err := u.http.Do(req)
	if err != nil {
		u.t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode/100 != 2 {
		u.t.Fatalf("%s %s: status %d, %v: %s", method, path, resp.StatusCode, err, b)
	}
	return string(b)
}
