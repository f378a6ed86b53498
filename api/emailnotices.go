package api

import (
	"cmp"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

func (s *Server) emailNotices(c *call) error {
	enabled, hasAddress, err := s.deps.Accounts.EmailNotices(c.ctx(), c.who.User)
	return c.ok(map[string]bool{"enabled": enabled, "has_address": hasAddress, "available": s.deps.EmailNotices}, err)
}

type emailNoticesRequest struct {
	Enabled *bool `json:"enabled"`
}

func (s *Server) setEmailNotices(c *call, body emailNoticesRequest) error {
	if body.Enabled == nil {
		return invalid("enabled must be true or false")
	}
	return c.done(s.deps.Accounts.SetEmailNotices(c.ctx(), c.who.User, *body.Enabled))
}

// unsubscribe serves an unsubscribe link. Only POST changes anything, because mail scanners open links. The body is ignored: RFC 8058 gives
// it a fixed content in either form encoding.
func (s *Server) unsubscribe(c *call) error {
	m, err := s.deps.Accounts.Unsubscriber(c.ctx(), c.Param("token"))
	visitor := m.AsVisitor()
	page := linkPage{Text: "mail.unsubscribeEffect", Link: "mail.noticeSettings", URL: "/#settings/notifications"}
	page.P = locales.NewPrinter(cmp.Or(m.Language, visitor.Language))
	if visitor.Address != "" { // a visitor has no settings
		page.Text, page.Link, page.URL = "mail.visitorUnsubscribeEffect", "mail.visitorOpen", visitor.Page
	}
	switch {
	case chat.CodeOf(err) == chat.NotFound:
		page.P, page.Title, page.Text = locales.NewPrinter(c.browserLanguage()), "mail.unsubscribeInvalid", ""
		return c.linkPage(http.StatusNotFound, page)
	case err != nil:
		return err
	case c.Request().Method == http.MethodPost:
		if err := s.deps.Accounts.SetEmailNotices(c.ctx(), m.Account.User, false); err != nil {
			return err
		}
		page.Title = "mail.unsubscribeDone"
	default:
		page.Title, page.Button = "mail.unsubscribeAsk", "mail.unsubscribe"
	}
	return c.linkPage(http.StatusOK, page)
}
