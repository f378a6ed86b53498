package account

import (
	"context"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/web/locales"
)

// RemoveAddress is like [Directory.RemoveHandle], but tells a verified address that it was removed. Otherwise an intruder could avoid the
// alert about a new address by removing the old one first.
func (s *Mail) RemoveAddress(ctx context.Context, u chat.UserID, address string) (err error) {
	var m user.Mailbox
	if s.CheckEmail() == nil {
		if m, err = s.mailbox(ctx, u); err != nil {
			return err
		}
	}
	address = strings.ToLower(address)
	if err := s.directory.RemoveHandle(ctx, u, address); err != nil || !m.Verified(address) {
		return err
	}
	s.signIn.Record(ctx, u, Event{Name: EmailRemoved})
	s.alert(&m, address, locales.NewPrinter(m.Language).Text("mail.addressRemoved", locales.Values{"user": string(u)}))
	return nil
}

// alertVerified tells the addresses that were verified before about a new one.
func (s *Mail) alertVerified(before *user.Mailbox, address string) {
	text := locales.NewPrinter(before.Language).Text("mail.addressAdded", locales.Values{"user": string(before.Account.User), "address": address})
	for _, a := range before.Addresses {
		if a.VerifiedMS != 0 && a.Address != address {
			s.alert(before, a.Address, text)
		}
	}
}

// alertUnverified applies a change, and emails the addresses that it has left unverified. Otherwise a user who added an address on another of
// their own devices would lose notices and password links without knowing.
func (s *Mail) alertUnverified(ctx context.Context, u chat.UserID, change func() error) error {
	if s.CheckEmail() != nil {
		return change()
	}
	before, _ := s.mailbox(ctx, u) // a revocation must not fail for want of an alert
	if err := change(); err != nil || len(before.Addresses) == 0 {
		return err
	}
	after, err := s.mailbox(ctx, u)
	for _, a := range before.Addresses {
		if err == nil && a.VerifiedMS != 0 && !after.Verified(a.Address) {
			s.alert(&before, a.Address, locales.NewPrinter(before.Language).Text("mail.addressUnverified", locales.Values{"user": string(u)}))
		}
	}
	return nil
}

// alert needs no rate limit, because each change that it reports requires a verification email, which has one.
func (s *Mail) alert(m *user.Mailbox, to, text string) {
	if s.deps.Mailer == nil || m.Unclaimed {
		return
	}
	p := locales.NewPrinter(m.Language)
	s.sendAlert(m, to, p.Text("mail.addressSubject", locales.Values{"site": s.deps.Mailer.Site()}), text, p.Text("mail.addressAdvice", nil))
}

func (s *Mail) sendAlert(m *user.Mailbox, to, subject string, paragraphs ...string) {
	p, values := locales.NewPrinter(m.Language), locales.Values{"site": s.deps.Mailer.Site()}
	msg := email.Message{
		To: to, Locale: p.Language(), Subject: subject, Paragraphs: paragraphs,
		Button: email.Link{Label: p.Text("mail.noticeOpen", values), URL: s.deps.Mailer.Link("/")},
	}
	s.sendLater(m.Account.User, msg)
}
