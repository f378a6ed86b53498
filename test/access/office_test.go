package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// callerKinds are the columns of testdata/callers.txt, in the order in which they send their requests. The owner is the control.
var callerKinds = []string{"anonymous", "replaced", "disabled", "visitor", "guest", "stranger", "removed", "later", "owner"}

const lastMessage = "the last message"

// office is a private channel with a user of each of the [callerKinds].
type office struct {
	workspace
	suffix, conv string
	tokens       map[string]string
	parameters   []string // pairs of a placeholder and its value
}

func mint(t *testing.T, scheme *auth.HS256, p auth.Principal) string {
	t.Helper()
	token, err := scheme.Mint(p, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// newCompany starts a node whose only setting is an identity provider. It has the public channel lobby, and a support agent whose email address
// comes from that provider.
func newCompany(t *testing.T) *workspace {
	t.Helper()
	provider, secretFile := ssotest.Start(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secretFile, []byte(ssotest.ClientSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	w := &workspace{t: t, cluster: start(t, func(cfg *node.Config) {
		cfg.Auth.Issuers = []node.Issuer{{
			IssuerTokens: node.IssuerTokens{Issuer: provider.URL, Prefix: "staff:"},
			IssuerSSO:    node.IssuerSSO{ClientID: ssotest.ClientID, ClientSecretFile: secretFile, Name: "Staff"},
		}}
	})}
	w.admin = mint(t, w.scheme, auth.Principal{User: "operator", Admin: true})
	provider.Allow(w.url + "/v1/sign-in/staff/callback")
	provider.Set("agent", ssotest.Claims{"name": "Agent", "email": "agent.canary@example.org", "email_verified": true})
	browser := ssotest.NewBrowser(t, nil)
	end := browser.Follow(browser.LogIn(browser.Follow(w.url+"/v1/sign-in/staff"), "agent").String())
	w.must("", "POST", "/v1/ticket", `{"ticket":%q}`, strings.TrimPrefix(end.Fragment, "ticket="))
	w.must("host", "POST", "/v1/conversations", `{"conv":"lobby","kind":"channel","listed":true}`)
	w.must("host", "POST", "/v1/conversations/lobby/messages", `{"text":"canary public"}`)
	return w
}

func newOffice(t *testing.T, w workspace, number int) *office {
	t.Helper()
	w.t = t
	o := &office{workspace: w, suffix: fmt.Sprint("-", number), tokens: map[string]string{}}
	o.conv = "board" + o.suffix
	o.addUsers()
	o.writeChannel()
	return o
}

func (o *office) user(kind string) string { return kind + o.suffix }

func (o *office) addUsers() {
	o.t.Helper()
	replaced, err := auth.NewHS256([]byte("the secret that was replaced after a leak"), "")
	if err != nil {
		o.t.Fatal(err)
	}
	// Both would be administrators and members of the channel if their tokens were accepted.
	o.tokens["replaced"] = mint(o.t, replaced, auth.Principal{User: chat.UserID(o.user("owner")), Admin: true})
	o.tokens["disabled"] = mint(o.t, o.scheme, auth.Principal{User: chat.UserID(o.user("disabled")), Admin: true})
	o.tokens["visitor"] = mint(o.t, o.scheme, auth.Principal{
		User: chat.UserID(o.user("visitor")), Restricted: true, Confined: true, Scopes: auth.Read | auth.Send,
	})
	for _, kind := range []string{"guest", "stranger", "removed", "later", "owner"} {
		o.tokens[kind] = o.token(o.t, o.user(kind))
	}
	o.must("root", "POST", "/v1/admin/users/import", `{"users":[{"user":%q,"origin":"irc:%s","name":"Olive","email":"%s.canary@example.org"}]}`,
		o.user("owner"), o.user("owner"), o.user("owner"))
	o.must("root", "POST", "/v1/admin/users", `{"user":%q,"ticket":true,"guest":true}`, o.user("guest"))
	o.must("root", "POST", "/v1/admin/users", `{"user":%q,"ticket":true,"admin":true}`, o.user("disabled"))
}

func (o *office) writeChannel() {
	o.t.Helper()
	file, path := newID(), "/v1/conversations/"+o.conv
	o.parameters = []string{"{conv}", o.conv, "{file}", file, "{user}", o.user("later"), "{invitation}", invitationID, "SUFFIX", o.suffix}
	o.parameters = append(o.parameters, "TOMORROW", fmt.Sprint(time.Now().Add(24*time.Hour).UnixMilli()))
	type item struct {
		Seq int
		ID  string
	}
	do := func(method, path, body string, header ...any) (created item) {
		o.t.Helper()
		_ = json.Unmarshal([]byte(o.must(o.user("owner"), method, o.fill("owner", path), o.fill("owner", body), header...)), &created) // may be empty
		return created
	}
	do("POST", "/v1/conversations", `{"conv":"ticketSUFFIX","kind":"group",
		"members":[{"user":"visitorSUFFIX","role":"writer"},{"user":"guestSUFFIX","role":"writer"},{"user":"staff:agent","role":"admin"}]}`)
	do("POST", "/v1/conversations", `{"conv":"{conv}","kind":"channel","title":"canary name","policy":"all",
		"members":[{"user":"removedSUFFIX","role":"writer"},{"user":"disabledSUFFIX","role":"admin"}]}`)
	do("POST", "/v1/files/{conv}", "canary text", "Idempotency-Key", file)
	first := do("POST", path+"/messages", `{"text":"canary edited out","mentions":["removedSUFFIX"],"attachments":[{"file":"{file}","name":"plan.txt"}]}`)
	webhook := do("POST", path+"/incoming", `{"name":"Alerts"}`)
	o.parameters = append(o.parameters, "{seq}", fmt.Sprint(first.Seq), "{webhook}", webhook.ID)
	do("PATCH", path+"/messages/{seq}", `{"text":"canary text"}`)
	do("PUT", path+"/messages/{seq}/pin", "")
	o.must(o.user("removed"), "POST", path+"/messages", `{"text":"a reply to canary text","target":%d}`, first.Seq)
	do("POST", path+"/invitations", "{"+invitation+"}")
	do("PUT", "/v1/drafts/{conv}", `{"text":"canary own"}`)
	do("POST", path+"/members", `{"changes":[{"user":"removedSUFFIX","role":"none"}]}`)
	do("POST", path+"/members", `{"changes":[{"user":"laterSUFFIX","role":"writer"}]}`)
	do("POST", path+"/messages", `{"text":"`+lastMessage+`"}`)
	o.must("root", "POST", "/v1/admin/users/disable", `{"user":%q,"disabled":true}`, o.user("disabled"))
}

func (o *office) fill(kind, text string) string {
	return strings.NewReplacer(append([]string{"ME", o.user(kind), "OWNER", o.user("owner")}, o.parameters...)...).Replace(text)
}

func (o *office) header(kind string) http.Header {
	if kind == "anonymous" {
		return http.Header{}
	}
	return http.Header{"Authorization": {"Bearer " + o.tokens[kind]}}
}

// state returns what the application sees of the channel, its invite links and its webhooks.
func (o *office) state() (all string) {
	o.t.Helper()
	for _, path := range []string{"", "/invitations", "/incoming"} {
		_, text := o.call(appUser, "GET", "/v1/conversations/"+o.conv+path, "")
		all += text
	}
	return all
}
