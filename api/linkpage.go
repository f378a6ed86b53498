package api

import (
	"crypto/sha256"
	_ "embed" // for the page
	"encoding/base64"
	"html/template"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

//go:embed linkpage.html
var linkPageSource string

var linkPageTemplate = template.Must(template.New("link").Parse(linkPageSource))

// linkPage is what a link in an email opens without a sign-in. Its texts are message IDs, and empty parts are omitted.
type linkPage struct {
	P           locales.Printer
	Title, Text string
	Button      string      // posts to the page's own URL
	Script      template.JS // sets the value of the button, whose name is then token
	Link, URL   string
}

// browserLanguage is for a page whose reader is not known.
func (c *call) browserLanguage() string {
	language, _, _ := strings.Cut(c.Request().Header.Get("Accept-Language"), ",")
	return language
}

func (c *call) linkPage(status int, page linkPage) error {
	var html strings.Builder
	if err := linkPageTemplate.Execute(&html, page); err != nil {
		return chat.E("link page", chat.Internal, "", err)
	}
	policy := "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'"
	if page.Script != "" {
		sum := sha256.Sum256([]byte(page.Script))
		policy += "; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	h := c.Response().Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-store")
	return c.HTML(status, html.String())
}
