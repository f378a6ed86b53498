package email_test

import (
	"cmp"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/service/email"
)

// complete fills in the required settings.
func complete(c email.Config) email.Config {
	c.SMTPURL, c.From = cmp.Or(c.SMTPURL, "smtp://mail.example.org"), cmp.Or(c.From, "chat@example.org")
	c.PublicURL = cmp.Or(c.PublicURL, "https://chat.example.org")
	c.Connections = cmp.Or(c.Connections, 3)
	return c
}

func newMailer(tb testing.TB, c email.Config) *email.Mailer {
	tb.Helper()
	m, err := email.New(complete(c), email.Deps{})
	if err != nil {
		tb.Fatal(err)
	}
	return m
}

func TestInvalidSettings(t *testing.T) {
	for c, want := range map[email.Config]string{
		{From: "chat@example.org"}:                         "email.smtp_url: required",
		{SMTPURL: "smtp://mail"}:                           "email.from",
		{SMTPURL: "smtp://mail", From: "chat@example.org"}: "email.public_url",

		complete(email.Config{SMTPURL: "smtp://ann:hunter2@mail"}):      "must not contain a password",
		complete(email.Config{SMTPURL: "smtp://a@b.c:hunter2/#%@mail"}): "must not contain a password",
		complete(email.Config{SMTPURL: "ann:hunter2@mail:587"}):         "must have the form",
		complete(email.Config{SMTPURL: "smtp://mail?password=hunter2"}): "must have the form",
		complete(email.Config{SMTPURL: "smtp://mail:70000"}):            "must have the form",
		complete(email.Config{SMTPURL: "smtp://ann@mail"}):              "email.password_file: required",
		complete(email.Config{PasswordFile: "file"}):                    "needs a user name",
		complete(email.Config{From: "Acme, Inc. <chat@example.org>"}):   "email.from",
		complete(email.Config{PublicURL: "https://example.org/chat"}):   "without a path",
		complete(email.Config{PublicURL: "https://example.org#"}):       "email.public_url",
		complete(email.Config{PublicURL: "chat.example.org"}):           "email.public_url",

		complete(email.Config{Connections: -1}):                                                       "email.connections: must be between 1 and 100",
		complete(email.Config{PerDay: -1}):                                                            "email.per_day",
		complete(email.Config{OAuth: email.OAuth{TokenURL: "http://id.example.org"}}):                 "must be the https URL",
		complete(email.Config{OAuth: email.OAuth{TokenURL: "https://id.example.org"}}):                "email.oauth.client_id: required",
		complete(email.Config{OAuth: email.OAuth{TokenURL: "https://id.example.org", ClientID: "a"}}): "the client secret",
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%+v: got %v, want %q", c, err, want)
		}
	}
}

func TestDefaultPorts(t *testing.T) {
	for url, want := range map[string]string{"smtp://Mail/": "mail:587", "smtps://[::1]": "[::1]:465", "smtps://my_relay:25": "my_relay:25"} {
		m, got := newMailer(t, email.Config{SMTPURL: url}), ""
		m.Redirect(func(address string) (net.Conn, error) { got = address; return nil, io.EOF }, nil)
		if err := m.Send(t.Context(), hello); got != want || email.FailureOf(err) != email.Outage {
			t.Errorf("%s: dialed %q (error: %v), want %q", url, got, err, want)
		}
	}
}

func TestLink(t *testing.T) {
	got := newMailer(t, email.Config{PublicURL: "HTTPS://Bücher.example:8443/"}).Link("/#reset=x")
	if want := "https://xn--bcher-kva.example:8443/#reset=x"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnusablePasswordFile(t *testing.T) {
	for _, content := range []string{"", "\r\n", "user\npassword\n"} {
		if newMailer(t, email.Config{}).SetPassword([]byte(content)) == nil {
			t.Errorf("%q was accepted", content)
		}
	}
}

func FuzzParseAddress(f *testing.F) {
	for address, want := range map[string]string{
		"O'Neil+x@Example.org": "O'Neil+x@example.org", "jörg@bücher.example": "jörg@xn--bcher-kva.example", "a@straße.example": "a@xn--strae-oqa.example",
		"a@example.org\r\nDATA": "", "Ann <a@example.org>": "", "a@example.org,b@example.org": "", `"a@b"@example.org`: "", "a@[127.0.0.1]": "",
		"=?utf-8?q?b=40c?=@example.org": "", "a\u202e@example.org": "", strings.Repeat("a", 250) + "@example.org": "", "": "",
	} {
		if got, _ := email.ParseAddress(address); got != want {
			f.Errorf("%q: got %q, want %q", address, got, want)
		}
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		if got, err := email.ParseAddress(address); err == nil && (strings.ContainsAny(got, "\r\n\x00 <>,\"") || strings.Count(got, "@") != 1) {
			t.Errorf("%q became %q", address, got)
		}
	})
}
