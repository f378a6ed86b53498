//go:build e2e

package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
)

const (
	formerPassword = "correct horse battery"
	longProvider   = "Kettle & Leaf International Staff Directory"
)

// movingTeam is one node whose users move from passwords to single sign-on.
type movingTeam struct {
	*ssoCluster
	t *testing.T
}

func newMovingTeam(t *testing.T, smtp *mailpit.Server) movingTeam {
	t.Helper()
	f := &ssoCluster{Cluster: clustertest.New(t, clustertest.Config{Groups: 1}), idp: ssotest.Start(t)}
	secret, scim := filepath.Join(t.TempDir(), "client.secret"), filepath.Join(t.TempDir(), "scim.token")
	for path, content := range map[string]string{secret: ssotest.ClientSecret, scim: scimToken} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	n := f.Add(t)
	f.url = n.URL()
	n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer": %q, "prefix": "staff:", "name": %q, "client_id": %q,
		"client_secret_file": %q, "scim_token_file": %q, "check_every": "1s"}]`, f.idp.URL, longProvider, ssotest.ClientID, secret, scim))
	var flags []string
	if smtp != nil {
		flags = smtp.Flags(f.url)
	}
	n.Start(t, flags...)
	f.WaitHealthy(t)
	f.idp.Allow(f.url + "/v1/sign-in/staff/callback")
	return movingTeam{f, t}
}

// post sends a request that must succeed.
func (m movingTeam) post(token, path string, body map[string]any) {
	m.t.Helper()
	encoded, _ := json.Marshal(body) // cannot fail for strings and booleans
	r, err := http.NewRequestWithContext(m.t.Context(), http.MethodPost, m.url+path, bytes.NewReader(encoded))
	if err != nil {
		m.t.Fatal(err)
	}
	r.Close = true
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		m.t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, _ := io.ReadAll(resp.Body) // only for the message
	if resp.StatusCode >= http.StatusMultipleChoices {
		m.t.Fatalf("%s answers %d %s", path, resp.StatusCode, answer)
	}
}

// operate runs an administrator's command that must succeed.
func (m movingTeam) operate(args ...string) string {
	m.t.Helper()
	out, err := m.terminal(m.t, m.t.TempDir(), nil, append(args, "--token", m.AdminToken(m.t))...)
	if err != nil {
		m.t.Fatalf("%v: %s: %v", args, out, err)
	}
	return out
}

// approve creates a password account, and approves its link to an address or an identity.
func (m movingTeam) approve(user, to string) {
	m.t.Helper()
	m.post(m.AdminToken(m.t), "/v1/admin/users", map[string]any{"user": user, "password": formerPassword, "admin": false})
	m.operate("user", "link-sso", user, "--to", to, "--apply")
}

// arrive signs a person in through the provider, without a page.
func (m movingTeam) arrive(subject, address string, verified bool) {
	m.t.Helper()
	m.idp.Set(subject, ssotest.Claims{"email": address, "email_verified": verified})
	b := ssotest.NewBrowser(m.t, nil)
	back := b.Follow(b.LogIn(b.Follow(m.url+"/v1/sign-in/staff"), subject).String())
	fragment, _ := url.ParseQuery(back.Fragment) // a refusal has no ticket
	if ticket := fragment.Get("ticket"); ticket != "" {
		m.post("", "/v1/ticket", map[string]any{"ticket": ticket})
	}
}

// tryPassword submits the sign-in form of the chat or of the console.
func (p *person) tryPassword(user, password string) {
	p.t.Helper()
	call[bool](p, "fill", "#user", user)
	call[bool](p, "fill", "#password", password)
	call[bool](p, "key", "#password", "Enter")
}

// fits checks that nothing makes the page or its dialog scroll sideways, and takes a screenshot.
func (p *person) fits(name string) {
	p.t.Helper()
	const excess = `Math.max(...[...document.querySelectorAll("html, dialog[open], .dlg")].map((e) => e.scrollWidth - e.clientWidth))`
	if px := run[int](p, excess); px > 0 {
		p.t.Errorf("%s is %d px too wide", name, px)
	}
	p.shot(name)
}

// TestLinkedPersonTriesPassword: a linked person types her former password in the chat, the console and a terminal, and is led to the
// provider. A wrong password gets the same text as an unknown account.
func TestLinkedPersonTriesPassword(t *testing.T) {
	t.Parallel()
	m := newMovingTeam(t, nil)
	m.approve("amy", "amy@example.org")
	m.arrive("amy", "amy@example.org", true)

	amy := open(chromium(t), t, "about:blank", phone())
	for _, page := range []struct{ name, path string }{{"console", "/console"}, {"chat", "/"}} {
		amy.visit(m.url + page.path)
		call[string](amy, "says", "form", "With single sign-on you don't need one")
		for _, user := range []string{"nobody", "amy"} {
			amy.tryPassword(user, "a wrong guess")
			call[string](amy, "says", ".error", "Incorrect username or password. If you use single sign-on")
			amy.fits("linked wrong " + page.name)
			amy.tryPassword("amy", formerPassword)
			call[string](amy, "says", ".providers [role=alert]", "now uses single sign-on")
			call[string](amy, "focused", "Continue with "+longProvider)
			call[bool](amy, "gone", ".error")
		}
		amy.fits("linked suspended " + page.name)
		accessible(amy)
	}
	amy.logInAfter(`driver.key("Enter")`, "amy", ".meb")

	arabic := openInLanguage(t, "ar", m.url, phone())
	arabic.tryPassword("amy", formerPassword)
	call[string](arabic, "says", ".providers [role=alert]", "تسجيل الدخول الموحّد")
	arabic.fits("linked suspended arabic")

	file := filepath.Join(t.TempDir(), "password")
	for password, want := range map[string]string{formerPassword: "now signs in with single sign-on", "a wrong guess": "if you use single sign-on"} {
		if err := os.WriteFile(file, []byte(password), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := m.terminal(t, t.TempDir(), nil, "login", "amy", "--password-file", file)
		if err == nil || !strings.Contains(out, want) || !strings.Contains(out, "chatnode login --sso") {
			t.Errorf("login with %q says %s, %v", password, out, err)
		}
	}
	home := t.TempDir()
	confirm := func(line string) { m.idp.Confirm(t, strings.TrimPrefix(line, "and enter the code "), "amy", true) }
	if out, err := m.terminal(t, home, confirm, "login", "--sso"); err != nil {
		t.Fatalf("%s: %v", out, err)
	}
	for _, command := range []string{"password", "delete"} {
		if out, err := m.terminal(t, home, nil, "account", command); err == nil || !strings.Contains(out, "you sign in with single sign-on") {
			t.Errorf("account %s says %s, %v", command, out, err)
		}
	}
}

// TestLinkedPersonForgetsPassword: a linked person asks for a password link, and gets an email that names the provider's button.
func TestLinkedPersonForgetsPassword(t *testing.T) {
	t.Parallel()
	smtp := mailpit.Start(t)
	m := newMovingTeam(t, smtp)
	const address = "amy.bartholomew.featherstonehaugh.cholmondeley@example.org"
	m.approve("amy", address)
	m.arrive("amy", address, true)

	amy := open(chromium(t), t, m.url, phone())
	call[bool](amy, "press", "form a", "Forgot password?")
	call[string](amy, "says", "form", "you don't need a password here")
	call[string](amy, "says", ".providers", longProvider)
	amy.fits("linked forgot")
	accessible(amy)
	call[bool](amy, "fill", "#email", address)
	call[bool](amy, "press", ".btn.main", "Send link")
	call[string](amy, "says", "[role=status]", "or instructions for single sign-on")
	amy.fits("linked forgot sent")

	mail := smtp.Next(t, address)
	if !strings.Contains(mail.Text, "You asked") { // the alert about the link can reach the provider's address too
		mail = smtp.Next(t, address)
	}
	if text := strings.Join(strings.Fields(mail.Text), " "); !strings.Contains(text, "Continue with "+longProvider) || mail.Links[0] != m.url+"/" {
		t.Errorf("the email says %s", text)
	}
}
