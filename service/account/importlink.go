package account

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/web/locales"
	"github.com/chatnode/chatnode/wire/imports"
)

// RenewLink replaces the password links of an unclaimed account, and emails one on request. A failure to send is an error unless it
// concerns only this recipient. The code [chat.RateLimited] asks the caller to repeat the request.
func (s *Mail) RenewLink(ctx context.Context, r imports.LinkRequest) (link imports.Link, err error) {
	if r.Email {
		if err := s.CheckEmail(); err != nil {
			return link, err
		}
		if s.deps.NoPasswords {
			return link, errNoPasswords
		}
	}
	i, err := s.directory.Imported(ctx, r.User)
	if err != nil || !i.Claimable() {
		return link, err
	}
	if r.Email && i.To() != "" { // before the link in the last email is revoked
		if err := s.take(ctx, mailCount{mailsPerAddress, i.To()}); err != nil {
			return link, err
		}
	}
	ticket, failed := s.signIn.Ticket(ctx, r.User, user.TicketLifeMaxMS*time.Millisecond)
	// If the account has been claimed meanwhile, no one learns the ticket. A later claim revokes it.
	if i, err = s.directory.Imported(ctx, r.User); err != nil || !i.Claimable() {
		return imports.Link{}, err
	}
	link.Ticket = ticket
	if failed != nil || !r.Email {
		return link, failed
	}
	link.NotEmailed, err = s.mailClaim(ctx, &i.Mailbox, r.Locale)
	return link, err
}

func (s *Mail) mailClaim(ctx context.Context, m *user.Mailbox, locale string) (whyNot string, err error) {
	to := m.To()
	if to == "" {
		return "the account has no verified email address", nil
	}
	token := s.signToken(kindReset, mailToken{user: m.Account.User, address: to, stamp: m.Find(to).Stamp("")}, claimLife)
	p := locales.NewPrinter(locale)
	values := locales.Values{"user": string(m.Account.User), "site": s.deps.Mailer.Site(), "date": s.clusterNow().Add(claimLife).UTC().Format(expiryLayout)}
	switch err := s.deps.Mailer.Send(ctx, email.Message{
		To: to, Locale: p.Language(), Subject: p.Text("mail.claimSubject", values), Paragraphs: []string{p.Text("mail.claimBody", values)},
		Button: email.Link{Label: p.Text("mail.claimButton", nil), URL: s.deps.Mailer.Link("/#reset=" + token)},
		Footer: []string{p.Text("mail.inviteFooter", values)}, Priority: email.Normal,
	}); {
	case err == nil:
		return "", nil
	case email.FailureOf(err) == email.Throttled:
		return "", &chat.Error{Op: opEmail, Code: chat.RateLimited, Msg: err.Error(), RetryAfter: time.Second}
	case email.FailureOf(err) != email.Outage:
		return err.Error(), nil
	default: // not a 5xx status, which proxies retry
		return "", chat.E(opEmail, chat.Conflict, err.Error(), nil)
	}
}
