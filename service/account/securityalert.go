package account

import (
	"context"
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
	values := locales.Values{"user": string(m.Account.User), "site": s.deps.Mailer.Site(), "address": from.Address}
	subject := p.Text("mail.securitySubject", values)
	if strings.Contains(string(alert), "factor") {
		subject = p.Text("mail.factorSubject", values)
	}
	paragraphs := []string{p.Text(string(alert), values)}
	if from.Address != "" && from.Admin == "" {
		paragraphs = append(paragraphs, p.Text("mail.securityAddress", values))
	}
	paragraphs = append(paragraphs, p.Text("mail.factorAdvice", nil))
	for _, a := range m.Addresses {
		if a.VerifiedMS != 0 && chat.CodeOf(s.take(ctx, mailCount{mailsPerAddress, string(alert) + a.Address})) != chat.RateLimited {
			s.sendAlert(m, a.Address, subject, paragraphs...)
		}
	}
}
