package account_test

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/factor"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const codeStep = 30 * time.Second

// protected is a service at which the user ann has an authenticator app.
type protected struct {
	*house
	deps     account.Deps
	ann      auth.Principal
	app      string // its secret
	appID    string
	recovery []string
}

// withFactor runs a test in virtual time.
func withFactor(t *testing.T, test func(context.Context, *protected)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		p := new(protected)
		p.house = open(t, account.Open, func(d *account.Deps) { d.Now = time.Now; p.deps = *d })
		p.enroll(p.register("ann"))
		time.Sleep(codeStep)
		test(t.Context(), p)
		view, _ := p.store.View(1)
		p.ok(user.VerifyFactors(view, 1))
	})
}

func (p *protected) enroll(g account.Grant) {
	p.ann = p.holds("ann's session", g.Token, chat.OK)
	added, err := p.AddFactor(p.t.Context(), p.ann, *p.answer(p.SessionChallenge(p.t.Context(), p.ann, twofactor.TOTP, "")))
	p.ok(err)
	p.appID, p.recovery = added.ID, added.RecoveryCodes
}

// answer puts the secret of a setup challenge into the app.
func (p *protected) answer(c twofactor.Challenge, err error) *twofactor.Proof {
	p.t.Helper()
	p.ok(err)
	p.app = c.TOTP.Secret
	return &twofactor.Proof{Challenge: c.Challenge, Code: p.code(0)}
}

func (p *protected) code(ahead time.Duration) string {
	code, err := totp.GenerateCode(p.app, time.Now().Add(ahead))
	p.ok(err)
	return code
}

func (p *protected) ok(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *protected) fails(want chat.Reason, err error) {
	p.t.Helper()
	if got, _ := chat.ReasonOf(err); got != want {
		p.t.Fatalf("got %v (%s), want %s", err, got, want)
	}
}

func errorOf[T any](_ T, err error) error { return err }

func withCode(code string) account.Device {
	return account.Device{SecondFactor: &twofactor.Proof{Code: code}}
}

func (p *protected) login(code string) error {
	return errorOf(p.Login(p.t.Context(), "ann", password, withCode(code)))
}

func (p *protected) require(who string) {
	p.ok(p.SetFactorPolicy(p.t.Context(), auth.Principal{}, twofactor.Policy{Require: who}))
}

func (p *protected) singleSignOn(u chat.UserID) account.Grant {
	ticket, err := p.LinkedTicket(p.t.Context(), u, u, user.Link{Subject: make([]byte, user.LinkNameBytes), Token: []byte("token")}, time.Minute, time.Hour)
	p.ok(err)
	g, err := p.UseTicket(p.t.Context(), account.Use{Ticket: ticket}, account.Device{})
	p.ok(err)
	return g
}

