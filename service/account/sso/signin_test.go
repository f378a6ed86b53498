package sso_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/wire/imports"
)

const (
	begin    = "/v1/sign-in/staff"
	callback = begin + "/callback"
)

func TestAnyNodeFinishesWhatAnotherBegan(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	b := o.browser()
	first, second := b.Follow(o.url+begin+"?next=/c/tea/12"), b.Follow(o.url+begin) // two tabs, and the proxy is at the first node again
	b.Get(o.url + "/v1/sign-in")
	answer := b.LogIn(first, "ann")
	end := b.Follow(answer.String())
	g := o.arrive(end)
	if g.User != "staff:ann" || end.Path != "/c/tea/12" {
		t.Errorf("%s arrives at %s, want staff:ann at /c/tea/12", g.User, end.Path)
	}
	o.wantPerson(g, person{Name: "Ann Lee", Address: "ann@example.org"})
	if _, err := o.accounts.Refresh(t.Context(), g.Refresh); err != nil {
		t.Errorf("the session is not renewed as others are: %v", err)
	}
	if _, err := o.accounts.UseTicket(t.Context(), account.Use{Ticket: end.Fragment}, account.Device{}); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("the ticket a second time: %v, want unauthenticated", err)
	}
	idp.RotateKey(t)
	o.arrive(b.Follow(b.LogIn(second, "bob").String()))
	o.wantRefused(b.Follow(answer.String()), sso.Expired, "has already finished")
}

func TestWrongAnswersAreRefused(t *testing.T) {
	t.Parallel()
	type step = func(o *office, b *ssotest.Browser, request *url.URL) (answer *url.URL)
	request := func(name, value string) step {
		return func(_ *office, b *ssotest.Browser, r *url.URL) *url.URL {
			return b.LogIn(withQuery(r, name, value), "ann")
		}
	}
	answer := func(name, value string) step {
		return func(_ *office, b *ssotest.Browser, r *url.URL) *url.URL {
			return withQuery(b.LogIn(r, "ann"), name, value)
		}
	}
	for _, tt := range []struct {
		name   string
		wrong  step
		reason sso.Reason
		log    string
	}{
		{"another state", answer("state", "ABCDEF"), sso.Expired, "the state parameter matches no sign-in that this browser started"},
		{"no state", answer("state", ""), sso.Expired, "the state parameter matches no sign-in"},
		{"the answer for another browser", func(o *office, _ *ssotest.Browser, _ *url.URL) *url.URL {
			other := o.browser()
			return other.LogIn(other.Follow(o.url+begin), "bob")
		}, sso.Expired, "in another browser"},
		{"another nonce", request("nonce", "other"), sso.Failed, "nonce does not match this browser's sign-in attempt"},
		{"no nonce", request("nonce", ""), sso.Failed, "nonce does not match"},
		{"another challenge", request("code_challenge", oidc.Challenge("other")), sso.Failed, "failed the PKCE check"},
		{"the code of another browser", func(o *office, _ *ssotest.Browser, r *url.URL) *url.URL {
			other := o.browser()
			return withQuery(other.LogIn(other.Follow(o.url+begin), "bob"), "state", r.Query().Get("state"))
		}, sso.Failed, "failed the PKCE check"},
		{"a code for another redirect URL", func(o *office, b *ssotest.Browser, r *url.URL) *url.URL {
			u := b.LogIn(withQuery(r, "redirect_uri", o.url+"/elsewhere"), "ann")
			u.Path = callback
			return u
		}, sso.Failed, "for a redirect URL other than http://127.0.0.1"},
		{"another issuer", answer("iss", "https://other.example"), sso.Failed, "issuer mismatch: the authorization response is from"},
		{"no code", answer("code", ""), sso.Failed, "the authorization response has no code"},
		{"somebody unknown there", func(_ *office, b *ssotest.Browser, r *url.URL) *url.URL {
			return b.LogIn(r, "eve")
		}, sso.Denied, "the identity provider returned the error access_denied (this person may not sign in)"},
		{"too late", func(o *office, b *ssotest.Browser, r *url.URL) *url.URL {
			o.skew.Store(int64(31 * time.Minute))
			return b.LogIn(r, "ann")
		}, sso.Expired, "took longer than 30m"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o, idp := withProvider(t, nil)
			idp.Allow(o.url + "/elsewhere")
			b := o.browser()
			answer := tt.wrong(o, b, b.Follow(o.url+begin))
			o.wantRefused(b.Follow(answer.String()), tt.reason, tt.log)
			if code := answer.Query().Get("code"); code != "" && strings.Contains(o.logged(), code) {
				t.Errorf("the log has the code:\n%s", o.logged())
			}
			if all, err := o.accounts.Accounts(t.Context()); err != nil || len(all) > 0 {
				t.Errorf("there are the accounts %v, %v", all, err)
			}
		})
	}
}

