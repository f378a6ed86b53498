package api

import (
	"net/http"

	"github.com/chatnode/chatnode/service/account"
)

// recipient contains the fields of every request that sends an email.
type recipient struct {
	To     string `json:"to"`
	Locale string `json:"locale"`
}

func (r recipient) of(c *call) account.MailRequest {
	return account.MailRequest{To: r.To, Locale: r.Locale, Client: c.network()}
}

func (s *Server) addressList(c *call) error {
	return c.ok(s.deps.Accounts.AddressList(c.ctx(), c.who.User))
}

type verificationRequest struct {
	recipient
	confirmation
}

func (s *Server) requestVerification(c *call, body verificationRequest) error {
	return c.done(s.deps.Accounts.RequestVerification(c.ctx(), c.who, body.Password, body.of(c)))
}

type emailedToken struct {
	Token string `json:"token"`
}

func (s *Server) confirmAddress(c *call, body emailedToken) error {
	address, err := s.deps.Accounts.ConfirmAddress(c.ctx(), c.who.User, body.Token)
	return c.ok(map[string]any{"user": c.who.User, "address": address}, err)
}

func (s *Server) describeLink(c *call, body emailedToken) error {
	u, address, err := s.deps.Accounts.DescribeLink(c.ctx(), body.Token)
	return c.ok(map[string]any{"user": u, "address": address}, err)
}

func (s *Server) requestReset(c *call, body recipient) error {
	if err := s.deps.Accounts.RequestReset(c.ctx(), body.of(c)); err != nil {
		return err
	}
	return c.json(http.StatusAccepted, struct{}{})
}

type emailedInvitation struct {
	recipient
	invitationRequest
}

func (s *Server) mailInvitation(c *call, body emailedInvitation) error {
	link, err := account.ParseLink(body.Join)
	if err != nil {
		return err
	}
	return c.done(s.deps.Accounts.MailLink(c.ctx(), c.who, link, body.of(c)))
}