func TestSecondFactorGuardsEveryWayIn(t *testing.T) {
	m, ctx := openMailing(t), t.Context()
	m.sendQueued()
	p := &protected{house: m.house}
	p.ok(p.VouchAddress(ctx, "ann", annAddress))
	p.ok(p.MailPasswordLink(ctx, annAddress, ""))
	mailed := m.nextLink(annAddress)
	p.enroll(m.ann)
	if alert := fmt.Sprint(m.smtp.Next(t, annAddress)); !strings.Contains(alert, "was added") {
		t.Errorf("the alert is %s", alert)
	}
	useLink := func(link, newPassword, code string) {
		use := account.Use{Ticket: link, Password: newPassword}
		p.ok(errorOf(p.LoginChallenge(ctx, twofactor.LoginChallengeRequest{Ticket: link}, "", "")))
		p.fails(chat.ReasonSecondFactorRequired, errorOf(p.LoginChallenge(ctx, twofactor.LoginChallengeRequest{Ticket: link, Setup: twofactor.TOTP}, "", "")))
		p.fails(chat.ReasonSecondFactorRequired, errorOf(p.UseTicket(ctx, use, account.Device{})))
		p.fails(chat.ReasonWrongCode, errorOf(p.UseTicket(ctx, use, withCode("1"))))
		p.fails(chat.ReasonSecondFactorRequired, p.login("")) // the password has not changed
		p.ok(errorOf(p.UseTicket(ctx, use, withCode(code))))
		p.fails(chat.ReasonLinkExpired, errorOf(p.UseTicket(ctx, use, withCode(p.recovery[9]))))
		p.fails(chat.ReasonLinkExpired, errorOf(p.LoginChallenge(ctx, twofactor.LoginChallengeRequest{Ticket: link}, "", "")))
		p.ok(p.Reset(ctx, "ann", password))
	}
	useLink(mailed, "another horse", p.recovery[0])
	for i, newPassword := range []string{"", "another horse"} {
		ticket, err := p.Ticket(ctx, "ann", time.Hour)
		p.ok(err)
		useLink(ticket, newPassword, p.recovery[1+i])
	}
	known, err := p.Known(ctx, "ann")
	p.ok(err)
	p.fails(chat.ReasonSecondFactorRequired, m.apply(user.OpenSession{User: "ann", Device: "old", Was: known.Password}))
	retry := account.Registration{Name: "ann", Password: password, Request: known.Request}
	p.fails(chat.ReasonSecondFactorRequired, errorOf(p.Register(ctx, retry, account.Device{})))
	for _, name := range []string{"ann", "nobody"} { // invariant N1
		p.fails(chat.ReasonWrongCredentials, errorOf(p.Login(ctx, name, "wrong", withCode(p.recovery[9]))))
		p.fails(chat.ReasonWrongCredentials, errorOf(p.LoginChallenge(ctx, twofactor.LoginChallengeRequest{User: name, Password: "wrong"}, "", "")))
	}
	p.ok(p.login(p.recovery[9]))

	bySSO := p.holds("single sign-on", p.singleSignOn("ann").Token, chat.OK)
	p.fails(chat.ReasonRecentSignInRequired, p.RemoveFactor(ctx, bySSO, p.appID))
	p.store.Fail(true)
	p.fails(chat.ReasonSecondFactorNoQuorum, errorOf(p.PassByPassword(ctx, "ann", password, "", func(context.Context, chat.UserID) error { return nil })))
}

func TestSecondFactorCodeWorksOnce(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		p.fails(chat.ReasonCodeUsed, p.login(p.code(-codeStep))) // by the setup
		p.fails(chat.ReasonWrongCode, p.login(p.code(2*codeStep)))
		d := withCode(p.code(0))
		d.Request = chat.ClientID{1}
		first, err := p.Login(ctx, "ann", password, d)
		p.ok(err)
		if again, err := account.New(p.deps).Login(ctx, "ann", password, d); err != nil || again.Refresh != first.Refresh {
			p.t.Errorf("the retry got another session, or %v", err)
		}
		p.fails(chat.ReasonCodeUsed, p.login(p.code(0)))
		p.fails(chat.ReasonSecondFactorRequired, errorOf(p.Login(ctx, "ann", password, account.Device{ID: first.Device, Request: d.Request})))
		time.Sleep(3 * codeStep)
		p.fails(chat.ReasonWrongCode, errorOf(p.Login(ctx, "ann", password, d)))

		for _, zero := range "٠۰０" {
			time.Sleep(codeStep)
			p.ok(p.login("\u200f " + strings.Map(func(r rune) rune { return r - '0' + zero }, p.code(0))))
		}
		p.ok(p.login(strings.NewReplacer("-", " ", "0", "O", "1", "l").Replace(strings.ToUpper(p.recovery[0]))))
		p.fails(chat.ReasonWrongCode, p.login(p.recovery[0]))

		rotated, err := auth.NewHS256([]byte("another secret of more than 32 bytes"), "")
		p.ok(err)
		former := []auth.StorageKey{p.deps.Secret().StorageKey()}
		p.deps.Secret = func() *auth.HS256 { return rotated }
		p.Service = account.New(p.deps)
		p.fails(chat.ReasonAuthenticatorUnreadable, p.login(p.code(codeStep))) // as after a restore with another secret
		p.ok(p.login(p.recovery[1]))
		p.deps.Secret = func() *auth.HS256 { return rotated.WithFormerKeys(former) }
		p.Service = account.New(p.deps)
		p.ok(p.login(p.code(codeStep)))
	})
}

