package api

import (
	"cmp"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/web/locales"
)

const confirmFormBytesMax = 4 << 10

func (s *Server) visitorAddress(c *call) error {
	address, err := s.deps.Accounts.VisitorAddress(c.ctx(), c.who.User, c.conv)
	return c.ok(map[string]string{"address": address}, err)
}

type visitorAddressRequest struct {
	recipient
	Page string `json:"page"`
}

func (s *Server) requestVisitorAddress(c *call, body visitorAddressRequest) error {
	if !s.deps.EmailNotices {
		return invalid("this server sends no email notices; an operator can enable them with email.smtp_url and email.notice_delay")
	}
	return c.done(s.deps.Accounts.RequestVisitorAddress(c.ctx(), c.who, account.VisitorRequest{MailRequest: body.of(c), Conv: c.conv, Page: body.Page}))
}

// confirmVisitorAddress serves the link that confirms a visitor's address. Only POST changes anything, because mail scanners open links.
func (s *Server) confirmVisitorAddress(c *call) error {
	r, p := c.Request(), locales.NewPrinter(cmp.Or(c.QueryParam("locale"), c.browserLanguage()))
	if r.Method != http.MethodPost {
		const takeToken = `document.querySelector("button").value = location.hash.slice(1)`
		return c.linkPage(http.StatusOK, linkPage{P: p, Title: "mail.visitorAsk", Text: "mail.visitorEffect", Button: "mail.verifyButton", Script: takeToken})
	}
	r.Body = http.MaxBytesReader(c.Response(), r.Body, confirmFormBytesMax)
	to, err := s.deps.Accounts.ConfirmVisitorAddress(c.ctx(), r.PostFormValue("token"))
	switch {
	case chat.CodeOf(err) == chat.NotFound:
		return c.linkPage(http.StatusNotFound, linkPage{P: p, Title: "mail.unsubscribeInvalid", Text: "mail.visitorAskAgain"})
	case err != nil:
		return err
	}
	return c.linkPage(http.StatusOK, linkPage{P: p, Title: "mail.visitorDone", Text: "mail.visitorEffect", Link: "mail.visitorOpen", URL: to.Page})
}
