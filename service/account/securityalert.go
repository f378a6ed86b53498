package account

import (
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/web/locales"
)

// Alert is the catalog key of an email about a user's credentials. Its text can use the values `user` and `site`.
type Alert string

const (
	factorAdded           Alert = "mail.factorAdded"
	factorRemoved         Alert = "mail.factorRemoved"
	factorFailed          Alert = "mail.factorFailed"
	factorsReset          Alert = "mail.factorsReset"
	recoveryCodeUsed      Alert = "mail.factorCodeUsed"
	recoveryCodesReplaced Alert = "mail.factorCodesReplaced"
	passwordChanged       Alert = "mail.passwordChanged"
	ssoLinked             Alert = "mail.ssoLinked"
)

// AlertUser emails a user's verified addresses in the background.
func (s *Mail) AlertUser(ctx context.Context, u chat.UserID, alert Alert) {
	if s.CheckEmail() != nil {
		return
	}
	from := clientOf(ctx)
	s.later(func(ctx context.Context) error {
		m, err := s.mailbox(ctx, u)
		if err == nil {
			s.sendSecurityAlert(ctx, &m, alert, from)
		}
		return err
	})
}

// alertAfter applies a change, and then emails the addresses that were verified before it.
func (s *Mail) alertAfter(ctx context.Context, u chat.UserID, alert Alert, change func() error) error {
	if s.CheckEmail() != nil {
		return change()
	}
	before, _ := s.mailbox(ctx, u) // the change is more important than the alert
	if err := change(); err != nil {
		return err
	}
	from := clientOf(ctx)
	s.later(func(ctx context.Context) error {
		s.sendSecurityAlert(ctx, &before, alert, from)
		return nil
	})
	return nil
}

// sendSecurityAlert applies a separate rate limit to each kind of alert, so that one cannot hide another.
func (s *Mail) sendSecurityAlert(ctx context.Context, m *user.Mailbox, alert Alert, from Client) {
	if alert == passwordChanged && m.Unclaimed || (alert == factorsReset || alert == factorFailed) && !m.Account.TwoFactor {
		return
	}
	p := locales.NewPrinter(m.Language)
	values := locales.Values{"user": string(m.Account.User), "site": s.deps.Mailer.Site(), "address": from.Address, "name": s.ssoName(m)}
	subject := p.Text("mail.securitySubject", values)
	if strings.Contains(string(alert), "factor") {
		subject = p.Text("mail.factorSubject", values)
	}
	paragraphs := []string{p.Text(string(alert), values)}
	hasButton := s.ssoName(m) != ""
	switch {
	case alert == ssoLinked && hasButton:
		paragraphs = append(paragraphs, p.Text("mail.ssoHowTo", values))
	case alert == factorsReset && hasButton && m.Account.Password == "": // such an account cannot set up a factor again
		paragraphs = []string{p.Text("mail.factorsResetSSO", values)}
	}
	if from.Address != "" && from.Admin == "" {
		paragraphs = append(paragraphs, p.Text("mail.securityAddress", values))
	}
	paragraphs = append(paragraphs, p.Text(adviceFor(&m.Account, alert), nil))
	for _, to := range verifiedAddresses(m) {
		if chat.CodeOf(s.take(ctx, mailCount{mailsPerAddress, string(alert) + to})) != chat.RateLimited {
			s.sendAlert(m, to, subject, paragraphs...)
		}
	}
}

// adviceFor returns the catalog key of what to do about an unexpected alert.
func adviceFor(a *user.Account, alert Alert) string {
	switch {
	case alert == ssoLinked:
		return "mail.ssoLinkedAdvice"
	case a.Password == "":
		return "mail.passwordlessAdvice"
	}
	return "mail.factorAdvice"
}

// verifiedAddresses includes the address for which an identity provider vouches, which may have no row.
func verifiedAddresses(m *user.Mailbox) (all []string) {
	for _, a := range m.Addresses {
		if a.VerifiedMS != 0 {
			all = append(all, a.Address)
		}
	}
	if provided := m.Identity.Address; m.Verified(provided) && !slices.Contains(all, provided) {
		all = append(all, provided)
	}
	return all
}