func TestSecondFactorGuessesAreLimited(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		ticket, err := p.Ticket(ctx, "ann", time.Hour)
		p.ok(err)
		for _, guess := range []string{"12345", "aaaa-aaaa-aaaa-aaaa"} {
			var answered atomic.Int32
			var nodes sync.WaitGroup
			for range 20 {
				nodes.Go(func() {
					_, err := account.New(p.deps).UseTicket(ctx, account.Use{Ticket: ticket}, withCode(guess))
					if chat.CodeOf(err) != chat.RateLimited {
						answered.Add(1)
					}
				})
			}
			nodes.Wait()
			if answered.Load() != 5 {
				p.t.Errorf("%d concurrent guesses were answered, want 5", answered.Load())
			}
		}
		for i := range byte(10) { // five guesses with a retry each; the holder of the link has not locked ann out
			d := withCode("1")
			d.Request = chat.ClientID{1, i / 2}
			p.fails(chat.ReasonWrongCode, errorOf(p.Login(ctx, "ann", password, d)))
		}
		p.fails(chat.ReasonTooManyCodes, p.login(p.code(0)))
		time.Sleep(30 * time.Second)
		p.fails(chat.ReasonWrongCode, p.login("1"))
		time.Sleep(59 * time.Second)
		confirmation := twofactor.Confirmation{Password: password, SecondFactor: &twofactor.Proof{Code: p.code(0)}}
		p.fails(chat.ReasonTooManyCodes, p.ConfirmSession(ctx, p.ann, confirmation, ""))
		p.ok(p.login(p.recovery[0]))
		p.ok(p.login(p.code(0)))
	})
}

func TestFirstPasswordNeedsTheSecondFactor(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		p.ok(errorOf(p.Add(ctx, "lin", "", nil)))
		ticket, err := p.Ticket(ctx, "lin", time.Hour)
		p.ok(err)
		grant, err := p.UseTicket(ctx, account.Use{Ticket: ticket}, account.Device{})
		p.ok(err)
		p.enroll(grant)
		lin := p.holds("lin's session", grant.Token, chat.OK)
		time.Sleep(11 * time.Minute)
		p.fails(chat.ReasonRecentSignInRequired, p.ChangePassword(ctx, lin, "", password, ""))
		p.ok(p.ConfirmSession(ctx, lin, twofactor.Confirmation{SecondFactor: &twofactor.Proof{Code: p.code(0)}}, ""))
		p.ok(p.ChangePassword(ctx, lin, "", password, ""))
	})
}

