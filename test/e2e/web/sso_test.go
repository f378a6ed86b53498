//go:build e2e

package web

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// ssoCluster is nodes and a front-end behind a proxy, and an identity provider that knows ann, an administrator, and bob.
type ssoCluster struct {
	*clustertest.Cluster
	url string
	idp *ssotest.Provider
}

const scimToken = "the-token-by-which-the-provider-pushes-people"

// newSSOCluster checks sessions every second, and with CHATNODE_SLOW as often as by default.
func newSSOCluster(t *testing.T, nodes int, passwords bool) *ssoCluster {
	t.Helper()
	f := &ssoCluster{Cluster: clustertest.New(t, clustertest.Config{Groups: 2, Replicas: (nodes - 1) | 1}), idp: ssotest.Start(t)}
	secret, every := filepath.Join(t.TempDir(), "client.secret"), `, "check_every": "1s"`
	if err := os.WriteFile(secret, []byte("\ufeff"+ssotest.ClientSecret+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	scim := filepath.Join(t.TempDir(), "scim.token")
	if err := os.WriteFile(scim, []byte(scimToken), 0o600); err != nil {
		t.Fatal(err)
	}
	if os.Getenv("CHATNODE_SLOW") != "" {
		every = ""
	}
	for _, add := range append(slices.Repeat([]func(testing.TB) *clustertest.Node{f.Add}, nodes), f.AddFrontend) {
		n := add(t)
		n.Setenv("CHATNODE_AUTH_PASSWORDS", fmt.Sprint(passwords))
		n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer": %q, "prefix": "staff:", "name": "Kettle & Leaf", "client_id": %q,
			"client_secret_file": %q, "admin_groups": ["it"], "scim_token_file": %q %s}]`, f.idp.URL, ssotest.ClientID, secret, scim, every))
		n.Start(t)
	}
	f.WaitHealthy(t)

	// No two steps of a sign-in come to the same process, and connections take turns.
	var sockets atomic.Uint32
	proxy := &httputil.ReverseProxy{Transport: &http.Transport{DisableKeepAlives: true}, ErrorHandler: func(http.ResponseWriter, *http.Request, error) {}}
	proxy.Rewrite = func(r *httputil.ProxyRequest) {
		to := f.Nodes[0]
		switch path := r.In.URL.Path; {
		case strings.HasSuffix(path, "/callback"):
			to = f.Frontends[0]
		case strings.HasSuffix(path, "/ticket"):
			to = f.Nodes[1]
		case path == "/v1/ws":
			to = f.Nodes[sockets.Add(1)%2]
		}
		r.SetURL(&url.URL{Scheme: "http", Host: to.Client})
		r.Out.Host = r.In.Host
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	f.url = server.URL

	face, err := f.Get(f.url+"/icons/192.png", "")
	if err != nil {
		t.Fatal(err)
	}
	f.idp.Mux.HandleFunc("/ann.png", func(w http.ResponseWriter, _ *http.Request) { w.Write(face) })
	f.idp.Allow(f.url + "/v1/sign-in/staff/callback")
	f.idp.Set("ann", ssotest.Claims{"name": "Ann Lee", "picture": f.idp.URL + "/ann.png", "groups": []string{"it"}})
	f.idp.Set("bob", nil) // his name comes by SCIM only
	pushed := strings.NewReader(`{"userName": "bob@example.org", "externalId": "bob", "displayName": "Bob Ito"}`)
	push := httptest.NewRequestWithContext(t.Context(), http.MethodPost, f.url+"/scim/v2/Users", pushed)
	push.Header.Set("Authorization", "Bearer "+scimToken)
	answer := httptest.NewRecorder()
	proxy.ServeHTTP(answer, push)
	if answer.Code != http.StatusCreated {
		t.Fatalf("SCIM answers %d %s", answer.Code, answer.Body)
	}
	return f
}

// once runs a script as soon as the tab has a document that it returns true for. Redirects replace documents meanwhile.
func (p *person) once(what, script string) {
	p.t.Helper()
	clustertest.Until(p.t, what, func() error {
		done, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool]("Boolean("+script+")"))
		if err == nil && !done {
			text, _ := chromedp.Run(p.ctx, chromedp.Evaluate[string]("location.href + ' ' + document.body?.innerText"))
			err = errors.New(text)
		}
		return err
	})
}

// continueAs presses the button, logs in at the provider, and waits for an element of the page that this leads to.
func (p *person) continueAs(name, selector string) {
	p.t.Helper()
	p.logInAfter(`person.press(".providers a", "Continue with Kettle & Leaf")`, name, selector)
}

// logInAfter is like continueAs for another action that leads to the provider.
func (p *person) logInAfter(action, name, selector string) {
	p.t.Helper()
	p.replaceDocument(action)
	call[bool](p, "fill", "#username", name)
	run[any](p, `void setTimeout(driver.key, 0, "Enter")`) // not awaited, because the document may be gone before the answer
	p.once("the page", fmt.Sprintf("document.querySelector(%q)", selector))
	p.attach()
	call[string](p, "says", selector, "")
}

// terminal runs a command. answer gets the second line of what it tells the user, unless it is nil.
func (f *ssoCluster) terminal(t *testing.T, home string, answer func(line string), args ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), clustertest.Binary(t), append(args, "--addr", f.url)...)
	var out bytes.Buffer
	cmd.Env, cmd.Stdout = []string{"HOME=" + home}, &out
	pipe, err := cmd.StderrPipe()
	if err != nil || cmd.Start() != nil {
		t.Fatalf("%v does not start: %v", args, err)
	}
	said := bufio.NewReader(pipe)
	if answer != nil {
		first, _ := said.ReadString('\n')
		line, err := said.ReadString('\n')
		if err != nil {
			t.Fatalf("%v says %s", args, first)
		}
		answer(strings.TrimSpace(line))
	}
	rest, _ := io.ReadAll(said)
	err = cmd.Wait()
	return out.String() + string(rest), err
}

// TestSSO: two people sign in by the button, and one of them in two terminals, too. When the provider disables him, he is
// out everywhere. She stays, although the provider changes its key and is down for a time.
func TestSSO(t *testing.T) {
	t.Parallel()
	f, browser := newSSOCluster(t, 2, false), fullChromium(t)
	link := strings.Replace(invitationLink(t, f.Cluster, "staff:ann", "tasting", "Winter tasting", 1), f.Nodes[0].URL(), f.url, 1)
	defaultChannel(t, f.Cluster, "lobby", "Lobby")

	ann := open(browser, t, f.url+"/c/tasting", laptop())
	call[string](ann, "says", ".door", "Sign in with your organization's account")
	ann.shot("company only")
	ann.continueAs("eve", ".note.bad")
	call[string](ann, "says", ".note.bad", "Kettle & Leaf denied access")
	ann.shot("company refused")
	ann.continueAs("ann", ".composer textarea")
	call[string](ann, "says", ".conv", "Lobby")

	f.idp.RotateKey(t)
	bob := open(browser, t, link, phone())
	call[string](bob, "says", ".by", "Ann Lee")
	bob.shot("company invitation")
	bob.continueAs("bob", "dialog[open] .btn.main")
	call[bool](bob, "press", "dialog .btn.main", "Join")
	call[string](bob, "says", ".who", "2 members") // messages from before the join would be hidden
	call[bool](ann, "writeIn", ".talk", "Welcome")
	call[string](bob, "says", ".talk", "Welcome")
	if !strings.Contains(f.Frontends[0].Log(), "deadline exceeded") { // a sign-in waits only some seconds for a picture
		bob.once("ann's picture", `document.querySelector('.talk img[src*="/v1/users/"]')?.naturalWidth`)
	}
	call[string](ann, "says", ".system", "Bob Ito")
	ann.shot("company signed in")

	homes := map[string]string{"device": t.TempDir(), "browser": t.TempDir()}
	for via, answer := range map[string]func(string){
		"device": func(line string) { f.idp.Confirm(t, strings.TrimPrefix(line, "and enter the code "), "bob", true) },
		"browser": func(link string) {
			b := ssotest.NewBrowser(t, nil)
			b.Get(b.Follow(b.LogIn(b.Follow(link), "bob").String()).String())
		},
	} {
		if out, err := f.terminal(t, homes[via], answer, "login", "--sso", "--via", via); err != nil || !strings.Contains(out, "signed in as staff:bob") {
			t.Fatalf("login via %s: %s, %v", via, out, err)
		}
	}

	f.idp.Down(true)
	clustertest.Until(t, "a check during the outage", func() error {
		if !strings.Contains(f.Nodes[0].Log()+f.Nodes[1].Log(), "cannot revalidate SSO sessions") {
			return errors.New("none yet")
		}
		return nil
	})
	f.idp.Disable("bob")
	f.idp.Down(false)
	left := time.Now()
	call[string](bob, "says", ".door", "Your session has expired")
	for via, home := range homes {
		clustertest.Until(t, "the end of the terminal's session", func() error {
			if out, err := f.terminal(t, home, nil, "account", "whoami"); err == nil {
				return fmt.Errorf("via %s it is still %s", via, out)
			}
			return nil
		})
	}
	t.Logf("bob was out on all devices after %v", time.Since(left).Round(time.Second))
	call[bool](ann, "writeIn", ".talk", "Still here")
	call[string](ann, "says", ".talk", "Still here")
	if _, reused := f.idp.Refreshes("ann"); reused > 0 {
		t.Errorf("%d refresh tokens were used twice", reused)
	}

	console := open(browser, t, f.url+"/console", laptop())
	console.once("the console's door", `document.querySelector(".providers")`)
	console.shot("company console")
	console.continueAs("ann", ".con")
	call[bool](console, "press", "nav a", "Security")
	call[string](console, "says", "main", "which also manages two-factor sign-in")
}

// TestLinkOwnAccount: a user for whom SCIM has created a second account links the original account instead.
func TestLinkOwnAccount(t *testing.T) {
	t.Parallel()
	f := newSSOCluster(t, 2, true)
	f.idp.Set("bob", ssotest.Claims{"name": "Robert Bartholomew Ito-Featherstonehaugh", "email": "robert.bartholomew.ito.featherstonehaugh@tea.example.org"})
	out, err := f.terminal(t, t.TempDir(), nil, "user", "add", "rob", "--link", "--token", f.AdminToken(t))
	_, ticket, found := strings.Cut(out, "#reset=")
	if err != nil || !found {
		t.Fatalf("%s: %v", out, err)
	}
	bob := open(fullChromium(t), t, f.url+"/#ticket="+strings.Fields(ticket)[0], phone())
	call[bool](bob, "press", ".meb")
	call[bool](bob, "press", ".rows a", "Single sign-on")
	bob.logInAfter(`person.press(".page .btn", "Continue with Kettle & Leaf")`, "bob", "dialog[open]")
	call[string](bob, "says", "dialog", "already has a separate account")
	accessible(bob)
	bob.shot("link own account")
	bob.logInAfter(`person.press("dialog .btn.main", "Link accounts")`, "bob", ".meb")
	out, err = f.terminal(t, t.TempDir(), nil, "user", "unlink-sso", "rob", "--apply", "--token", f.AdminToken(t))
	if err != nil || !strings.Contains(out, "staff:bob") {
		t.Fatalf("%s: %v", out, err)
	}
	call[string](bob, "says", ".door", "Your session has expired")
}

// TestSSOAfterACrash: the next leader goes on with the checks, by the token that the last one has stored.
func TestSSOAfterACrash(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: too slow for CI, which has TestSSO; set CHATNODE_SLOW=1")
	}
	t.Parallel()
	f, home := newSSOCluster(t, 3, true), t.TempDir()
	confirm := func(line string) { f.idp.Confirm(t, strings.TrimPrefix(line, "and enter the code "), "bob", true) }
	if out, err := f.terminal(t, home, confirm, "login", "--sso"); err != nil {
		t.Fatalf("%s: %v", out, err)
	}
	const checked = `chatnode_company_events_total{event="check_passed"`
	var leader *clustertest.Node
	clustertest.Until(t, "the first check", func() error {
		for _, leader = range f.Nodes {
			if metrics, _ := f.Get("http://"+leader.Debug+"/metrics", ""); bytes.Contains(metrics, []byte(checked)) {
				return nil
			}
		}
		return errors.New("none yet")
	})
	// The count comes before the new token is stored, and a later write to the same group after it.
	if out, err := f.terminal(t, home, nil, "account", "email", "bob@example.com"); err != nil {
		t.Fatalf("%s: %v", out, err)
	}
	leader.Kill(t)
	clustertest.Until(t, "a check by the next leader", func() error {
		if granted, reused := f.idp.Refreshes("bob"); granted < 2 || reused > 0 {
			return fmt.Errorf("%d tokens were granted, %d used twice", granted, reused)
		}
		return nil
	})
}
