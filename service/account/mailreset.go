package account

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/web/locales"
)

var errNoPasswordLink = chat.E(opEmail, chat.NotFound, "no account that may have a password has verified this address", nil)

// RequestReset mails a password link if an account has verified the address, or tells a user of single sign-on how to sign in. The account
// is looked up in the background, so neither the result nor the duration of the call depends on it.
func (s *Mail) RequestReset(ctx context.Context, r MailRequest) error {
	address, err := s.checkRecipient(r.To)
	if err != nil {
		return err
	}
	if s.deps.NoPasswords {
		return errNoPasswords
	}
	if err := s.take(ctx, mailCount{resetsPerClient, r.Client}); err != nil {
		return err
	}
	if err := s.take(ctx, mailCount{resetsPerAddress, address}); chat.CodeOf(err) == chat.RateLimited {
		return nil // an error would reveal that someone else has asked for this address
	} else if err != nil {
		return err
	}
	locale := locales.NewPrinter(r.Locale).Language()
	s.later(func(ctx context.Context) error { return s.answerReset(ctx, address, locale) })
	return nil
}

// answerReset queues the email for a reset request, if there is one. So only the limited requests for real addresses reach a Raft log
// (ADR 0060).
func (s *Mail) answerReset(ctx context.Context, address, locale string) error {
	m, err := s.mailboxOf(ctx, address)
	switch {
	case err != nil:
		return err
	case s.resets(&m, address):
		return s.enqueue(ctx, m.Account.User, pendingMail{Reset: true, Message: email.Message{To: address, Locale: locale}})
	case m.Verified(address) && m.To() != "" && s.ssoName(&m) != "":
		return s.enqueue(ctx, m.Account.User, pendingMail{Message: s.ssoReminder(&m, address, locale)})
	}
	return nil
}

// mailboxOf returns the mailbox of the account that has an address, or an empty one.
func (s *Mail) mailboxOf(ctx context.Context, address string) (user.Mailbox, error) {
	u, err := ask(ctx, s.backend, user.HandleQuery{Handle: address})
	if err != nil || u == "" {
		return user.Mailbox{}, err
	}
	return s.mailbox(ctx, u)
}

// ssoName returns the name on the button with which an account signs in, or "" if it does not use single sign-on.
func (s *Mail) ssoName(m *user.Mailbox) string {
	if !m.Identity.Known || s.deps.SSOName == nil {
		return ""
	}
	return s.deps.SSOName(m.Account.ProviderID())
}

// ssoReminder returns the email that takes the place of a password link. It contains no credential.
func (s *Mail) ssoReminder(m *user.Mailbox, address, locale string) email.Message {
	p := locales.NewPrinter(cmp.Or(m.Language, locale))
	values := locales.Values{"user": string(m.Account.User), "site": s.deps.Mailer.Site(), "name": s.ssoName(m)}
	return email.Message{
		To: address, Locale: p.Language(), Subject: p.Text("mail.ssoSubject", values),
		Paragraphs: []string{p.Text("mail.ssoNoReset", values), p.Text("mail.ssoHowTo", values)},
		Button:     email.Link{Label: p.Text("mail.noticeOpen", values), URL: s.deps.Mailer.Link("/")},
		Footer:     []string{p.Text("mail.ssoFooter", nil)}, Priority: email.Reset,
	}
}

func (s *Mail) passwordLink(ctx context.Context, address, locale string) (email.Message, error) {
	m, err := s.mailboxOf(ctx, address)
	if err != nil || !s.resets(&m, address) {
		return email.Message{}, cmp.Or[error](err, errNoPasswordLink)
	}
	u := m.Account.User
	token := s.signToken(kindReset, mailToken{user: u, address: address, stamp: m.Find(address).Stamp(m.Account.Password)}, resetLife)
	p, values := locales.NewPrinter(cmp.Or(m.Language, locale)), locales.Values{"user": string(u), "site": s.deps.Mailer.Site()}
	return email.Message{
		To: address, Locale: p.Language(), Subject: p.Text("mail.resetSubject", values), Paragraphs: []string{p.Text("mail.resetBody", values)},
		Button: email.Link{Label: p.Text("mail.resetButton", nil), URL: s.deps.Mailer.Link("/#reset=" + token)},
		Footer: []string{p.Text("mail.resetFooter", nil)}, Priority: email.Reset,
	}, nil
}
