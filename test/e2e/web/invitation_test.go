//go:build e2e

package web

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// invitationLink has a user make a group, and returns a link to it.
func invitationLink(t *testing.T, c *clustertest.Cluster, by string, conv chat.ConvID, title string, uses int) string {
	t.Helper()
	host := program(t, c, by)
	defer func() { _ = host.Close() }()
	if _, err := host.Create(t.Context(), client.Conversation{Conv: conv, Title: title}); err != nil {
		t.Fatal(err)
	}
	made, err := host.Invite(t.Context(), client.Invitation{Conv: conv, Uses: uses, Member: true})
	if err != nil {
		t.Fatal(err)
	}
	return c.Nodes[0].URL() + "/#join=" + string(conv) + "/" + made.Code
}

// givePicture makes the icon of the app a user's picture.
func givePicture(t *testing.T, c *clustertest.Cluster, user string) {
	t.Helper()
	icon, err := c.Get(c.Nodes[0].URL()+"/icons/192.png", "")
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPut, c.Nodes[0].URL()+"/v1/profile/picture", bytes.NewReader(icon))
	r.Header.Set("Authorization", "Bearer "+c.Token(t, user))
	r.RequestURI, r.Close = "", true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		t.Fatalf("the picture of %s: %s", user, answer.Status)
	}
}

// follow opens a link in a new document, as a press in another program does.
func (p *person) follow(link string) {
	p.t.Helper()
	p.visit("about:blank")
	p.visit(link)
}

func (p *person) makeAccountAndJoin(name string) {
	p.t.Helper()
	call[bool](p, "fill", "#name", name)
	call[bool](p, "fill", "#password", "correct horse")
	call[bool](p, "press", ".btn.main", "Create account and join")
}

func (p *person) signOut() {
	p.t.Helper()
	call[bool](p, "showList")
	call[bool](p, "press", ".meb", "")
	call[bool](p, "press", ".rowb", "Sign out")
	call[bool](p, "press", "dialog button", "Sign out")
	call[bool](p, "keepsNothing")
}

// TestFirstMinutes: on a node with the default settings, links bring people without accounts into groups.
func TestFirstMinutes(t *testing.T) {
	t.Parallel()
	browser, c := chromium(t), clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-inviters", "everyone"}})
	giveName(t, c, "ida", "Ida Lindqvist")
	givePicture(t, c, "ida")
	once := invitationLink(t, c, "ida", "tasting", "Winter tasting", 1)
	ann, priya := open(browser, t, once, laptop()), open(browser, t, "about:blank", phone())

	step := func(name string, run func(ann, priya *person)) {
		if !t.Run(name, func(t *testing.T) { run(within(t, ann), within(t, priya)) }) {
			t.FailNow()
		}
	}
	step("the link says who invites to what", func(ann, _ *person) {
		call[string](ann, "says", "h1", "Winter tasting")
		call[string](ann, "says", ".by", "Ida Lindqvist (ida) invited you")
		ann.reload() // the link is no longer in the address, and still holds
		call[string](ann, "says", ".by", "invited you")
		call[string](ann, "says", ".by img", "")
		accessible(ann)
		ann.shot("invitation")
		ann.makeAccountAndJoin("Ida Other")
		call[string](ann, "says", ".field.wrong", "username is taken")
		ann.makeAccountAndJoin("Änn Berg")
		call[string](ann, "says", ".who", "2 members")
		call[string](ann, "says", ".list .bar", "Änn Berg")
	})
	step("an ended link says whom to ask", func(_, priya *person) {
		priya.follow(once)
		call[string](priya, "says", "form", "Ask Ida Lindqvist (ida) for a new one")
		accessible(priya)
		priya.shot("invitation ended")
		priya.follow(once[:len(once)-3])
		call[string](priya, "says", "form", "The link may also be incomplete")
	})
	step("a newcomer brings in a colleague", func(ann, priya *person) {
		call[bool](ann, "press", `[aria-label="New conversation"]`, "")
		call[bool](ann, "press", ".seg button", "Group")
		call[bool](ann, "fill", "#title", "Lunch")
		call[bool](ann, "press", "dialog button", "Create group")
		call[bool](ann, "press", ".void button", "Invite link")
		call[bool](ann, "press", "dialog button", "Create link")
		priya.follow(call[string](ann, "filled", "#link"))
		call[bool](ann, "press", "dialog button", "Done")
		call[string](priya, "says", ".by", "Änn Berg (ann) invited you")
		priya.shot("invitation on a phone")
		priya.makeAccountAndJoin("Priya Raman")
		call[bool](priya, "write", "Hello from the phone")
		call[[]string](ann, "sees", 1, "Hello from the phone")
		call[string](ann, "says", ".msg .name", "Priya Raman")
	})
	step("who is signed in is asked first", func(ann, _ *person) {
		link := invitationLink(ann.t, c, "ida", "books", "Book club", 5)
		ann.visitInPlace(c.Nodes[0].URL()+"/", link)
		call[string](ann, "says", "dialog", "Ida Lindqvist (ida) invited you")
		accessible(ann)
		ann.shot("join")
		call[bool](ann, "press", "dialog button", "Join")
		call[string](ann, "says", ".who", "Book club")
		ann.follow(once) // it has ended, and ann is a member
		call[string](ann, "says", ".who", "Winter tasting")
		if address := run[string](ann, "location.href + JSON.stringify(history.state)"); strings.Contains(address, "join") {
			ann.t.Errorf("the link stays: %s", address)
		}
	})
	step("I have an account", func(_, priya *person) {
		priya.signOut()
		priya.follow(invitationLink(priya.t, c, "ida", "runs", "Running", 5))
		call[bool](priya, "press", "form a", "Sign in")
		call[bool](priya, "fill", "#user", "priya")
		call[bool](priya, "fill", "#password", "correct horse")
		call[bool](priya, "press", ".btn.main", "Sign in and join")
		call[string](priya, "says", ".who", "Running")
	})
}

// visitInPlace shows a page, and then pastes a link into the same tab that differs only behind the #.
func (p *person) visitInPlace(page, link string) {
	p.t.Helper()
	p.follow(page)
	call[string](p, "says", ".list", "")
	p.replaceDocument(fmt.Sprintf("location.href = %q", link))
}

func (p *person) reload() {
	p.t.Helper()
	p.replaceDocument("location.reload()")
}

// replaceDocument runs a script that loads another document, and waits for that.
func (p *person) replaceDocument(script string) {
	p.t.Helper()
	run[any](p, "setTimeout(() => "+script+"), 0")
	stalled := time.Tick(stallAfter)
	clustertest.Until(p.t, "another document", func() error {
		select {
		case <-stalled:
			p.resumePainting(p.t.Context())
		default:
		}
		fresh, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool](`!globalThis.person && document.readyState === "complete"`))
		if err == nil && !fresh {
			obstacle, _ := chromedp.Run(p.ctx, chromedp.Evaluate[string]("driver.obstacle"))
			err = fmt.Errorf("not yet: %s", obstacle)
		}
		return err
	})
	p.attach()
}
