package sso_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const leePassword = "correct horse"

// moving is an office in which the provider's user ann has the password account lee.
type moving struct {
	*office
	idp *ssotest.Provider
}

func newMoving(t *testing.T) moving {
	t.Helper()
	o, idp := withProvider(t, func(p *sso.Provider) { p.AdminGroups = []string{"it"} })
	m := moving{o, idp}
	_, err := m.accounts.Reserve(t.Context(), "lee")
	m.succeeds(err)
	return m
}

func (m moving) succeeds(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m moving) failsWith(want chat.Code, err error) {
	m.t.Helper()
	if chat.CodeOf(err) != want {
		m.t.Fatalf("got %v, want the code %s", err, want)
	}
}

func (m moving) linkLee(dryRun bool, want string) {
	m.t.Helper()
	got, err := m.accounts.LinkAccount(m.t.Context(), auth.Principal{}, account.LinkTarget{User: "lee"}, account.LinkOptions{Prefix: "staff:", DryRun: dryRun})
	if err != nil || got.State != want {
		m.t.Fatalf("linking: %+v, %v, want %s", got, err, want)
	}
}

func (m moving) unlinkLee() {
	m.t.Helper()
	got, err := m.accounts.UnlinkAccount(m.t.Context(), auth.Principal{}, account.LinkTarget{User: "lee"}, account.LinkOptions{})
	if err != nil || got.State != account.LinkUndone {
		m.t.Fatalf("unlinking: %+v, %v", got, err)
	}
}

func (m moving) becomes(name string, want chat.UserID) {
	m.t.Helper()
	if got := m.signIn(name).User; got != want {
		m.t.Fatalf("%s signs in as %s, want %s\n%s", name, got, want, m.logged())
	}
}

func (m moving) withPassword() error {
	_, err := m.accounts.Login(m.t.Context(), "lee", leePassword, account.Device{})
	return err
}

func TestOnlyApprovedAndVerifiedAddressLinks(t *testing.T) {
	t.Parallel()
	m, ctx := newMoving(t), t.Context()
	m.succeeds(m.accounts.Reset(ctx, "lee", leePassword))
	m.succeeds(m.accounts.AddHandle(ctx, "lee", "kim@example.org"))
	m.linkLee(false, account.LinkSkipped)
	m.succeeds(m.accounts.VouchAddress(ctx, "lee", "kim@example.org"))
	m.linkLee(false, account.LinkWaiting)
	for name, claims := range map[string]ssotest.Claims{
		"lee":      {"name": "lee", "preferred_username": "lee"},
		"silent":   {"email": "kim@example.org"},
		"denied":   {"email": "kim@example.org", "email_verified": false},
		"username": {"preferred_username": "kim@example.org", "tid": "1", "email_verified": true},
		"kelvin":   {"email": "\u212aim@example.org", "email_verified": true},
	} {
		m.idp.Set(name, claims)
		if name != "lee" && name != "kelvin" { // they may be lee, who must not get an empty account
			m.wantRefused(m.try(name), sso.Failed, "has not verified it")
			_, err := m.accounts.Reserve(ctx, chat.UserID("staff:"+name))
			m.succeeds(err)
		}
		m.becomes(name, chat.UserID("staff:"+name))
	}
	m.linkLee(true, account.LinkWaiting) // none of them counts as lee's duplicate either
	m.succeeds(m.withPassword())

	for _, name := range []string{"kim", "successor"} {
		m.idp.Set(name, ssotest.Claims{"email": "Kim@Example.org", "email_verified": true})
	}
	m.becomes("kim", "lee")
	m.becomes("successor", "staff:successor")
	m.wantSessions("lee", 1)
	m.failsWith(chat.Unauthenticated, m.withPassword())
	m.idp.Set("kim", ssotest.Claims{"email": "married@example.org", "email_verified": true})
	m.becomes("kim", "lee")

	m.idp.Disable("kim")
	m.checkUntil("the provider's removal signs lee out", func() bool { return m.sessions("lee") == 0 })
	m.unlinkLee()
	m.failsWith(chat.Unauthenticated, m.withPassword())
	for _, event := range []string{account.SSOLinked, account.SSOUnlinked} {
		if n := strings.Count(m.logged(), "event="+event); n != 1 {
			t.Errorf("the history has %s %d times, want once", event, n)
		}
	}
}

