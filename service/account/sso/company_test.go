package sso_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/account/scim"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// company has the providers staff and corp, each with SCIM. Both know the owner of the account lee as ann.
type company struct {
	moving
	corp    *ssotest.Provider
	cluster *faultyCluster
	scim    *scim.Server
}

func newCompany(t *testing.T) *company {
	t.Helper()
	staff, corp := ssotest.Start(t), ssotest.Start(t)
	c := &company{moving: moving{newOffice(t, settings(t, "staff", staff), settings(t, "corp", corp)), staff}, corp: corp}
	for id, idp := range map[string]*ssotest.Provider{"staff": staff, "corp": corp} {
		idp.Allow(c.url + "/v1/sign-in/" + id + "/callback")
		idp.Set("ann", ssotest.Claims{"email": "ann@example.org", "email_verified": true})
	}
	c.reset()
	c.succeeds(c.accounts.Reset(t.Context(), "lee", leePassword))
	return c
}

// reset replaces the cluster with one that has only the account lee, without a password.
func (c *company) reset() {
	log, prefixes := slog.New(slog.NewTextHandler(c.office, nil)), []string{"staff:", "corp:"}
	c.store = accounttest.New(c.t)
	c.cluster = &faultyCluster{Store: c.store}
	*c.accounts = *account.New(account.Deps{
		Store: c.cluster, Secret: c.secret.Load, Cluster: "c1", Now: time.Now, Log: log,
		Issuers: prefixes, SSOIssuers: prefixes, BearerIssuers: prefixes[:1],
	})
	var providers []*scim.Provider
	for _, prefix := range prefixes {
		p := &scim.Provider{Prefix: prefix, IDFrom: scim.ByExternalID}
		c.succeeds(p.UseTokens([]byte(prefix[:4] + arrivalToken)))
		providers = append(providers, p)
	}
	c.scim = scim.New(c.accounts, providers, log)
	_, err := c.accounts.Reserve(c.t.Context(), "lee")
	c.succeeds(err)
}

// enter returns the account to which a person signs in at a provider, or "".
func (c *company) enter(provider, name string) chat.UserID {
	c.t.Helper()
	b := c.browser()
	ticket, ok := strings.CutPrefix(b.Follow(b.LogIn(b.Follow(c.url+"/v1/sign-in/"+url.PathEscape(provider)), name).String()).Fragment, "ticket=")
	if !ok {
		return ""
	}
	g, _ := c.accounts.UseTicket(c.t.Context(), account.Use{Ticket: ticket}, account.Device{})
	return g.User
}

func (c *company) wantEntry(provider, name string, want chat.UserID) {
	c.t.Helper()
	if got := c.enter(provider, name); got != want {
		c.t.Fatalf("%s signs in at %s as %q, want %q\n%s", name, provider, got, want, c.logged())
	}
}

// provision creates ann's SCIM record, or replaces the one at a path. It returns the path and the status.
func (c *company) provision(provider, path, externalID string, active bool) (string, int) {
	method := "PUT"
	if path == "" {
		method, path = "POST", "/Users"
	}
	body := fmt.Sprintf(`{"userName":"ann","externalId":%q,"active":%t,"emails":[{"value":"ann@example.org"}]}`, externalID, active)
	r, w := httptest.NewRequest(method, scim.Path+path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+provider[:4]+arrivalToken)
	c.scim.ServeHTTP(w, r)
	var resource struct{ ID string }
	json.Unmarshal(w.Body.Bytes(), &resource)
	if resource.ID != "" {
		path = "/Users/" + resource.ID
	}
	return path, w.Code
}

func (c *company) mustProvision(provider, path, externalID string, active bool) string {
	c.t.Helper()
	path, status := c.provision(provider, path, externalID, active)
	if status >= 300 {
		c.t.Fatalf("provisioning %s returns %d\n%s", externalID, status, c.logged())
	}
	return path
}

func (c *company) deprovision(provider, path string) {
	c.t.Helper()
	id, _ := chat.ParseClientID(strings.TrimPrefix(path, "/Users/"))
	c.succeeds(c.accounts.Roster(provider+":").Remove(c.t.Context(), id))
}

// link runs link-sso, and checks the result and a part of its note.
func (c *company) link(u chat.UserID, to string, o account.LinkOptions, state, note string) {
	c.t.Helper()
	got, err := c.accounts.LinkAccount(c.t.Context(), auth.Principal{}, account.LinkTarget{User: u, To: to}, o)
	if err != nil || got.State != state || !strings.Contains(got.Note, note) {
		c.t.Fatalf("linking %s to %q: %+v, %v; want %s and %q", u, to, got, err, state, note)
	}
}

func (c *company) unlink(u chat.UserID, prefix, state string) (note string) {
	c.t.Helper()
	got, err := c.accounts.UnlinkAccount(c.t.Context(), auth.Principal{}, account.LinkTarget{User: u}, account.LinkOptions{Prefix: prefix})
	if err != nil || got.State != state {
		c.t.Fatalf("unlinking %s: %+v, %v; want %s", u, got, err, state)
	}
	return got.Note
}

func (c *company) known(u chat.UserID) user.Known {
	c.t.Helper()
	known, err := c.accounts.Known(c.t.Context(), u)
	c.succeeds(err)
	return known
}

func (c *company) wantStatus(u chat.UserID, want user.Status) {
	c.t.Helper()
	if known := c.known(u); known.Status() != want {
		c.t.Fatalf("%s has the status %v, want %v\n%s", u, known.Status(), want, c.logged())
	}
}

var (
	toStaff      = account.LinkOptions{Prefix: "staff:"}
	previewStaff = account.LinkOptions{Prefix: "staff:", DryRun: true}
	toCorp       = account.LinkOptions{Prefix: "corp:"}
)
