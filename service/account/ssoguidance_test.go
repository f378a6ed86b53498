package account_test

import (
	"context"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/wire/twofactor"
)

const ssoButton = "Continue with Kettle"

// link links an account to the identity of the same name.
func (m *mailing) link(u chat.UserID) {
	m.t.Helper()
	m.want(chat.OK, m.apply(user.LinkIdentity{SessionID: user.SessionID{User: u}, Identity: "staff:" + u}))
}

// openWithSSO returns a service that sends email, and whose issuer with the prefix staff: has a sign-in button.
func openWithSSO(t *testing.T) *mailing {
	t.Helper()
	m := openMailing(t)
	m.stop()
	m.deps.SSOName = func(identity chat.UserID) string {
		if user.ProviderPrefix(identity) == "staff:" {
			return "Kettle"
		}
		return ""
	}
	m.Service = account.New(m.deps)
	m.start()
	m.sendQueued()
	return m
}

// A linked person keeps typing her old password. She is told to use single sign-on, and is never slowed down. Others learn nothing.
func TestSuspendedPassword(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		p.keepHistory(ctx)
		(&mailing{house: p.house}).link("ann")
		ways := map[string]func(name, password string) error{
			"login": func(name, password string) error {
				return errorOf(p.Login(ctx, name, password, account.Device{Address: "192.0.2.1"}))
			},
			"challenge": func(name, password string) error {
				return errorOf(p.LoginChallenge(ctx, twofactor.LoginChallengeRequest{User: name, Password: password}, "192.0.2.1", ""))
			},
		}
		for way, try := range ways {
			for range 8 {
				err := try("ann", password)
				p.fails(chat.ReasonPasswordSignInDisabled, err)
				if chat.CodeOf(err) != chat.Unauthenticated || !strings.Contains(err.Error(), "single sign-on") {
					t.Fatalf("%s: %v", way, err)
				}
			}
		}
		if got := p.history("ann"); len(got) == 0 || got[0] != "sign_in_failed password password_sign_in_disabled" {
			t.Errorf("the history is %q", got)
		}
		for way, try := range ways {
			linked, unknown := try("ann", "a wrong guess"), try("nobody", "a wrong guess")
			p.fails(chat.ReasonWrongCredentials, linked)
			if linked.Error() != unknown.Error() {
				t.Errorf("%s: a linked account gets %q, and an unknown one %q", way, linked, unknown)
			}
		}
	})
}

// Someone guesses at a linked account's password. The suspended password does not lift the throttle.
func TestGuessesAtSuspendedPasswordAreThrottled(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		(&mailing{house: p.house}).link("ann")
		for range 20 {
			if chat.CodeOf(errorOf(p.Login(ctx, "ann", "a wrong guess", account.Device{}))) == chat.RateLimited {
				return
			}
			_, _ = p.Login(ctx, "ann", password, account.Device{})
		}
		t.Error("the guesses were never throttled")
	})
}

// A linked person who is signed in asks for something that needs a password. The answer names single sign-on, whatever she types.
func TestLinkedUserIsNotToldThatHerPasswordIsWrong(t *testing.T) {
	m, ctx, ann := openWithSSO(t), t.Context(), auth.Principal{User: "ann", Epoch: 1}
	m.link("ann")
	for range 10 {
		for _, typed := range []string{password, "the provider's password"} {
			for advice, err := range map[string]error{
				"at your identity provider": m.ChangePassword(ctx, ann, typed, "a new password", ""),
				"ask an administrator":      m.DeleteOwn(ctx, ann, typed, ""),
			} {
				m.want(chat.Forbidden, err)
				if !strings.Contains(err.Error(), "single sign-on") || !strings.Contains(err.Error(), advice) {
					t.Fatalf("got %v, want %q", err, advice)
				}
			}
		}
	}
}

// People of each kind ask for a password link. Those who sign in with single sign-on are told how, and the others get no email.
func TestResetRequestOfSSOUser(t *testing.T) {
	m, ctx := openWithSSO(t), t.Context()
	m.link("ann")
	for u, profile := range map[chat.UserID]account.ExternalProfile{
		"ann":              {Address: annAddress},
		"staff:sue":        {Address: "sue@example.org"},
		"staff:disabled":   {Address: "disabled@example.org"},
		"staff:unverified": {Address: "unverified@example.org", Unverified: true},
		"app:bearer":       {Address: "bearer@example.org"},
	} {
		m.want(chat.OK, m.Provision(ctx, u, profile))
	}
	m.want(chat.OK, m.Disable(ctx, "staff:disabled", true))
	request := func(to string) { m.want(chat.OK, m.RequestReset(ctx, account.MailRequest{To: to, Client: to})) }
	for _, name := range []string{"disabled", "unverified", "bearer", "unknown"} {
		request(name + "@example.org")
	}
	for _, to := range []string{annAddress, "sue@example.org"} {
		request(to)
		if got := m.smtp.Next(t, to).Text; !strings.Contains(got, ssoButton) || strings.Contains(got, "#reset") {
			t.Errorf("%s gets:\n%s", to, got)
		}
	}
	if got := m.smtp.Mail(); len(got) != 2 {
		t.Errorf("%d emails were sent, want 2", len(got))
	}
}

// A linked person, whose only address comes from the provider, gets each alert that can concern her. None sends her to a password.
func TestAlertsWithoutPassword(t *testing.T) {
	m, ctx := openWithSSO(t), t.Context()
	m.link("ann")
	m.want(chat.OK, m.Provision(ctx, "ann", account.ExternalProfile{Address: annAddress}))
	m.want(chat.OK, m.apply(user.ReplaceFactors{User: "ann", Factors: user.Factors{List: []user.Factor{{ID: "app", Key: []byte("key")}}}}))
	for alert, want := range map[account.Alert]string{
		"mail.ssoLinked":           ssoButton,
		"mail.factorsReset":        ssoButton,
		"mail.factorAdded":         "sign out the devices",
		"mail.factorRemoved":       "sign out the devices",
		"mail.factorCodeUsed":      "sign out the devices",
		"mail.factorCodesReplaced": "sign out the devices",
		"mail.passwordChanged":     "sign out the devices",
	} {
		m.AlertUser(ctx, "ann", alert)
		got := strings.Join(strings.Fields(m.smtp.Next(t, annAddress).Text), " ")
		if !strings.Contains(got, want) || !strings.Contains(got, "contact an administrator") || strings.Contains(got, "Change your password") {
			t.Errorf("%s says: %s", alert, got)
		}
	}
}
