package access

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client/preview"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// emptyWorkspace has no users and no conversations.
func emptyWorkspace(t *testing.T) *workspace {
	t.Helper()
	return &workspace{cluster: start(t), t: t, admin: withScope(t, "admin")}
}

// registerInvited registers a name with an administrator's invitation, and returns the status and the session's token.
func (w *workspace) registerInvited(name string) (status int, token string) {
	w.t.Helper()
	var got struct{ Invitation, Token string }
	w.statusOf(w.t, w.admin, "POST", "/v1/admin/invitations", `{"ttl_seconds":600}`, &got)
	body := fmt.Sprintf(`{"user":%q,"password":"correct horse","invitation":%q}`, name, got.Invitation)
	status = w.statusOf(w.t, "", "POST", "/v1/register", body, &got)
	return status, got.Token
}

// An operator adds a user without saying whether they are an administrator, after others have arrived in various ways.
func TestOnlyTheVeryFirstUserBecomesAdministrator(t *testing.T) {
	t.Parallel()
	for earlier, arrive := range map[string]func(*workspace){
		"nobody":       func(*workspace) {},
		"registration": func(w *workspace) { w.registerInvited("bob") },
		"bot":          func(w *workspace) { w.must("root", "POST", "/v1/admin/users", `{"user":"bob","bot":true}`) },
		"guest": func(w *workspace) {
			w.must("root", "POST", "/v1/admin/users", `{"user":"bob","guest":true,"ticket":true}`)
		},
		"import": func(w *workspace) {
			w.must(appUser, "POST", "/v1/admin/users/import", `{"users":[{"user":"bob","origin":"irc:bob"}]}`)
		},
		"profile":      func(w *workspace) { w.must("shop:1", "PUT", "/v1/profile", `{"name":"Bob"}`) },
		"conversation": func(w *workspace) { w.must("shop:1", "POST", "/v1/conversations", `{"conv":"tea","kind":"group"}`) },
	} {
		t.Run(earlier, func(t *testing.T) {
			t.Parallel()
			w := emptyWorkspace(t)
			arrive(w)
			added := w.must("root", "POST", "/v1/admin/users", `{"user":"ann","ticket":true}`)
			if strings.Contains(added, `"admin":true`) != (earlier == "nobody") {
				t.Errorf("the added user is %s", added)
			}
		})
	}
}

// An invited person registers the ID of an application's user who has not connected yet.
func TestRegisteredNameGetsNothingOfTheApplicationsUser(t *testing.T) {
	t.Parallel()
	w := emptyWorkspace(t)
	for _, reserved := range []string{"1017", "app"} {
		if status, _ := w.registerInvited(reserved); status != http.StatusConflict {
			t.Errorf("registering %s returns %d, want 409", reserved, status)
		}
	}
	_, invited := w.registerInvited("dana")
	const order = `{"conv":%q,"kind":"group","members":[{"user":"dana","role":"writer"}]}`
	w.expect(401, "--adopt", "dana", "GET", "/v1/feed", "")
	w.must("shop:1", "GET", "/v1/feed", "")
	w.must(appUser, "POST", "/v1/conversations", order, "support") // the application's IDs have colons, so it means the account

	w.must("carl", "GET", "/v1/feed", "")
	w.expect(403, "--adopt", appUser, "POST", "/v1/conversations", order, "order")
	w.must(appUser, "POST", "/v1/conversations", `{"conv":"order","kind":"group","members":[{"user":"carl","role":"owner"}]}`)
	const addDana = `{"changes":[{"user":"dana","role":"writer"}]}`
	w.expect(403, "--adopt", appUser, "POST", "/v1/conversations/order/members", addDana)
	w.expect(403, "--adopt", appUser, "POST", "/v1/conversations", `{"kind":"direct","to":"dana"}`)
	w.expect(403, "--adopt", "carl", "POST", "/v1/conversations/order/members", addDana)
	var crowd string
	for i := range 10 {
		crowd += fmt.Sprintf(`{"user":"visitor%d","role":"writer"},`, i)
	}
	w.expect(403, "--adopt", appUser, "POST", "/v1/conversations/order/members", strings.Replace(addDana, "[", "["+crowd, 1))
	w.expect(403, "--adopt", "carl", "POST", "/v1/conversations", order, "refund")
	const createCrowd = `{"type":"create","ref":1,"id":%q,"conv":"fair","kind":"group","members":[%s{"user":"dana","role":"writer"}]}`
	if response := w.greeted("carl")(fmt.Sprintf(createCrowd, newID(), crowd), `"ref":1`); !strings.Contains(response, "--adopt") {
		t.Errorf("creating a large group over a WebSocket returns %s, want the advice to adopt the account", response)
	}
	w.expect(403, "--adopt", "carl", "POST", "/v1/conversations/d~carl~dana/messages", `{"text":"Your address?"}`)
	w.expect(404, "", invited, "GET", "/v1/conversations/order/entries", "")

	w.expect(403, "", invited, "POST", "/v1/admin/users", `{"user":"dana","adopt":true}`)
	w.expect(400, "omit", "root", "POST", "/v1/admin/users", `{"user":"dana","adopt":true,"admin":true}`)
	w.must("root", "POST", "/v1/admin/users", `{"user":"dana","adopt":true}`)
	w.must(appUser, "POST", "/v1/conversations/order/members", addDana)
	for _, dana := range []string{"dana", invited} {
		w.must(dana, "GET", "/v1/conversations/order/entries", "")
	}
}

