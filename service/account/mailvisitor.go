package account

import (
	"context"
	"net/url"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/web/locales"
)

// VisitorConfirmPath is the page on which a visitor confirms their address. The link's token is in the fragment, which the server does
// not see before the visitor confirms, so the query parameter `locale` repeats the chat's language.
const VisitorConfirmPath = "/v1/email/visitor"

const pageBytesMax = 500

// VisitorRequest asks for the messages of a conversation by email.
type VisitorRequest struct {
	MailRequest
	Conv chat.ConvID
	Page string // see [user.VisitorAddress]
}

// VisitorAddress returns the confirmed address at which a visitor gets a conversation's messages, or "" if there is none, if it is
// paused, or if they have unsubscribed.
func (s *Mail) VisitorAddress(ctx context.Context, u chat.UserID, id chat.ConvID) (string, error) {
	m, err := s.mailbox(ctx, u)
	if err != nil || m.AsVisitor().Conv != id || s.deps.Secret().Withdrawn(m.AsVisitor().Signer) {
		return "", err
	}
	if enabled, err := ask(ctx, s.backend, user.EmailNoticesQuery{User: u}); err != nil || !enabled {
		return "", err
	}
	return m.AsVisitor().Address, nil
}

// RequestVisitorAddress mails a link that confirms a [user.VisitorAddress]. Anyone can become a visitor, so the email contains nothing that
// the caller has chosen, and has limits of its own.
func (s *Mail) RequestVisitorAddress(ctx context.Context, who auth.Principal, r VisitorRequest) (err error) {
	if err := checkPage(r.Page); err != nil {
		return err
	}
	if !who.Confined {
		return chat.E(opEmail, chat.Forbidden, "this request needs a confined token; other users verify an address of their account", nil)
	}
	if r.To, err = s.checkRecipient(r.To); err != nil {
		return err
	}
	if !email.HasTopLevelDomain(r.To) { // unlike an account's address, a visitor's is never on an internal host
		return errInvalidAddress(nil)
	}
	m, err := s.mailbox(ctx, who.User)
	if err != nil {
		return err
	}
	if m.To() != "" {
		return chat.E(opEmail, chat.Exists, "this user's account has a verified address, and notices go only there", nil)
	}
	if err := s.take(ctx, mailCount{visitorMailsPerClient, r.Client}, mailCount{visitorMailsPerSender, string(who.User)},
		mailCount{visitorMailsPerAddress, r.To}); err != nil {
		return err
	}
	p, values := locales.NewPrinter(r.Locale), locales.Values{"site": s.deps.Mailer.Site()}
	to := user.VisitorAddress{Address: r.To, Conv: r.Conv, Page: r.Page, Language: p.Language(), SinceMS: s.clusterNow().UnixMilli()}
	link := user.SetVisitorAddress{User: who.User, To: to, Revocations: m.Account.Revocations}
	token := s.deps.Secret().SignValue(kindVisitor, s.deps.Cluster, fsm.Write(nil, link))
	return s.send(ctx, who.User, email.Message{
		To: r.To, Locale: p.Language(), Subject: p.Text("mail.verifySubject", values), Paragraphs: []string{p.Text("mail.visitorBody", values)},
		Button: email.Link{Label: p.Text("mail.verifyButton", nil), URL: s.deps.Mailer.Link(VisitorConfirmPath + "?locale=" + p.Language() + "#" + token)},
		Footer: []string{p.Text("mail.visitorFooter", nil)},
	})
}

func checkPage(page string) error {
	u, err := url.Parse(page)
	isWeb := err == nil && (u.Scheme == "https" || u.Scheme == "http")
	if !isWeb || u.Host == "" || len(page) > pageBytesMax {
		return chat.E(opEmail, chat.Invalid, "page must be the http or https URL of the page with the chat, of at most 500 bytes", nil)
	}
	return nil
}

// ConfirmVisitorAddress redeems a link of [Mail.RequestVisitorAddress]. It needs no sign-in, because the visitor may read their email on
// another device. After a failure, the same link can be used again.
func (s *Mail) ConfirmVisitorAddress(ctx context.Context, token string) (user.VisitorAddress, error) {
	secret := s.deps.Secret()
	body, ok := secret.VerifyValue(kindVisitor, s.deps.Cluster, pasted(token))
	link, err := fsm.Read[user.SetVisitorAddress](body)
	nowMS := s.clusterNow().UnixMilli()
	current := nowMS <= link.To.SinceMS+verifyLife.Milliseconds() && !fsm.Future(link.To.SinceMS, nowMS)
	if !ok || err != nil || !current {
		return user.VisitorAddress{}, errLinkExpired
	}
	if s.deps.Store.Level() >= fsm.Level10 {
		link.To.Signer = secret.Fingerprint()
	}
	if _, err = s.do(ctx, opEmail, string(link.To.Conv), conv.EmailAll{Conv: link.To.Conv, User: link.User}); err == nil {
		_, err = s.do(ctx, opEmail, string(link.User), link)
	}
	if code := chat.CodeOf(err); code == chat.NotFound || code == chat.Unauthenticated {
		err = errLinkExpired
	}
	return link.To, err
}
