package account

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/web/locales"
)

// expiryLayout cannot wrap, because a wrapped date is unreadable in right-to-left text.
const expiryLayout = "2006/01/02\u00a015:04\u00a0MST"

// MailInvitation sends an administrator's [Provisioning.Invitation]. Administrators invite whole teams, so only the limit per address applies.
func (s *Provisioning) MailInvitation(ctx context.Context, by auth.Principal, ttl time.Duration, guest bool, r MailRequest) (err error) {
	if r.To, err = s.mail.checkRecipient(r.To); err != nil {
		return err
	}
	if s.deps.Registration == Closed {
		return chat.E(opEmail, chat.Forbidden, "registration is closed on this server, so an invitation would not work; add the user instead", nil).
			WithReason(chat.ReasonRegistrationClosed)
	}
	if router.KeyOf(ctx).ID.IsZero() {
		return s.mailInvitation(ctx, by, ttl, guest, r)
	}
	_, seed := router.Seeded(ctx, s.deps.Secret(), fmt.Sprintf("mailed %q %q %d %t", r.To, r.Locale, ttl, guest))
	mailed := fmt.Sprintf("invite-mailed:%x", seed[:16])
	if owner, err := ask(ctx, s.backend, user.HandleQuery{Handle: mailed}); err != nil || owner != "" {
		return err
	}
	if err := s.mailInvitation(ctx, by, ttl, guest, r); err != nil {
		return err
	}
	_ = s.noteHandle(ctx, opEmail, mailed, "all") // if this fails, a retry only sends the same invitation again
	return nil
}

func (s *Provisioning) mailInvitation(ctx context.Context, by auth.Principal, ttl time.Duration, guest bool, r MailRequest) error {
	if err := s.mail.take(ctx, mailCount{mailsPerAddress, r.To}); err != nil {
		return err
	}
	invitation, err := s.invitationFor(ctx, by, ttl, guest, r.To)
	if err != nil {
		return err
	}
	body := locales.NewPrinter(r.Locale).Text("mail.inviteBody", locales.Values{"site": s.deps.Mailer.Site()})
	return s.mail.sendInvitation(ctx, by.User, r, body, "/#invite="+invitation, ttl)
}

// MailLink sends a single-use invitation to a conversation that the caller has created.
func (s *Provisioning) MailLink(ctx context.Context, who auth.Principal, link Link, r MailRequest) (err error) {
	if r.To, err = s.mail.checkRecipient(r.To); err != nil {
		return err
	}
	o, err := s.Offer(ctx, link, r.Client)
	switch {
	case err != nil:
		return err
	case o.By != who.User:
		return chat.E(opEmail, chat.Forbidden, "only the creator of an invitation can send it by email", nil)
	case o.Ended || o.Left != 1:
		return chat.E(opEmail, chat.Invalid, "an emailed invitation must be valid for exactly one use; create one with uses set to 1", nil)
	case who.Epoch == 0 && !o.Registers: // the users of an application must not send mail in the operator's name
		return chat.E(opEmail, chat.Forbidden, "this token cannot send invitations by email; sign in, or share the link yourself", nil)
	}
	if err := s.mail.takeFrom(ctx, who.User, kindProof, r); err != nil {
		return err
	}
	stored, err := s.directory.Profile(ctx, who.User)
	if err != nil {
		return err
	}
	name := string(who.User)
	if shown := profileName(stored); shown != "" {
		name = shown + " (" + name + ")" // anyone can choose any display name
	}
	values := locales.Values{"name": name, "title": cmp.Or(o.Title, string(link.Conv)), "site": s.deps.Mailer.Site()}
	path := "/#join=" + url.QueryEscape(string(link.Conv)) + "/" + url.QueryEscape(link.Code)
	body := locales.NewPrinter(r.Locale).Text("mail.joinBody", values)
	return s.mail.sendInvitation(ctx, who.User, r, body, path, time.UnixMilli(o.ExpiresMS).Sub(s.clusterNow()))
}

// sendInvitation mails an invite link together with a proof of the address. Unlike the invitation, the proof is unknown to the inviter.
func (s *Mail) sendInvitation(ctx context.Context, from chat.UserID, r MailRequest, body, path string, life time.Duration) error {
	path += "&email=" + url.QueryEscape(r.To) + "&proof=" + s.signToken(kindProof, mailToken{address: r.To, stamp: randomNumber()}, life)
	p := locales.NewPrinter(r.Locale)
	return s.send(ctx, from, email.Message{
		To: r.To, Locale: p.Language(), Subject: p.Text("mail.inviteSubject", locales.Values{"site": s.deps.Mailer.Site()}), Paragraphs: []string{body},
		Button: email.Link{Label: p.Text("mail.inviteButton", nil), URL: s.deps.Mailer.Link(path)},
		Footer: []string{p.Text("mail.inviteFooter", locales.Values{"date": s.clusterNow().Add(life).UTC().Format(expiryLayout)})},
	})
}