func TestSecondFactorChangesNeedRecentSignIn(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		time.Sleep(10 * time.Minute)
		p.ok(errorOf(p.Refresh(ctx, p.secret.SignSession("c1", auth.SessionToken{User: "ann", Device: p.ann.Device, Epoch: p.ann.Epoch, Generation: 1}))))
		p.fails(chat.ReasonSecondFactorRequired, p.ConfirmSession(ctx, p.ann, twofactor.Confirmation{Password: password}, ""))
		confirmation := twofactor.Confirmation{SecondFactor: &twofactor.Proof{Code: p.code(0)}}
		p.fails(chat.ReasonWrongPassword, p.ConfirmSession(ctx, p.ann, confirmation, ""))
		p.fails(chat.ReasonRecentSignInRequired, p.RemoveFactor(ctx, p.ann, p.appID))
		p.fails(chat.ReasonRecentSignInRequired, p.ResetFactors(ctx, p.ann, "ann"))
		p.fails(chat.ReasonRecentSignInRequired, errorOf(p.ReplaceRecoveryCodes(ctx, p.ann)))
		p.fails(chat.ReasonRecentSignInRequired, errorOf(p.SessionChallenge(ctx, p.ann, twofactor.TOTP, "")))

		confirmation.Password = password
		retried := router.WithKey(ctx, late.Key{Caller: "ann", ID: chat.ClientID{1}})
		p.ok(p.ConfirmSession(retried, p.ann, confirmation, ""))
		p.ok(p.ConfirmSession(retried, p.ann, confirmation, ""))
		codes, err := p.ReplaceRecoveryCodes(retried, p.ann)
		p.ok(err)
		p.ok(errorOf(p.ReplaceRecoveryCodes(retried, p.ann)))
		p.fails(chat.ReasonWrongCode, p.login(p.recovery[0]))
		p.ok(p.login(codes[0]))

		oldCode := p.code(codeStep)
		setup := p.answer(p.SessionChallenge(ctx, p.ann, twofactor.TOTP, ""))
		p.holds("a challenge", setup.Challenge, chat.Unauthenticated)
		added, err := p.AddFactor(ctx, p.ann, *setup)
		p.ok(err)
		p.fails(chat.ReasonWrongCode, p.login(oldCode))
		p.require(twofactor.RequireEveryone)
		p.fails(chat.ReasonLastFactor, p.RemoveFactor(ctx, p.ann, added.ID))
		p.require(twofactor.RequireAdmins)
		p.ok(p.RemoveFactor(ctx, p.ann, added.ID))
		p.fails(chat.ReasonChallengeExpired, errorOf(p.AddFactor(ctx, p.ann, *setup)))
		p.ok(p.login(""))
	})
}

func TestSecondFactorPolicy(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		p.require(twofactor.RequireAdmins)
		bob := p.register("bob")
		ticket, err := p.Ticket(ctx, "bob", time.Hour)
		p.ok(err)
		use := account.Use{Ticket: ticket, Request: chat.ClientID{1}}
		p.ok(errorOf(p.UseTicket(ctx, use, account.Device{})))
		p.ok(p.SetRoles(ctx, "bob", auth.RoleBackup))
		p.fails(chat.ReasonSecondFactorSetupRequired, errorOf(p.Refresh(ctx, bob.Refresh)))
		p.holds("after the promotion", bob.Token, chat.Unauthenticated)
		time.Sleep(2 * time.Minute)
		p.fails(chat.ReasonLinkExpired, errorOf(p.UseTicket(ctx, use, account.Device{}))) // retrying is no substitute for refreshing

		p.require(twofactor.RequireEveryone)
		p.ok(errorOf(p.Refresh(ctx, p.singleSignOn("corp:sue").Refresh)))
		p.ok(errorOf(p.AddKey(ctx, "bot", "", 0)))
		p.fails(chat.ReasonSecondFactorSetupRequired, errorOf(p.Register(ctx, account.Registration{Name: "cy", Password: password}, account.Device{})))
		setUp := func() account.Device {
			request := twofactor.LoginChallengeRequest{User: "cy", Password: password, Setup: twofactor.TOTP}
			return account.Device{SecondFactor: p.answer(p.LoginChallenge(ctx, request, "", "")), Request: chat.ClientID{1}}
		}
		for _, invalidate := range []func(){
			func() { p.ok(p.Reset(ctx, "cy", password)) },
			func() { p.ok(p.ResetFactors(ctx, p.ann, "cy")) },
			func() { p.ok(p.Disable(ctx, "cy", true)); p.ok(p.Disable(ctx, "cy", false)) },
			func() { time.Sleep(11 * time.Minute) },
		} {
			d := setUp()
			invalidate()
			p.fails(chat.ReasonChallengeExpired, errorOf(p.Login(ctx, "cy", password, d)))
		}
		d, rival := setUp(), setUp()
		p.fails(chat.ReasonChallengeExpired, errorOf(p.Login(ctx, "bob", password, d)))
		p.ok(errorOf(p.Login(ctx, "cy", password, d)))
		cy, err := p.Login(ctx, "cy", password, d) // the first response was lost
		p.ok(err)
		p.fails(chat.ReasonSecondFactorRequired, errorOf(p.Login(ctx, "cy", password, rival)))
		p.ok(errorOf(p.Login(ctx, "cy", password, withCode(cy.RecoveryCodes[0]))))
		p.ok(errorOf(p.Refresh(ctx, cy.Refresh)))
		p.ok(p.ResetFactors(ctx, p.ann, "cy"))
		p.fails(chat.ReasonSecondFactorSetupRequired, errorOf(p.Login(ctx, "cy", password, withCode(cy.RecoveryCodes[1]))))
	})
}

