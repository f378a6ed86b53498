package api

import (
	_ "embed" // for the page
	"html/template"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

//go:embed unsubscribe.html
var unsubscribeSource string

var unsubscribePage = template.Must(template.New("unsubscribe").Parse(unsubscribeSource))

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
	status, step := http.StatusOK, "ask"
	switch {
	case chat.CodeOf(err) == chat.NotFound:
		status, step = http.StatusNotFound, "invalid"
		m.Language, _, _ = strings.Cut(c.Request().Header.Get("Accept-Language"), ",")
	case err != nil:
		return err
	case c.Request().Method == http.MethodPost:
		if err := s.deps.Accounts.SetEmailNotices(c.ctx(), m.Account.User, false); err != nil {
			return err
		}
		step = "done"
	}
	var html strings.Builder
	if err := unsubscribePage.Execute(&html, map[string]any{"P": locales.NewPrinter(m.Language), "Step": step}); err != nil {
		return chat.E("unsubscribe", chat.Internal, "", err)
	}
	h := c.Response().Header()
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-store")
	return c.HTML(status, html.String())
}