func TestACodeGoesToItsOwnProviderOnly(t *testing.T) {
	t.Parallel()
	staff, guests := ssotest.Start(t), ssotest.Start(t)
	o := newOffice(t, settings(t, "staff", staff), settings(t, "guests", guests))
	staff.Set("ann", nil)
	staff.Allow(o.url + callback)
	b := o.browser()
	// The provider of the guests sends the browser on to that of the staff, and hopes to be given the code.
	began := b.Follow(o.url + "/v1/sign-in/guests")
	began.Host = strings.TrimPrefix(staff.URL, "http://")
	answer := b.LogIn(withQuery(began, "redirect_uri", o.url+callback), "ann")
	o.wantRefused(b.Follow(answer.String()), sso.Failed, "issuer mismatch: the sign-in started with guests, but the response arrived at the redirect URL of staff")
}

func TestBrowsersAreSentToOwnPagesOnly(t *testing.T) {
	t.Parallel()
	o, _ := withProvider(t, nil)
	for _, query := range []string{
		"next=https://other.example/", "next=//other.example", `next=/\other.example`, "next=/c//other.example", "next=/v1/logout", "next=/c/a%23b",
		"port=80", "port=0&challenge=" + oidc.Challenge(""), "port=80@other.example&challenge=" + oidc.Challenge(""),
	} {
		if got := o.browser().Get(o.url + begin + "?" + query); got.Status != http.StatusBadRequest {
			t.Errorf("%s: %d, to %v; want 400", query, got.Status, got.To)
		}
	}
	o.wantLog("the sign-in link has an invalid redirect target")
	if got := o.browser().Get(o.url + "/v1/sign-in/nobody"); got.Status != http.StatusNotFound {
		t.Errorf("an unknown provider: %d, want 404", got.Status)
	}
}

