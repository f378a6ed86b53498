package access

import (
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

func TestGuestsWithSSO(t *testing.T) {
	t.Parallel()
	provider, secretFile := ssotest.Start(t), filepath.Join(t.TempDir(), "secret")
	os.WriteFile(secretFile, []byte(ssotest.ClientSecret), 0o600)
	const token = scimToken + ".1" // with a dot, it is not mistaken for a user
	tokenFile := filepath.Join(t.TempDir(), "scim")
	os.WriteFile(tokenFile, []byte(token), 0o600)
	w := newWorkspace(t, func(cfg *node.Config) {
		cfg.Auth.Issuers = []node.Issuer{{
			IssuerTokens: node.IssuerTokens{Issuer: provider.URL, Prefix: "staff:", Audience: []string{"api"}, GuestClaims: []string{"groups=agency", "acct=1"}},
			IssuerSSO: node.IssuerSSO{
				ClientID: ssotest.ClientID, ClientSecretFile: secretFile, Name: "Example", CheckEvery: time.Second, AdminGroups: []string{"it"},
			},
		}}
		cfg.Auth.Issuers[0].SCIMTokenFile = tokenFile
	})
	w.must("root", "POST", "/v1/admin/channels/default", `{"conv":"general","default":true}`)
	for _, name := range []string{"linked", "grouped", "program", "service"} {
		w.must(token, "POST", "/scim/v2/Users", `{"userName":%q,"externalId":%q,"userType":"Contractor"}`, name, name)
	}
	provider.Allow(w.url + "/v1/sign-in/staff/callback")
	var made struct{ Code, Invitation, Token string }
	kindOf := func(token string) string {
		if strings.Contains(w.must(token, "GET", "/v1/me", ""), `"guest":true`) {
			return "guest"
		}
		return "member"
	}
	signIn := func(name, query string, claims ssotest.Claims) string {
		provider.Set(name, claims)
		b := ssotest.NewBrowser(t, nil)
		ticket, ok := strings.CutPrefix(b.Follow(b.LogIn(b.Follow(w.url+"/v1/sign-in/staff?"+query), name).String()).Fragment, "ticket=")
		if !ok {
			return ticket
		}
		json.Unmarshal([]byte(w.must("", "POST", "/v1/ticket", `{"ticket":%q}`, ticket)), &made)
		return kindOf(made.Token)
	}
	json.Unmarshal([]byte(w.must("tom", "POST", "/v1/conversations/project/invitations", `{"guest":true}`)), &made)
	json.Unmarshal([]byte(w.must("root", "POST", "/v1/admin/invitations", `{"ttl_seconds":600,"guest":true}`)), &made)
	for _, disabled := range []bool{true, false} {
		w.must("root", "POST", "/v1/admin/users/disable", `{"user":"staff:unused","disabled":%v}`, disabled)
	}
	link, none, agency := "join=project/"+made.Code, ssotest.Claims{}, ssotest.Claims{"groups": []string{"agency", "it"}}
	for _, step := range []struct {
		name, query string
		claims      ssotest.Claims
		want        string
	}{
		{"linked", link, none, "guest"},
		{"linked", "", ssotest.Claims{"groups": []string{"it"}}, "guest"},
		{"invited", "invite=" + url.QueryEscape(made.Invitation), none, "guest"},
		{"truncated", link[:len(link)-3], none, "guest"},
		{"grouped", "", agency, "guest"},
		{"grouped", "", none, "guest"},
		{"numbered", "", ssotest.Claims{"acct": 1}, "guest"},
		{"listed", "", ssotest.Claims{"acct": []int{7, 1}}, "guest"},
		{"unused", link, none, "guest"},
		{"overage", "", ssotest.Claims{"hasgroups": true}, "refused=staff/failed"},
		{"admin", "", ssotest.Claims{"groups": []string{"it"}}, "member"},
		{"admin", "", agency, "guest"},
		{"employee", "", none, "member"},
		{"employee", link, none, "member"},
	} {
		if got := signIn(step.name, step.query, step.claims); got != step.want {
			t.Errorf("%+v: got %s", step, got)
		}
	}
	provider.Set("employee", agency)
	wait.True(t, "a check to confine the employee", func() bool { return kindOf(made.Token) == "guest" })

	bearer := provider.Sign(t, ssotest.Claims{"iss": provider.URL, "aud": "api", "sub": "program", "exp": time.Now().Add(time.Hour).Unix(), "acct": 1})
	w.expect(404, "", bearer, "GET", "/v1/conversations/general", "")
	w.expect(404, "", made.Token, "GET", "/v1/conversations/general", "")

	// A provisioned member who never signs in gets the default channels with their first token.
	w.must(provider.Sign(t, ssotest.Claims{"iss": provider.URL, "aud": "api", "sub": "service", "exp": time.Now().Add(time.Hour).Unix()}), "GET", "/v1/me", "")
	wait.True(t, "the member to join", func() bool {
		return strings.Contains(w.must("eve", "GET", "/v1/conversations/general/members", ""), "staff:service")
	})
	w.must("staff:service", "POST", "/v1/conversations/general/messages", `{"text":"hello"}`)
	w.must("root", "POST", "/v1/admin/users/guest", `{"user":"staff:service","guest":true}`)
	if guests := w.must("root", "GET", "/v1/admin/users?filter=guests", ""); strings.Contains(guests, "general") {
		t.Errorf("a guest is in the default channel: %s", guests)
	}
	signIn("converted", "", none)
	wait.True(t, "the new member joins", func() bool {
		return strings.Contains(w.must("eve", "GET", "/v1/conversations/general/members", ""), "staff:converted")
	})
	w.must("root", "POST", "/v1/admin/users/guest", `{"user":"staff:converted","guest":true}`)
	if members := w.must("eve", "GET", "/v1/conversations/general/members", ""); strings.Contains(members, "staff:converted") {
		t.Errorf("a guest who had signed in as a member is still in the default channel: %s", members)
	}
	w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"staff:converted","role":"writer"}]}`)
	w.expect(200, `"conversations":["general"],"default_channels":["general"]`, "root", "GET", "/v1/admin/users?filter=guests&q=staff:converted", "")

	// A membership that someone has granted remains.
	w.must(token, "POST", "/scim/v2/Users", `{"userName":"added","externalId":"added"}`)
	w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"staff:added","role":"writer"}]}`)
	signIn("added", "", agency)
	w.expect(200, "", made.Token, "GET", "/v1/conversations/general", "")

	signIn("boss", "", none)
	for _, u := range []string{"tom", "staff:boss"} {
		w.must("root", "POST", "/v1/admin/users/admin", `{"user":%q,"admin":true}`, u)
	}
	bearer = provider.Sign(t, ssotest.Claims{"iss": provider.URL, "aud": "api", "sub": "boss", "exp": time.Now().Add(time.Hour).Unix(), "acct": 1})
	w.expect(200, "", bearer, "GET", "/v1/conversations/general", "")
	w.must("root", "POST", "/v1/admin/users/admin", `{"user":"staff:boss","admin":false}`)
	w.expect(404, "", bearer, "GET", "/v1/conversations/general", "")
}