func TestProfileKeepsOmittedFields(t *testing.T) {
	t.Parallel()
	w := emptyWorkspace(t)
	w.must("ann", "PUT", "/v1/profile/picture", "GIF89a\x01\x00\x01\x00\x00\x00\x00;")
	type fields struct{ Name, About, Avatar string }
	for _, step := range []struct {
		body string
		want fields
	}{
		{`{"name":"Ann","about":"Tea"}`, fields{"Ann", "Tea", "/v1/users/ann/picture"}},
		{`{"name":"Annie"}`, fields{"Annie", "Tea", "/v1/users/ann/picture"}},
		{`{"data":{"team":"a"}}`, fields{"Annie", "Tea", "/v1/users/ann/picture"}},
		{`{"about":""}`, fields{"Annie", "", "/v1/users/ann/picture"}},
		{`{"avatar":""}`, fields{"Annie", "", ""}},
	} {
		w.must("ann", "PUT", "/v1/profile", step.body)
		var got fields
		w.statusOf(t, w.token(t, "bob"), "GET", "/v1/users/ann", "", &got)
		got.Avatar, _, _ = strings.Cut(got.Avatar, "?")
		if got != step.want {
			t.Errorf("after %s, the profile is %+v, want %+v", step.body, got, step.want)
		}
		w.expect(map[bool]int{true: 404, false: 200}[got.Avatar == ""], "", "bob", "GET", "/v1/users/ann/picture", "")
	}
}

// A client that knows nothing about metadata uploads a photo in each place that takes a picture.
func TestPicturesLoseTheirLocation(t *testing.T) {
	t.Parallel()
	w := emptyWorkspace(t)
	w.must("ann", "POST", "/v1/conversations", `{"conv":"tea","kind":"group"}`)
	for _, format := range []string{"jpg", "png", "gif", "webp"} {
		photo, err := os.ReadFile("../../client/testdata/location/photo." + format)
		want, file := bytes.Clone(photo), newID()
		if err != nil || !preview.RemoveLocation(want) {
			t.Fatalf("the %s sample has no location: %v", format, err)
		}
		encoded, _ := json.Marshal(photo)
		w.must("ann", "PUT", "/v1/profile/picture", "%s", photo)
		w.must("ann", "PUT", "/v1/conversations/tea/picture", "%s", photo)
		w.must("root", "POST", "/v1/admin/workspace", `{"logo":%s}`, encoded)
		w.must(appUser, "POST", "/v1/admin/emoji", `{"name":"tea_%s","image":%s}`, format, encoded)
		w.must("ann", "POST", "/v1/files/tea", "a file", "Idempotency-Key", file)
		w.must("ann", "PUT", "/v1/files/tea/"+file+"/preview", "%s", photo)
		w.must("ann", "POST", "/v1/conversations/tea/messages", `{"attachments":[{"file":%q,"name":"a"}]}`, file)
		for _, path := range []string{"users/ann/picture", "conversations/tea/picture", "workspace/logo", "emoji/tea_" + format, "files/tea/" + file + "/preview"} {
			wait.True(t, path+" to be the "+format+" photo without its location", func() bool { return w.must("ann", "GET", "/v1/"+path, "") == string(want) })
		}
	}
}

// The node is behind reverse proxies on its own machine, which its settings do not mention.
func TestMetricsAreLocalOrForOperators(t *testing.T) {
	t.Parallel()
	w := emptyWorkspace(t)
	node, err := url.Parse(w.url)
	if err != nil {
		t.Fatal(err)
	}
	w.expect(200, "chatnode_connections_max", "", "GET", "/metrics", "")
	for _, tt := range []struct{ header, host string }{{"X-Forwarded-For", ""}, {"X-Real-IP", ""}, {"Forwarded", ""}, {"User-Agent", "chat.example.org"}} {
		proxy := httptest.NewServer(&httputil.ReverseProxy{Transport: &http.Transport{DisableKeepAlives: true}, Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(node)
			r.Out.Host = cmp.Or(tt.host, node.Host)
			r.Out.Header.Set(tt.header, "127.0.0.1")
		}})
		outside := &workspace{cluster: &cluster{url: proxy.URL, http: w.http, scheme: w.scheme}, t: t}
		outside.expect(401, "--role read", "", "GET", "/metrics", "")
		outside.expect(403, "", "ann", "GET", "/metrics", "")
		outside.expect(403, "", appUser, "GET", "/metrics", "")
		outside.expect(200, "chatnode_connections_max", withScope(t, "admin:read"), "GET", "/metrics", "")
		proxy.Close()
	}
}