// issuerTokens accepts any text as a provider's token for that user.
type issuerTokens struct{}

func (issuerTokens) Verify(token string, now time.Time) (auth.Principal, error) {
	return auth.Principal{User: chat.UserID(token), Expires: now.Add(time.Hour)}, nil
}

func (m moving) verifier() *auth.Verifier {
	v := auth.NewVerifier(issuerTokens{}, time.Now, nil)
	v.Current, v.AccountOf, v.MayMove = m.accounts.Current, m.accounts.AccountForToken, m.accounts.MayMove
	return v
}

func TestLinkReplacesDuplicateUntilUndone(t *testing.T) {
	t.Parallel()
	m, ctx := newMoving(t), t.Context()
	m.idp.Set("ann", ssotest.Claims{"email": "ann@example.org", "email_verified": true, "groups": []string{"it"}})
	m.succeeds(m.accounts.Reset(ctx, "lee", leePassword))
	m.succeeds(m.accounts.VouchAddress(ctx, "lee", "ann@example.org"))
	tokens := m.verifier()
	annIs := func(want chat.UserID) auth.Principal {
		t.Helper()
		m.becomes("ann", want)
		who, err := tokens.Verify("staff:ann")
		if err != nil || who.User != want {
			t.Fatalf("the provider's token is for %s (%v), want %s", who.User, err, want)
		}
		return who
	}
	annIs("staff:ann")
	m.linkLee(true, account.LinkDone)
	annIs("staff:ann")
	m.linkLee(false, account.LinkDone)
	m.wantSessions("staff:ann", 0)
	connected := annIs("lee")
	_, err := tokens.Verify("lee") // another user of an issuer that has no prefix
	m.failsWith(chat.Unauthenticated, err)
	m.linkLee(false, account.LinkExisting)
	m.wantSessions("lee", 1)

	m.unlinkLee()
	m.failsWith(chat.Unauthenticated, m.accounts.Live(connected))
	if known, err := m.accounts.Known(ctx, "lee"); err != nil || known.Flags != 0 || len(known.Sessions) > 0 {
		t.Errorf("lee keeps something of the link: %+v, %v", known, err)
	}
	annIs("staff:ann")
	m.succeeds(m.withPassword())

	m.linkLee(false, account.LinkSkipped) // the match is not made again
}

func TestRepetitionKeepsTheStatedAddress(t *testing.T) {
	t.Parallel()
	for _, hasOwnAddress := range []bool{false, true} {
		m, ctx := newMoving(t), t.Context()
		if hasOwnAddress {
			m.succeeds(m.accounts.VouchAddress(ctx, "lee", "lee@example.org"))
		}
		options := account.LinkOptions{Prefix: "staff:"}
		_, err := m.accounts.LinkAccount(ctx, auth.Principal{}, account.LinkTarget{User: "lee", To: "ann@example.org"}, options)
		m.succeeds(err)
		got, err := m.accounts.LinkAccount(ctx, auth.Principal{}, account.LinkTarget{User: "lee"}, options)
		if err != nil || got.State != account.LinkSkipped || !strings.Contains(got.Note, "awaits ann@example.org") {
			t.Errorf("the repetition returns %+v, %v", got, err)
		}
		m.becomes("ann", "lee")
	}
}

func TestLinkDoesNotPromoteAGuest(t *testing.T) {
	t.Parallel()
	m, ctx := newMoving(t), t.Context()
	m.succeeds(m.accounts.VouchAddress(ctx, "lee", "ann@example.org"))
	m.becomes("ann", "staff:ann")
	m.succeeds(m.accounts.SetGuest(ctx, "staff:ann", true))
	m.linkLee(false, account.LinkSkipped)
	m.succeeds(m.accounts.SetGuest(ctx, "lee", true))
	m.linkLee(false, account.LinkDone)
}

