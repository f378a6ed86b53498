package email_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

func TestMessage(t *testing.T) {
	s := emailtest.Start(t, emailtest.Options{})
	m := newMailer(t, email.Config{SMTPURL: "smtp://" + s.Addr, From: `"Müller, Söhne" <chat@bücher.example>`})
	link, subject := m.Link("/x?a=1&b="+strings.Repeat("c", 300)), strings.Repeat("رسالة 😀 ", 15)+"!"
	if err := m.Send(t.Context(), email.Message{
		To: hello.To, Locale: "ar-EG", Subject: subject, Paragraphs: []string{"."}, Unsubscribe: link, Button: email.Link{Label: "Open", URL: link},
		Items: []email.Item{{Title: "Tea", Quotes: []email.Quote{{Author: "Bob", Text: "a < b\rhttps://example.net"}}, Note: "2 more"}},
	}); err != nil {
		t.Fatal(err)
	}
	got := s.Next(t, hello.To)
	want := subject + "\n\n.\n\nTea\n\nBob\n> a < b\n> https://example.net\n\n2 more\n\nOpen\n" + link + "\n"
	if got.Text != want || got.Subject != subject || !slices.Equal(got.Links, []string{link}) {
		t.Errorf("got the subject %q and the text %q, want %q", got.Subject, got.Text, want)
	}
	for _, want := range []string{
		"\nList-Unsubscribe: <" + link + ">\n", "\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\n", "Auto-Submitted: auto-generated\n",
		`lang="ar" dir="rtl"`, "a &lt; b<br>https://example.net<", `href="` + strings.ReplaceAll(link, "&", "&amp;"),
	} {
		if !strings.Contains(got.Raw+got.HTML, want) {
			t.Errorf("the message lacks %q", want)
		}
	}
	if from, err := got.Header.AddressList("From"); err != nil || from[0].Name != "Müller, Söhne" {
		t.Errorf("From is %v (error: %v)", from, err)
	}
	if _, err := got.Header.Date(); err != nil || !strings.HasSuffix(got.Header.Get("Message-ID"), "@xn--bcher-kva.example>") {
		t.Errorf("bad Date or Message-ID: %v", got.Header)
	}
	if m.Send(t.Context(), email.Message{To: hello.To, Unsubscribe: link + ">\r\nBcc: <eve@example.org"}) == nil {
		t.Error("an unsubscribe URL with a line break was accepted")
	}
}

// FuzzTextStaysText puts the same text in every field, and compares the structure of the result with that of a harmless message.
func FuzzTextStaysText(f *testing.F) {
	for _, text := range []string{
		"\r\nBcc: eve@example.org\r\n\r\n.\r\n", "=?utf-8?q?=0D=0A=E2=80=AE?=", `</title><a href="x">`, "\u2069\u202egpj.exe\u2067", "\x00\xff\x1b\u2028",
		"\nhttps://example.net\n", strings.Repeat("w", 3000), strings.Repeat("\u2068界", 1000),
	} {
		f.Add(text)
	}
	m := newMailer(f, email.Config{})
	render := func(tb testing.TB, s string) emailtest.Mail {
		tb.Helper()
		link := email.Link{Label: s, URL: m.Link("/")}
		raw, err := m.Compose(email.Message{
			To: hello.To, Locale: s, Subject: s, Paragraphs: []string{s}, Button: link, Footer: []string{s}, FooterLinks: []email.Link{link},
			Items: []email.Item{{Title: s, URL: link.URL, Quotes: []email.Quote{{Author: s, Text: s}}, Note: s}},
		})
		got, parseErr := emailtest.Parse(raw)
		if err != nil || parseErr != nil {
			tb.Fatal(err, parseErr)
		}
		return got
	}
	structure := func(m emailtest.Mail) [3]int {
		return [3]int{len(m.Header), len(m.Links), strings.Count(m.HTML, "<") - strings.Count(m.HTML, "<br>")}
	}
	want := structure(render(f, "x"))
	f.Fuzz(func(t *testing.T, text string) {
		got := render(t, "x"+text)
		if structure(got) != want || !strings.HasPrefix(got.Text, got.Subject+"\n") {
			t.Errorf("the text changed the headers, the links or the markup:\n%s", got.Raw)
		}
		for line := range strings.Lines(got.Text + got.HTML) {
			opened := strings.Count(line, "\u2066") + strings.Count(line, "\u2067") + strings.Count(line, "\u2068")
			if !utf8.ValidString(line) || strings.ContainsAny(line, "\x00\x1b\r\u202d\u202e") || opened != strings.Count(line, "\u2069") {
				t.Errorf("unsafe to display: %q", line)
			}
		}
		for line := range strings.SplitSeq(got.Raw, "\r\n") {
			if len(line) > 998 || strings.ContainsFunc(line, func(r rune) bool { return r > '~' || r < ' ' && r != '\t' }) {
				t.Errorf("not a valid SMTP line: %q", line)
			}
		}
	})
}
