package sso_test

import (
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

func TestWhoIsDisabledThereIsOutEverywhere(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	phone := o.signIn("ann")
	o.signIn("ann")
	o.signIn("bob")
	o.checkFor("check_passed", 20)
	idp.RotateKey(t)
	idp.Disable("ann")
	o.checkUntil("ann is out", func() bool { return o.sessions("staff:ann") == 0 })
	if _, err := o.accounts.Refresh(t.Context(), phone.Refresh); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("ann renews her session: %v, want unauthenticated", err)
	}
	o.checkFor("check_passed", 3)
	o.wantSessions("staff:bob", 1)
	if _, reused := idp.Refreshes("bob"); reused > 0 {
		t.Errorf("%d refresh tokens were used twice", reused)
	}
	o.wantLog("an SSO session is no longer valid at its identity provider")
}

func TestTroubleSignsNobodyOut(t *testing.T) {
	t.Parallel()
	var expired atomic.Bool
	o, idp := withProvider(t, func(p *sso.Provider) {
		p.Secret = func() string {
			return map[bool]string{false: ssotest.ClientSecret, true: "expired"}[expired.Load()]
		}
	})
	o.signIn("ann")
	b := o.browser()
	answer := b.LogIn(b.Follow(o.url+begin), "bob")
	idp.Down(true)
	o.wantRefused(b.Follow(answer.String()), sso.Unavailable, "the identity provider is unavailable")
	o.checkFor("check_unanswered", 3)
	idp.Down(false)
	expired.Store(true)
	o.checkFor("check_unanswered", 3)
	o.wantLog("check client_id and client_secret_file")
	expired.Store(false)
	o.checkFor("check_passed", 2)
	o.wantSessions("staff:ann", 1)
}

// TestANewTokenWaitsForTheCluster: the provider has replaced a token, and then the cluster takes no writes for a time.
func TestANewTokenWaitsForTheCluster(t *testing.T) {
	t.Parallel()
	var onRefresh atomic.Pointer[func()]
	o, idp := withProvider(t, func(p *sso.Provider) {
		direct := p.Transport
		p.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
			if do := onRefresh.Swap(nil); do != nil {
				(*do)()
			}
			return direct.RoundTrip(r)
		})
	})
	o.signIn("ann")
	var back *time.Timer
	onRefresh.Store(new(func() {
		o.store.Lose(fsm.TagEndCheck)
		back = time.AfterFunc(500*time.Millisecond, func() { o.store.Lose(0) })
	}))
	o.checkFor("check_passed", 3)
	back.Stop()
	if _, reused := idp.Refreshes("ann"); reused > 0 || o.sessions("staff:ann") != 1 {
		t.Errorf("%d tokens were used twice, and ann has %d sessions", reused, o.sessions("staff:ann"))
	}
}

func TestACheckEndsWithItsUser(t *testing.T) {
	t.Parallel()
	var onRefresh atomic.Pointer[func()]
	o, _ := withProvider(t, func(p *sso.Provider) {
		direct := p.Transport
		p.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
			if do := onRefresh.Swap(nil); do != nil {
				(*do)()
			}
			return direct.RoundTrip(r)
		})
	})
	o.signIn("ann")
	onRefresh.Store(new(func() {
		if err := o.accounts.Delete(t.Context(), "staff:ann"); err != nil {
			t.Error(err)
		}
	}))
	o.checkFor("check_passed", 1) // it returns only when no node tries to store the new token any more
}

func TestAProviderThatAsksForAPauseGetsIt(t *testing.T) {
	require.Long(t)
	t.Parallel()
	var full atomic.Bool
	o, _ := withProvider(t, func(p *sso.Provider) {
		direct := p.Transport
		p.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
			if full.Load() {
				return &http.Response{StatusCode: http.StatusTooManyRequests, Header: http.Header{"Retry-After": {"300"}}, Body: http.NoBody}, nil
			}
			return direct.RoundTrip(r)
		})
	})
	o.signIn("ann")
	full.Store(true)
	o.checkFor("check_unanswered", 2) // once for each node
	rounds := 0
	o.checkUntil("some rounds", func() bool { rounds++; return rounds > 500 })
	if got := o.counted("check_unanswered"); got != 2 {
		t.Errorf("the provider was asked %d times, want once by each node", got)
	}
}

