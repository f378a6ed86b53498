//go:build e2e

package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
)

// TestEmailNoticeLinks follows the links of an email notice as its recipient and as a mail provider.
func TestEmailNoticeLinks(t *testing.T) {
	t.Parallel()
	const address = "ann@example.org"
	browser, smtp := chromium(t), mailpit.Start(t)
	c := clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration=open", "--email-notice-delay=1s", "--log-level=debug"}})
	n := c.Add(t)
	n.Start(t, smtp.Flags(n.URL())...)
	c.WaitHealthy(t)
	ann := open(browser, t, n.URL(), phone())
	call[bool](ann, "register", "ann")
	post(t, c, n, "ann", "/v1/email/verification", id(1), map[string]any{"to": address, "password": "correct horse"})
	_, token, _ := strings.Cut(smtp.Next(t, address).Links[0], "=")
	post(t, c, n, "ann", "/v1/email/confirm", id(2), map[string]any{"token": token})

	post(t, c, n, "bob", "/v1/conversations/d~ann~bob/messages", id(3), map[string]any{"to": "ann", "text": "Tea at four?"})
	notice := smtp.Next(t, address) // although ann is connected
	message, settings, unsubscribe := notice.Links[0], notice.Links[2], notice.Links[3]
	ann.follow(message)
	call[string](ann, "says", ".msg", "Tea at four?")

	sdk, err := client.Dial(t.Context(), []string{n.URL()}, client.StaticToken(c.Token(t, "ann")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer sdk.Close()
	expect := func(enabled bool) {
		t.Helper()
		if got, err := sdk.EmailNotices(t.Context()); err != nil || got != (client.EmailNotices{Enabled: enabled, HasAddress: true, Available: true}) {
			t.Fatalf("EmailNotices = %+v, %v; want enabled = %v", got, err, enabled)
		}
	}
	signedOut := open(browser, t, unsubscribe, phone())
	call[string](signedOut, "says", "h1", "Turn off email notifications?")
	expect(true)
	signedOut.replaceDocument(`person.press("button")`)
	call[string](signedOut, "says", "h1", "Email notifications are off")
	expect(false)
	ann.follow(settings)
	call[bool](ann, "press", "label.rowb", "Email notifications")
	call[string](ann, "says", "label.rowb:has(:checked)", "Email notifications")
	expect(true)

	const form = "application/x-www-form-urlencoded"
	oneClick := strings.Trim(notice.Header.Get("List-Unsubscribe"), "<>")
	for _, r := range []struct {
		url, contentType, body string
		status                 int
	}{
		{oneClick, form, notice.Header.Get("List-Unsubscribe-Post"), http.StatusOK},
		{oneClick, "multipart/form-data; boundary=b", "--b\r\nContent-Disposition: form-data; name=List-Unsubscribe\r\n\r\nOne-Click\r\n--b--\r\n", http.StatusOK},
		{oneClick[:len(oneClick)-4], form, "", http.StatusNotFound},
	} {
		if err := sdk.SetEmailNotices(t.Context(), true); err != nil {
			t.Fatal(err)
		}
		res, err := http.Post(r.url, r.contentType, strings.NewReader(r.body))
		if err != nil || res.StatusCode != r.status {
			t.Fatalf("POST with %s: %v, %v; want %d", r.contentType, res, err, r.status)
		}
		res.Body.Close()
		expect(r.status != http.StatusOK)
	}
	http.DefaultClient.CloseIdleConnections()
	if strings.Contains(n.Log(), oneClick[len(oneClick)-30:][:20]) {
		t.Error("the log contains the token")
	}
}