func TestLinksOfPeopleWhoHaveLeft(t *testing.T) {
	t.Parallel()
	for _, linked := range []bool{false, true} {
		m, ctx := newMoving(t), t.Context()
		m.succeeds(m.accounts.VouchAddress(ctx, "lee", "ann@example.org"))
		m.linkLee(false, account.LinkWaiting)
		if linked {
			m.becomes("ann", "lee")
			m.succeeds(m.accounts.Delete(ctx, "lee"))
			m.wantRefused(m.try("ann"), sso.Disabled, "has been disabled or deleted")
			continue
		}
		m.succeeds(m.accounts.Disable(ctx, "lee", true))
		m.becomes("ann", "staff:ann") // the next owner of the address
		m.succeeds(m.accounts.Delete(ctx, "lee"))
		m.becomes("ann", "staff:ann")
	}
}

func TestOwnLinkNeedsBothProofsAndKeepsTheSecondFactor(t *testing.T) {
	t.Parallel()
	m, ctx := newMoving(t), t.Context()
	ticket, err := m.accounts.Ticket(ctx, "lee", time.Hour)
	m.succeeds(err)
	lee, err := m.secret.Load().Verify(m.use(ticket).Token, time.Now())
	m.succeeds(err)
	setup, err := m.accounts.SessionChallenge(ctx, lee, twofactor.TOTP, "")
	m.succeeds(err)
	digits, _ := totp.GenerateCode(setup.TOTP.Secret, time.Now())
	added, err := m.accounts.AddFactor(ctx, lee, twofactor.Proof{Challenge: setup.Challenge, Code: digits})
	m.succeeds(err)

	b := m.browser()
	end := b.Follow(b.LogIn(b.Follow(m.url+begin+"?link=true&challenge="+oidc.Challenge("secret")), "ann").String())
	link := func(who auth.Principal, verifier string) error {
		_, err := m.nodes[0].Link(ctx, who, "staff", sso.LinkRequest{Code: strings.TrimPrefix(end.Fragment, "settings/sso?code="), Verifier: verifier})
		return err
	}
	m.failsWith(chat.Invalid, link(lee, "another secret"))
	m.failsWith(chat.Forbidden, link(auth.Principal{User: "lee"}, "secret"))
	m.skew.Store(int64(time.Hour))
	m.failsWith(chat.Invalid, link(lee, "secret"))
	m.skew.Store(0)
	m.succeeds(m.accounts.Disable(ctx, "staff:ann", true))
	m.failsWith(chat.Conflict, link(lee, "secret"))
	m.succeeds(m.accounts.Disable(ctx, "staff:ann", false))
	m.succeeds(link(lee, "secret"))

	use := account.Use{Ticket: strings.TrimPrefix(m.try("ann").Fragment, "ticket=")}
	_, err = m.accounts.UseTicket(ctx, use, account.Device{})
	if reason, _ := chat.ReasonOf(err); reason != chat.ReasonSecondFactorRequired {
		t.Fatalf("single sign-on without the second factor: %v", err)
	}
	_, err = m.verifier().Verify("staff:ann")
	m.failsWith(chat.Unauthenticated, err)
	_, err = m.accounts.UseTicket(ctx, use, account.Device{SecondFactor: &twofactor.Proof{Code: "wrong"}})
	if err == nil || !strings.Contains(m.logged(), "reason=wrong_code method=sso user=lee") {
		t.Errorf("a wrong code returns %v, and the log has:\n%s", err, m.logged())
	}
	_, err = m.accounts.UseTicket(ctx, use, account.Device{SecondFactor: &twofactor.Proof{Code: added.RecoveryCodes[0]}})
	m.succeeds(err)
	m.wantSessions("lee", 1)
}
