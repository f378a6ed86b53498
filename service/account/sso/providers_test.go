package sso_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// TestRemovedUsersAreSignedOut signs a user in on several devices, and then removes the user at the provider.
func TestRemovedUsersAreSignedOut(t *testing.T) {
	require.Long(t)
	t.Parallel()
	behaviors := ssotest.Behaviors()
	for _, r := range []ssotest.Response{
		{Status: http.StatusBadRequest, Code: "a_code_of_its_own"},
		{Status: http.StatusUnauthorized, Code: "unauthorized_client"},
		{Status: http.StatusOK, Code: "bad_refresh_token"},
		{Status: http.StatusForbidden},
		{Status: http.StatusBadGateway},
	} {
		behaviors = append(behaviors, ssotest.Behavior{Name: fmt.Sprint(r.Status, " ", r.Code), Removed: r})
	}
	for _, b := range behaviors {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			o, idp := withProvider(t, func(p *sso.Provider) {
				if b.RefreshesRemoved {
					p.Require = map[string][]string{"name": {"Ann Lee", "Bob Ito"}}
				}
			})
			idp.Imitate(t, b)
			for _, name := range []string{"ann", "ann", "ann", "bob"} {
				o.signIn(name)
			}
			o.checkUntil("ann's sessions have been checked", func() bool { granted, _ := idp.Refreshes("ann"); return granted >= 6 })
			o.wantSessions("staff:ann", 3)
			idp.Disable("ann")
			o.checkUntil("ann is signed out", func() bool { return o.sessions("staff:ann") == 0 })
			o.checkFor("check_passed", 2)
			o.wantSessions("staff:bob", 1)
			if n := o.counted("no_refresh_token"); n > 0 {
				t.Errorf("%d events for sessions without a refresh token", n)
			}
		})
	}
}

// TestErrorsForAllUsers checks which errors end a session when no other user shows that the provider works.
func TestErrorsForAllUsers(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for r, ends := range map[ssotest.Response]bool{
		{Status: 400, Code: "invalid_request", Description: "Errors.User.NotActive"}:        true,
		{Status: 404, Code: "invalid_request", Description: "Errors.User.NotFound"}:         true,
		{Status: 400, Code: "admin_policy_enforced"}:                                        true,
		{Status: 401, Code: "unauthorized", Description: "user is blocked"}:                 true,
		{Status: 200, Code: "bad_refresh_token"}:                                            true,
		{Status: 400, Code: "invalid_request", Description: "client_secret is missing."}:    false,
		{Status: 400, Code: "internal_error"}:                                               false,
		{Status: 400, Code: "temporarily_unavailable"}:                                      false,
		{Status: 401, Code: "unauthorized_client", Description: "Invalid user credentials"}: false,
		{Status: 403, Code: "invalid_request", Description: "HTTPS required"}:               false,
		{Status: 404, Code: "Realm does not exist"}:                                         false,
		{Status: 404}:                          false,
		{Status: 500, Code: "invalid_request"}: false,
		{Status: 503}:                          false,
	} {
		t.Run(fmt.Sprint(r), func(t *testing.T) {
			t.Parallel()
			o, idp := withProvider(t, nil)
			idp.Imitate(t, ssotest.Behavior{Removed: r})
			for _, name := range []string{"ann", "bob"} {
				o.signIn(name)
				idp.Disable(name)
			}
			sessions := func() int { return o.sessions("staff:ann") + o.sessions("staff:bob") }
			o.checkUntil("several checks have failed", func() bool { return sessions() == 0 || o.counted("check_unanswered") >= 40 })
			if want := map[bool]int{false: 2}[ends]; sessions() != want {
				t.Errorf("%d sessions remain, want %d\n%s", sessions(), want, o.logged())
			}
		})
	}
}

func TestSessionsExpireDuringALongOutage(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	o.signIn("ann")
	idp.Down(true)
	o.skew.Store(int64(5 * time.Hour)) // the cluster was down, so the outage has only just begun
	o.checkFor("check_unanswered", 10)
	o.wantSessions("staff:ann", 1)
	o.skew.Add(int64(11 * time.Minute))
	o.checkUntil("the session has expired", func() bool { return o.sessions("staff:ann") == 0 })
	o.wantLog("has not confirmed the user for 4h0m0s (unconfirmed_timeout)")
}

func TestSessionsWithoutARefreshTokenExpire(t *testing.T) {
	t.Parallel()
	o, _ := withProvider(t, func(p *sso.Provider) { p.Scopes, p.UnconfirmedTimeout = []string{"profile"}, time.Hour })
	o.signIn("ann")
	o.wantLog("SSO sessions cannot be revalidated and expire after unconfirmed_timeout")
	o.skew.Store(int64(50 * time.Minute))
	o.checkFor("no_refresh_token", 3)
	o.wantSessions("staff:ann", 1)
	o.skew.Store(int64(time.Hour))
	o.checkFor("session_expired", 1)
	o.wantSessions("staff:ann", 0)
}

// TestAddressOfARecreatedUser: the provider has re-created a user with another sub claim, and an operator disables the old account.
func TestAddressOfARecreatedUser(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	o.signIn("ann")
	idp.Set("ann2", ssotest.Claims{"email": "ann@example.org"})
	o.wantPerson(o.signIn("ann2"), person{})
	o.wantLog("belongs to the user staff:ann; disable that user")
	if err := o.accounts.Disable(t.Context(), "staff:ann", true); err != nil {
		t.Fatal(err)
	}
	o.wantPerson(o.signIn("ann2"), person{Address: "ann@example.org"})

	// Another provider cannot take the address of a disabled user.
	if err := o.accounts.Disable(t.Context(), "staff:ann2", true); err != nil {
		t.Fatal(err)
	}
	err := o.accounts.Provision(t.Context(), "guests:eve", account.ExternalProfile{Address: "ann@example.org"})
	if kept, _ := o.accounts.Handles(t.Context(), "staff:ann2"); err != nil || strings.Join(kept, " ") != "ann@example.org" {
		t.Errorf("the disabled user has the addresses %q, %v", kept, err)
	}
}
