//go:build e2e

package push

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"uuid"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

const (
	revokedWithin = 5 * time.Second
	scimToken     = "a-scim-token-for-tests-of-at-least-32-characters"
	hookSecret    = "0123456789abcdef"
	confidential  = "confidential"
)

// The kinds of bearer credentials. Each one also creates a file link, a webhook, a push subscription and connections.
const (
	external = "token"
	session  = "session"
	apiKey   = "key"
)

// holder is a user with one credential, in a conversation of their own.
type holder struct {
	*revocationCluster
	name, user    string // name identifies the conversation and the push endpoints
	token, device string
	link          string
	streams       []chan string // each receives everything that one connection read, once the connection has ended
}

// revocations lists the ways of revoking access, and the credentials to which each applies.
var revocations = []struct {
	name   string
	kinds  []string
	revoke func(*holder)
}{
	{"disable", []string{external, session, apiKey}, func(h *holder) { h.administer("/disable", h.user, `,"disabled":true`) }},
	{"delete", []string{external, session, apiKey}, func(h *holder) { h.administer("/delete", h.user, "") }},
	{"scim", []string{external, session}, func(h *holder) {
		found := h.must(scimToken, "GET", "/scim/v2/Users?filter=userName%20eq%20%22"+h.name+"%22", "")
		h.must(scimToken, "PATCH", "/scim/v2/Users/"+found.Resources[0].ID,
			`{"schemas":["urn:ietf:params:scim:api:messages:2.0:PatchOp"],"Operations":[{"op":"replace","path":"active","value":false}]}`)
	}},
	{"sign-out", []string{session, apiKey}, func(h *holder) { h.must(h.token, "POST", "/v1/logout", "") }},
	{"other-device", []string{session}, func(h *holder) { h.must(h.signIn(h.user, "").Token, "DELETE", "/v1/sessions/"+h.device, "") }},
	{"same-device", []string{session}, func(h *holder) { h.signIn(h.user, `,"device":"`+h.device+`"`) }},
	{"revoke", []string{session, apiKey}, func(h *holder) { h.administer("/sessions/end", h.user, `,"device":"`+h.device+`"`) }},
	{"end-all", []string{session}, func(h *holder) { h.signIn(h.user, `,"new_password":"correct horse"`) }},
	{"new-password", []string{session}, func(h *holder) {
		h.must(h.signIn(h.user, "").Token, "POST", "/v1/password", `{"new_password":"correct horse"}`)
	}},
	{"reset", []string{session}, func(h *holder) { h.administer("/reset", h.user, `,"password":"correct horse"`) }},
	{"remove", []string{external, session, apiKey}, func(h *holder) {
		h.must(h.Token(h.t, "ann"), "POST", h.conv()+"/members", `{"changes":[{"user":"`+h.user+`","role":"none"}]}`)
	}},
}

// TestRevocationEndsAllAccess tries every credential against every way of revoking it. The revocations go to the first node. The
// connections are on the second node and the front-end, and the third node never sees the users before their revocation.
func TestRevocationEndsAllAccess(t *testing.T) {
	t.Parallel()
	c := startRevocationCluster(t)
	kept := c.newHolder("kept", session) // shows that the checks below do see a credential that still works
	holders := []*holder{kept}
	var revoke []func()
	for _, r := range revocations {
		for _, kind := range r.kinds {
			h := c.newHolder(r.name+"-"+kind, kind)
			holders, revoke = append(holders, h), append(revoke, func() { r.revoke(h) })
		}
	}
	for _, h := range holders {
		h.connect(c.Nodes[1])
		h.connect(c.Frontends[0])
	}
	for _, do := range revoke {
		do()
	}
	mono.Sleep(t.Context(), revokedWithin) // the time itself is what is tested

	for _, h := range slices.Backward(holders) { // the notification for `kept` is the last one to become due
		say(t, c.Cluster, c.Nodes[0], h.name, confidential)
	}
	for _, path := range []string{"/hook-kept", "/web-kept"} {
		c.push.Await(t, path, func(d pushtest.Delivery) bool {
			return d.Path == path && bytes.Contains(d.Payload, []byte(confidential))
		})
	}
	for _, h := range holders {
		h.checkRequests()
	}
	for _, h := range holders[1:] {
		h.checkDeliveries()
	}
}

func TestKeyWithoutReadScopeCannotSubscribe(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	c := &revocationCluster{Cluster: start(t, s, 1), t: t, push: s}
	key := c.administer("", "helper", `,"bot":true,"scopes":["send","manage"]`).Key
	hook, _ := json.Marshal(s.Hook("helper", hookSecret))
	for _, target := range []string{string(hook), `{"kind":"fcm","token":"abc"}`} {
		if status, body := c.send(c.Nodes[0], key, "PUT", "/v1/devices/hook/push", target); status != http.StatusForbidden {
			t.Errorf("registering %s returned %d %s, want 403", target, status, body)
		}
	}
}