// policyOutage is a store in which only the policy's Raft group has no leader.
type policyOutage struct {
	account.Store
	noReplica bool
}

func (s *policyOutage) Read(ctx context.Context, req []byte) ([]byte, error) {
	if h, _, _ := fsm.CutReadHeader(req); h.Key == user.WorkspaceKey {
		return nil, chat.E("read", chat.Unavailable, "no leader", nil)
	}
	return s.Store.Read(ctx, req)
}

func (s *policyOutage) ReadReplicas(ctx context.Context, req []byte) [][]byte {
	if s.noReplica {
		return nil
	}
	return s.Store.ReadReplicas(ctx, req)
}

func TestSecondFactorPolicyDuringOutage(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		p.register("bob")
		store := &policyOutage{p.store, true}
		p.deps.Store = store
		p.Service = account.New(p.deps)
		bob := func() error { return errorOf(p.Login(ctx, "bob", password, account.Device{})) }
		if err := bob(); chat.CodeOf(err) != chat.Unavailable {
			p.t.Errorf("with an unknown policy: %v", err)
		}
		p.ok(p.login(p.code(0)))
		p.ok(errorOf(p.Refresh(ctx, p.singleSignOn("corp:sue").Refresh)))
		for _, store.noReplica = range []bool{false, true} {
			p.ok(bob())
		}
		p.ok(account.New(p.deps).SetFactorPolicy(ctx, auth.Principal{}, twofactor.Policy{Require: twofactor.RequireEveryone}))
		for _, store.noReplica = range []bool{false, true} {
			p.fails(chat.ReasonSecondFactorSetupRequired, bob())
		}
	})
}

func TestSecondFactorPolicyIsLoadedBeforeOutage(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		p.require(twofactor.RequireAdmins)
		bob := p.register("bob")
		p.register("root")
		p.ok(p.SetRoles(ctx, "root", auth.RoleBackup))
		store := &struct{ account.Store }{p.store}
		p.deps.Store = store
		p.Service = account.New(p.deps)
		p.store.Fail(true)
		time.AfterFunc(time.Minute, func() { p.store.Fail(false) })
		p.LoadFactorPolicy(ctx)

		store.Store = &policyOutage{p.store, true}
		p.ok(errorOf(p.Refresh(ctx, bob.Refresh)))
		p.ok(errorOf(p.Login(ctx, "bob", password, account.Device{})))
		p.fails(chat.ReasonSecondFactorSetupRequired, errorOf(p.Login(ctx, "root", password, account.Device{})))
	})
}

func TestAuthenticatorURIEscapesNames(t *testing.T) {
	for _, name := range []string{"Smith & Jones", "Meier + Partner", "100% #1?", "a=b;c", "Café Zürich"} {
		setup, err := factor.DescribeTOTP(name, "ann+chat@example.org", make([]byte, factor.SecretBytes))
		if err != nil {
			t.Fatal(err)
		}
		u, err := url.Parse(setup.URI)
		if err != nil || u.Path != "/"+name+":ann+chat@example.org" || u.Query().Get("issuer") != name || u.Query().Get("secret") != setup.Secret {
			t.Errorf("the URI for %q is %s (%v)", name, setup.URI, err)
		}
	}
}