func TestTokensAreEncryptedAndFollowTheSecret(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var sent string
	o, _ := withProvider(t, func(p *sso.Provider) {
		direct := p.Transport
		p.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.GetBody != nil {
				form := r.Clone(r.Context())
				form.Body, _ = r.GetBody()
				mu.Lock()
				sent = form.PostFormValue("refresh_token")
				mu.Unlock()
			}
			return direct.RoundTrip(r)
		})
	})
	o.signIn("ann")
	var stored []byte
	o.until("it is due", func() bool {
		link, _, err := o.accounts.BeginCheck(t.Context(), "staff:ann", time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		stored = link.Token
		o.giveBack("staff:ann", link)
		return stored != nil
	})
	o.useSecret("b", "a")
	o.checkFor("check_passed", 1)
	mu.Lock()
	if sent == "" || strings.Contains(string(stored), sent) {
		t.Errorf("the token %q is stored as %q", sent, stored)
	}
	mu.Unlock()
	o.useSecret("b")
	o.checkFor("check_passed", 2)
	o.useSecret("c")
	o.checkUntil("the session ends with the secret", func() bool { return o.sessions("staff:ann") == 0 })
}

func TestGroupsAreFollowed(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, func(p *sso.Provider) {
		p.AdminGroups, p.Require = []string{"it"}, map[string][]string{"groups": {"chat", "it"}}
	})
	in := func(name string, groups ...string) { idp.Set(name, ssotest.Claims{"groups": groups}) }
	o.wantRefused(o.try("ann"), sso.Denied, "require setting needs the claim groups to be chat or it")
	in("ann", "it", "chat")
	in("bob", "chat")
	o.wantPerson(o.signIn("ann"), person{Admin: true})
	o.signIn("bob")
	if err := o.accounts.MakeAdmin(t.Context(), "staff:bob", true); err != nil {
		t.Fatal(err)
	}
	o.checkFor("check_passed", 6)
	o.wantSessions("staff:ann", 1)

	in("ann", "chat")
	o.checkUntil("ann's tokens are no administrator's", func() bool { return o.sessions("staff:ann") == 0 })
	o.wantPerson(o.signIn("ann"), person{})
	o.wantPerson(o.signIn("bob"), person{Admin: true}) // what an operator gave stays
	in("bob")
	o.checkUntil("bob is out", func() bool { return o.sessions("staff:bob") == 0 })
	o.wantSessions("staff:ann", 1)
}

// TestGroupsAreFollowedWithoutIDTokens changes a user's groups at a provider whose refreshes return no ID token.
func TestGroupsAreFollowedWithoutIDTokens(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, func(p *sso.Provider) {
		p.AdminGroups, p.Require = []string{"it"}, map[string][]string{"groups": {"chat"}}
	})
	idp.Imitate(t, ssotest.Behavior{OmitsIDToken: true})
	idp.Set("ann", ssotest.Claims{"groups": []string{"it", "chat"}})
	o.wantPerson(o.signIn("ann"), person{Admin: true})
	o.checkFor("check_passed", 2)
	idp.Set("ann", ssotest.Claims{}) // as if the claim were only in ID tokens
	o.checkFor("check_passed", 2)
	o.wantSessions("staff:ann", 1)
	o.wantLog("checked only at sign-in")

	idp.Set("ann", ssotest.Claims{"groups": []string{"chat"}})
	o.checkUntil("the administrator's session ends", func() bool { return o.sessions("staff:ann") == 0 })
	o.wantPerson(o.signIn("ann"), person{})
	idp.Set("ann", ssotest.Claims{"groups": []string{}})
	o.checkUntil("ann is out", func() bool { return o.sessions("staff:ann") == 0 })
}

func TestBackChannelLogout(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	logout := func(token string, want int) {
		t.Helper()
		if got := o.browser().Post(o.url+begin+"/logout", url.Values{"logout_token": {token}}); got.Status != want {
			t.Errorf("the answer is %d %s, want %d", got.Status, got.Body, want)
		}
	}
	made := func(name string, value any) string {
		c := map[string]any{
			"iss": idp.URL, "aud": ssotest.ClientID, "sub": "ann", "iat": time.Now().Unix(),
			"events": map[string]any{"http://schemas.openid.net/event/backchannel-logout": struct{}{}},
		}
		c[name] = value
		return idp.Sign(t, c)
	}
	for _, name := range []string{"ann", "ann", "ann", "bob"} {
		o.signIn(name)
	}
	stranger := ssotest.Start(t)
	for _, token := range []string{
		"", stranger.LogoutToken(t, "ann", ""), made("iss", stranger.URL), made("aud", "wiki"), made("events", nil), made("nonce", "n"),
		made("sub", nil), made("iat", nil), made("exp", time.Now().Add(-time.Hour).Unix()),
	} {
		logout(token, http.StatusBadRequest)
	}
	o.wantLog("the identity provider publishes no key that matches")
	o.wantLog("issuer mismatch: the token was issued by")
	logout(made("iat", time.Now().Add(-time.Hour).Unix()), http.StatusOK) // from before these sign-ins
	o.wantSessions("staff:ann", 3)
	logout(idp.LogoutToken(t, "", idp.LastSignIn("ann")), http.StatusOK)
	o.wantSessions("staff:ann", 2)
	logout(made("jti", "without exp"), http.StatusOK)
	o.wantSessions("staff:ann", 0)
	o.wantSessions("staff:bob", 1)
}
