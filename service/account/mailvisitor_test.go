package account_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// openTicket creates a conversation that has the name of its visitor.
func (m *mailing) openTicket(visitor chat.UserID) {
	m.want(chat.OK, m.apply(conv.Create{Conv: chat.ConvID(visitor), Creator: visitor, Device: "tab", ClientID: chat.ClientID{15: 1}, Kind: chat.Group}))
}

func (m *mailing) askAsVisitor(visitor chat.UserID, to string) error {
	r := account.VisitorRequest{MailRequest: account.MailRequest{To: to}, Conv: chat.ConvID(visitor), Page: "https://shop.example/help"}
	return m.RequestVisitorAddress(m.t.Context(), auth.Principal{User: visitor, Confined: true}, r)
}

// visitorLink asks for answers by email, and returns the token of the emailed link.
func (m *mailing) visitorLink(visitor chat.UserID, to string) string {
	m.t.Helper()
	m.wait(time.Second) // links are ordered by the time at which they were issued
	m.want(chat.OK, m.askAsVisitor(visitor, to))
	_, token, _ := strings.Cut(m.nextLink(to), "#")
	return token
}

func (m *mailing) confirmAsVisitor(token string) error {
	_, err := m.ConfirmVisitorAddress(m.t.Context(), token)
	return err
}

func (m *mailing) wantVisitorAddress(visitor chat.UserID, want string) {
	m.t.Helper()
	if got, err := m.VisitorAddress(m.t.Context(), visitor, chat.ConvID(visitor)); err != nil || got != want {
		m.t.Fatalf("the address of %s is %q, %v; want %q", visitor, got, err, want)
	}
}

// The same person has an account, and is a visitor on two devices.
func TestVisitorAddressIsNotAnAccountAddress(t *testing.T) {
	m := openMailing(t)
	for _, visitor := range []chat.UserID{"laptop", "phone"} {
		m.openTicket(visitor)
		link := m.visitorLink(visitor, annAddress)
		m.wantVisitorAddress(visitor, "")
		m.want(chat.NotFound, m.confirmAsVisitor(link[:len(link)-2]))
		m.want(chat.OK, m.confirmAsVisitor(link))
		m.want(chat.OK, m.confirmAsVisitor(link))
		m.wantVisitorAddress(visitor, annAddress)
		m.wantAddresses(visitor, "[]")
	}
	m.want(chat.NotFound, m.MailPasswordLink(t.Context(), annAddress, ""))
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
	m.want(chat.Exists, m.askAsVisitor("ann", "other@example.org"))
}

// The recipient of a mistyped address opens its link after the visitor has confirmed the right one.
func TestEarlierVisitorLinkCannotTakeTheNotices(t *testing.T) {
	m := openMailing(t)
	m.openTicket("visitor")
	mistyped := m.visitorLink("visitor", "anne@example.org")
	m.want(chat.OK, m.confirmAsVisitor(m.visitorLink("visitor", annAddress)))
	m.want(chat.NotFound, m.confirmAsVisitor(mistyped))
	m.wantVisitorAddress("visitor", annAddress)
}

// The visitor corrects their address, but the link to the first one is opened first.
func TestLaterVisitorLinkReplacesAConfirmedAddress(t *testing.T) {
	m := openMailing(t)
	m.openTicket("visitor")
	mistyped := m.visitorLink("visitor", "anne@example.org")
	corrected := m.visitorLink("visitor", annAddress)
	m.want(chat.OK, m.confirmAsVisitor(mistyped))
	m.want(chat.OK, m.confirmAsVisitor(corrected))
	m.wantVisitorAddress("visitor", annAddress)
}

func TestVisitorsCannotSendSpam(t *testing.T) {
	m := openMailing(t)
	for i, want := range []chat.Code{chat.OK, chat.OK, chat.OK, chat.RateLimited} {
		m.want(want, m.askAsVisitor(chat.UserID(fmt.Sprint("visitor", i)), annAddress))
	}
	if text := m.smtp.Next(t, annAddress).Text; strings.Contains(text, "shop.example") || strings.Contains(text, "visitor0") {
		t.Errorf("the email contains what the caller has chosen:\n%s", text)
	}
	for i, want := range []chat.Code{chat.OK, chat.OK, chat.OK, chat.OK, chat.OK, chat.RateLimited} {
		m.want(want, m.askAsVisitor("eve", fmt.Sprintf("stranger%d@example.org", i)))
	}
	r := account.VisitorRequest{MailRequest: account.MailRequest{To: "new@example.org"}, Conv: "tea", Page: "https://shop.example"}
	m.want(chat.Forbidden, m.RequestVisitorAddress(t.Context(), auth.Principal{User: "bob"}, r))
	r.Page = "/help"
	m.want(chat.Invalid, m.RequestVisitorAddress(t.Context(), auth.Principal{User: "bob", Confined: true}, r))
}

func TestVisitorAddressEndsWithTrust(t *testing.T) {
	m := openMailing(t)
	m.openTicket("visitor")
	link := m.visitorLink("visitor", annAddress)
	m.want(chat.OK, m.confirmAsVisitor(link))
	for _, disabled := range []bool{true, false} {
		m.want(chat.OK, m.apply(user.SetDisabled{User: "visitor", By: user.ByApplication, Disabled: disabled}))
		m.want(chat.NotFound, m.confirmAsVisitor(link))
		m.wantVisitorAddress("visitor", "")
	}
}

func TestVisitorAddressWithTypingErrors(t *testing.T) {
	m := openMailing(t)
	m.openTicket("visitor")
	for _, to := range []string{"ann@example", "ann.b@example", "ann@example.", "ann@example.o", "ann@example,org", "ann@example..org", "ann @example.org"} {
		err := m.askAsVisitor("visitor", to)
		if reason, _ := chat.ReasonOf(err); reason != chat.ReasonEmailInvalid {
			t.Errorf("%q: got %v, want an invalid address", to, err)
		}
	}
	m.want(chat.OK, m.askAsVisitor("visitor", "Ann@Example.ORG"))
	m.nextLink("ann@example.org")
}
