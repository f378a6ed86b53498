package account_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// The table in test/access/trust_test.go covers what ends. This test covers what the account's owner keeps, and is told.
func TestPasswordChangeKeepsTheOwnersAddresses(t *testing.T) {
	m := openMailing(t)
	m.sendQueued()
	signIn := func(password string) auth.Principal {
		g, err := m.Login(t.Context(), "ann", password, account.Device{})
		m.want(chat.OK, err)
		return m.holds("a new session", g.Token, chat.OK)
	}
	verify := func(who auth.Principal, address string) {
		m.want(chat.OK, m.RequestVerification(t.Context(), who, password, account.MailRequest{To: address}))
		m.want(chat.OK, m.confirm("ann", m.nextLink(address)))
	}
	change := func(who auth.Principal, was, next string) {
		t.Helper()
		m.want(chat.OK, m.ChangePassword(t.Context(), who, was, next, ""))
		if got, err := m.SelfVerified(t.Context(), "ann"); err != nil || !slices.Equal(got, []string{"laptop@example.org", "vouched@example.org"}) {
			t.Errorf("verified: %v, %v", got, err)
		}
	}
	laptop := signIn(password)
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", "vouched@example.org"))
	verify(laptop, "laptop@example.org")
	verify(signIn(password), "other@example.org")
	change(laptop, password, "second password")
	got := m.smtp.Next(t, "other@example.org").Text + m.smtp.Next(t, "other@example.org").Text
	if !strings.Contains(got, "This address no longer receives") || !strings.Contains(got, "The password of your account") {
		t.Errorf("unexpected alerts:\n%s", got)
	}
	change(signIn("second password"), "second password", "third password") // the addresses are older than the second password
}

func TestFactorResetAlertsTheAddressesThatItUnverifies(t *testing.T) {
	m := openMailing(t)
	m.sendQueued()
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress)) // no session added it, but the lost phone may have its mailbox
	m.want(chat.OK, m.apply(user.ReplaceFactors{User: "ann", Factors: user.Factors{List: []user.Factor{{ID: "lost"}}}}))
	m.want(chat.OK, m.ResetFactors(t.Context(), auth.Principal{User: "operator", Admin: true}, "ann"))
	got := m.smtp.Next(t, annAddress).Text + m.smtp.Next(t, annAddress).Text
	if !strings.Contains(got, "An administrator reset two-factor") || !strings.Contains(got, "This address no longer receives") {
		t.Errorf("unexpected alerts:\n%s", got)
	}
}

func TestIDOfATokenCannotBeRegistered(t *testing.T) {
	h := open(t, account.Open)
	if err := h.Live(auth.Principal{User: "root", Admin: true, Secret: true}); err != nil {
		t.Fatal(err)
	}
	if _, err := h.Register(t.Context(), account.Registration{Name: "Root", Password: password}, account.Device{}); chat.CodeOf(err) != chat.Exists {
		t.Errorf("registering the ID returns %v", err)
	}
	if _, err := h.Add(t.Context(), "root", password, nil); err != nil {
		t.Errorf("an operator cannot add the account: %v", err)
	}
}