func FuzzParseDestination(f *testing.F) {
	f.Add("next=/c/d~ann~staff:bob/12")
	f.Add("next=//other.example")
	here, _ := url.Parse("https://chat.example.org/v1/sign-in/staff/callback")
	f.Fuzz(func(t *testing.T, query string) {
		q, _ := url.ParseQuery(query)
		d, _ := sso.ParseDestination(q)
		if to, err := here.Parse(d.Next); err == nil && (to.Host != here.Host || to.Fragment != "") || strings.Contains(d.Next, `\`) {
			t.Errorf("%q leads to %s", query, to)
		}
	})
}

func TestSettingsThatAreWrongAreNamed(t *testing.T) {
	t.Parallel()
	for sentence, change := range map[string]func(*sso.Provider){
		"check client_id and client_secret_file": func(p *sso.Provider) { p.Secret = func() string { return "expired" } },
		"did not return the claim oid":           func(p *sso.Provider) { p.UserClaim = "oid" },
		"is not a valid user ID":                 func(p *sso.Provider) { p.UserClaim = "name" },
	} {
		o, _ := withProvider(t, change)
		o.wantRefused(o.try("ann"), sso.Failed, sentence)
	}
	o, _ := withProvider(t, func(p *sso.Provider) { p.Issuer += "/" })
	o.wantRefused(o.browser().Follow(o.url+begin), sso.Failed, "use exactly that value in auth.issuers")

	o, _ = withProvider(t, func(p *sso.Provider) { p.PublicURL = "https://chat.example.org" })
	if got := o.browser().Follow(o.url + begin + "?next=/console").String(); got != "https://chat.example.org"+begin+"?moved=1&next=%2Fconsole" {
		t.Errorf("a sign-in at another host than public_url goes on at %s", got)
	}
	b := o.browser()
	if got := b.Get(b.Follow(o.url + begin + "?moved=1").String()); got.Status != http.StatusBadRequest {
		t.Errorf("the provider answers %d to a redirect URL that it does not know", got.Status)
	}
	o.wantLog(`this redirect URL must be registered there" issuer=`)
	o.wantLog("redirect_url=https://chat.example.org" + callback)
}

func TestSignInsThatWereLeftDoNotPileUp(t *testing.T) {
	t.Parallel()
	o, _ := withProvider(t, nil)
	b := o.browser()
	var requests []*url.URL
	for range 5 {
		requests = append(requests, b.Follow(o.url+begin))
	}
	o.wantRefused(b.Follow(b.LogIn(requests[0], "ann").String()), sso.Expired, "the state")
	o.arrive(b.Follow(b.LogIn(requests[1], "ann").String()))
}

func TestSomebodyIsDisabledBeforehand(t *testing.T) {
	t.Parallel()
	o, _ := withProvider(t, nil)
	if err := o.accounts.Disable(t.Context(), "staff:ann", true); err != nil {
		t.Fatal(err)
	}
	o.wantRefused(o.try("ann"), sso.Disabled, "the account staff:ann has been disabled or deleted")
	if err := o.accounts.Disable(t.Context(), "staff:ann", false); err != nil {
		t.Fatal(err)
	}
	o.signIn("ann")
	if err := o.accounts.Disable(t.Context(), "ann@example.org", true); err == nil || !strings.Contains(err.Error(), "staff:ann") {
		t.Errorf("disabling an address: %v, want an error that names its user", err)
	}
}

func TestAProgramNeedsItsVerifier(t *testing.T) {
	t.Parallel()
	o, _ := withProvider(t, nil)
	b := o.browser()
	end := b.Follow(b.LogIn(b.Follow(o.url+begin+"?port=4711&challenge="+oidc.Challenge("mine")), "ann").String())
	if end.Host != "127.0.0.1:4711" || strings.Contains(end.String(), "cnt_") {
		t.Fatalf("the browser is sent to %s", end)
	}
	var r sso.Redeemed
	for _, verifier := range []string{"", "another"} {
		if got := o.post(begin+"/ticket", map[string]string{"code": end.Query().Get("code"), "verifier": verifier}, &r); got != http.StatusUnauthorized {
			t.Errorf("with the verifier %q: %d, want 401", verifier, got)
		}
	}
	o.post(begin+"/ticket", map[string]string{"code": end.Query().Get("code"), "verifier": "mine"}, &r)
	o.use(r.Ticket)
}

func TestDeviceFlow(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	for _, agree := range []bool{false, true} {
		var d sso.Device
		var r sso.Redeemed
		o.post(begin+"/device", nil, &d)
		poll := func() int { return o.post(begin+"/ticket", map[string]string{"code": d.Code}, &r) }
		if got := poll(); got != http.StatusOK || r.Ticket != "" || d.URL != idp.URL+"/device" {
			t.Fatalf("before the user has confirmed %+v: %d, %+v\n%s", d, got, r, o.logged())
		}
		idp.Confirm(t, d.UserCode, "ann", agree)
		got := poll()
		if agree {
			o.wantPerson(o.use(r.Ticket), person{Name: "Ann Lee", Address: "ann@example.org"})
		} else if got != http.StatusForbidden {
			t.Errorf("after the user has declined: %d, want 403", got)
		}
	}
	o.checkFor("check_passed", 1)
}

func TestOnlyVerifiedAddressGetsEmail(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	idp.Set("bob", ssotest.Claims{"email": "bob@example.org"})
	idp.Set("cy", ssotest.Claims{"email": "cy@example.org", "xms_edov": true})
	for name, want := range map[string]bool{"ann": true, "bob": false, "cy": true} {
		b := o.browser()
		g := o.arrive(b.Follow(b.LogIn(b.Follow(o.url+begin), name).String()))
		if _, got, err := o.accounts.EmailNotices(t.Context(), g.User); err != nil || got != want {
			t.Errorf("%s gets email: %v, %v, want %v", name, got, err, want)
		}
	}
}

func TestSSOAfterAnImportForPasswords(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	for name, want := range map[string]user.Status{"ann": user.StatusGuest, "bob": user.StatusMember} {
		a := imports.Account{User: chat.UserID(name), Origin: "slack:" + name, Email: name + "@example.org", Guest: want == user.StatusGuest}
		if _, err := o.accounts.Import(t.Context(), a, account.ImportOptions{}); err != nil {
			t.Fatal(err)
		}
		idp.Set(name, ssotest.Claims{"email": a.Email, "email_verified": true})
		if known, err := o.accounts.Known(t.Context(), o.signIn(name).User); err != nil || known.User != "staff:"+a.User || known.Status() != want {
			t.Errorf("%s has the flags %#x, error %v, want a separate account with the status %d", known.User, known.Flags, err, want)
		}
	}
	o.wantLog("chatnode user link-sso")
}