type revocationCluster struct {
	*clustertest.Cluster
	t    *testing.T
	push *pushtest.Server
}

func startRevocationCluster(t *testing.T) *revocationCluster {
	t.Helper()
	c := &revocationCluster{Cluster: clustertest.New(t, config()), t: t, push: pushtest.New(t)}
	tokenFile, keyFile := filepath.Join(t.TempDir(), "scim"), filepath.Join(t.TempDir(), "key")
	for file, text := range map[string]string{tokenFile: scimToken, keyFile: strings.Repeat("k", 32)} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, add := range []func(testing.TB) *clustertest.Node{c.Add, c.Add, c.Add, c.AddFrontend} {
		n := add(t)
		n.Setenv("SSL_CERT_FILE", c.push.CertFile(t))
		n.Setenv("CHATNODE_LIMITS_BAD_TOKENS", "0")
		n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer": "corp", "audience": ["chat"], "prefix": "corp:", "user_claim": "oid",
			"scim_token_file": %q, "keys": [{"file": %q, "algorithm": "HS256"}]}]`, tokenFile, keyFile))
		n.Start(t)
	}
	c.WaitHealthy(t)
	return c
}

// response has the fields that the tests read from any response.
type response struct {
	Token, Device, Ticket, Key, URL string
	Head                            int
	Resources                       []struct{ ID string }
}

func (c *revocationCluster) request(ctx context.Context, n *clustertest.Node, token, method, path, body string) *http.Request {
	r, err := http.NewRequestWithContext(ctx, method, n.URL()+path, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	r.Close = true
	r.Header.Set("Idempotency-Key", uuid.NewV4().String())
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return r
}

// send repeats a request while the cluster is unavailable. For an upload, it returns the file's path in the field "url".
func (c *revocationCluster) send(n *clustertest.Node, token, method, path, body string) (status int, text []byte) {
	c.t.Helper()
	first := c.request(c.t.Context(), n, token, method, path, body)
	clustertest.Until(c.t, method+" "+path, func() error {
		r := c.request(c.t.Context(), n, token, method, path, body)
		r.Header = first.Header // with the same idempotency key
		res, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		defer res.Body.Close()
		status = res.StatusCode
		text, err = io.ReadAll(res.Body)
		if status >= http.StatusInternalServerError {
			return fmt.Errorf("%s %s", res.Status, text)
		}
		if location, err := res.Location(); err == nil && strings.HasPrefix(path, "/v1/files/") {
			text = fmt.Appendf(nil, `{"url":%q}`, location.Path)
		}
		return err
	})
	return status, text
}

func (c *revocationCluster) must(token, method, path, body string) (r response) {
	c.t.Helper()
	status, text := c.send(c.Nodes[0], token, method, path, body)
	if status >= http.StatusMultipleChoices || len(text) > 0 && json.Unmarshal(text, &r) != nil {
		c.t.Fatalf("%s %s returned %d %s", method, path, status, text)
	}
	return r
}

func (c *revocationCluster) administer(path, user, fields string) response {
	c.t.Helper()
	return c.must(c.AdminToken(c.t), "POST", "/v1/admin/users"+path, `{"user":"`+user+`"`+fields+`}`)
}

func (c *revocationCluster) signIn(user, fields string) response {
	c.t.Helper()
	ticket := c.administer("/reset", user, `,"ticket":true`).Ticket
	return c.must("", "POST", "/v1/ticket", `{"ticket":"`+ticket+`"`+fields+`}`)
}

// newHolder creates a user with a credential, and uses the credential to create a file link, a webhook and a push subscription.
func (c *revocationCluster) newHolder(name, kind string) *holder {
	h := &holder{revocationCluster: c, name: name, user: name}
	switch {
	case strings.HasPrefix(name, "scim"):
		h.user = "corp:" + name
		c.must(scimToken, "POST", "/scim/v2/Users", fmt.Sprintf(`{"userName":%q,"externalId":%[1]q}`, name))
	case kind == apiKey:
		c.administer("", name, `,"bot":true`) // a second key, which must not keep the subscriptions of the first one alive
	default:
		c.administer("", name, `,"ticket":true,"admin":false`)
	}
	switch kind {
	case external:
		h.token = c.Token(c.t, h.user)
	case session:
		h.token = c.signIn(h.user, "").Token
	case apiKey:
		h.token = c.administer("", name, `,"bot":true`).Key
	}
	h.device = c.must(h.token, "GET", "/v1/me", "").Device
	create(c.t, c.Cluster, c.Nodes[0], name, h.user)
	file := c.must(h.token, "POST", "/v1/files/"+name, "some bytes").URL
	h.link = c.must(h.token, "POST", file+"/link", "").URL

	web := c.push.Subscribe(c.t, "web-"+name, c.must(h.token, "GET", "/v1/devices/web/push", "").Key)
	for device, target := range map[string]any{"web": web, "hook": c.push.Hook("hook-"+name, hookSecret)} {
		body, _ := json.Marshal(target)
		c.must(h.token, "PUT", "/v1/devices/"+device+"/push", string(body))
	}
	return h
}

func (h *holder) conv() string { return "/v1/conversations/" + h.name }

// stillSignedIn reports whether the credential itself remains valid.
func (h *holder) stillSignedIn() bool { return h.name == "kept" || strings.HasPrefix(h.name, "remove") }

// connect opens a WebSocket, an event stream and a long poll, which all wait for the conversation's next message.
func (h *holder) connect(n *clustertest.Node) {
	if h.name == "kept" {
		return // notifications for a connected user are delayed
	}
	ctx, cancel := context.WithTimeout(h.t.Context(), clustertest.Patience)
	var readers sync.WaitGroup
	h.t.Cleanup(func() { cancel(); readers.Wait() })
	collect := func(read func() string) {
		done := make(chan string, 1)
		h.streams = append(h.streams, done)
		readers.Go(func() { done <- read() })
	}
	head := h.must(h.token, "GET", h.conv(), "").Head
	for _, path := range []string{"/events", "/live", fmt.Sprintf("/entries?after=%d&wait=60s", head)} {
		r := h.request(ctx, n, h.token, "GET", h.conv()+path, "")
		collect(func() string {
			res, err := http.DefaultClient.Do(r)
			if err != nil {
				return "failed: " + err.Error()
			}
			defer res.Body.Close()
			text, err := io.ReadAll(res.Body)
			if err != nil || res.StatusCode == http.StatusBadRequest {
				return fmt.Sprintf("failed: %v %s", err, text)
			}
			return string(text)
		})
	}

	dialer := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}}
	ws, res, err := dialer.DialContext(ctx, "ws://"+n.Client+"/v1/ws", http.Header{"Authorization": {"Bearer " + h.token}})
	if err != nil {
		h.t.Fatal(err)
	}
	defer res.Body.Close()
	context.AfterFunc(ctx, func() { _ = ws.Close() })
	readUntil := func(marker string) (all string) {
		for !strings.Contains(all, marker) {
			_, frame, err := ws.ReadMessage()
			if err != nil {
				return "failed: " + err.Error() + all
			}
			all += string(frame)
		}
		return all
	}
	err = ws.WriteMessage(websocket.TextMessage, []byte(`[{"type":"hello","ref":1,"device":"socket"},{"type":"subscribe","ref":2,"conv":"`+h.name+`"}]`))
	if got := readUntil(`"subscribed"`); err != nil || strings.HasPrefix(got, "failed") {
		h.t.Fatalf("%s cannot subscribe: %v %s", h.name, err, got)
	}
	if h.stillSignedIn() {
		collect(func() string { return readUntil(`"unsubscribed"`) })
	} else {
		collect(func() string { return readUntil(`"unauthenticated"`) })
	}
}

// checkRequests tries a read, a write and the file link on every process.
func (h *holder) checkRequests() {
	for _, n := range append(slices.Clone(h.Nodes), h.Frontends...) {
		linkStatus, _ := h.send(n, "", "GET", h.link, "")
		readStatus, page := h.send(n, h.token, "GET", h.conv()+"/entries?after=0", "")
		writeStatus, _ := h.send(n, h.token, "POST", h.conv()+"/messages", `{"text":"still here"}`)
		read, wrote := bytes.Contains(page, []byte(confidential)), writeStatus < http.StatusMultipleChoices
		linked, signedIn := linkStatus == http.StatusOK, readStatus != http.StatusUnauthorized
		if works := h.name == "kept"; read != works || wrote != works || linked != works || signedIn != h.stillSignedIn() {
			h.t.Errorf("%s on %s: link %d, read %d, write %d; the read has the new message: %v", h.name, n.ID, linkStatus, readStatus, writeStatus, read)
		}
	}
}

// checkDeliveries verifies that all connections have ended, and that the new message was not delivered by any route.
func (h *holder) checkDeliveries() {
	for _, done := range h.streams {
		if got := <-done; strings.Contains(got, confidential) || strings.HasPrefix(got, "failed") {
			h.t.Errorf("%s: a connection read %s", h.name, got)
		}
	}
	for _, d := range h.push.Journal() {
		if (d.Path == "/hook-"+h.name || d.Path == "/web-"+h.name) && bytes.Contains(d.Payload, []byte(confidential)) {
			h.t.Errorf("%s received the new message", d.Path)
		}
	}
}
