//go:build e2e

package web

import (
	_ "embed"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var (
	//go:embed testdata/checks.js
	checksJS string
	//go:embed testdata/older.js
	olderJS string
)

// check calls a function of testdata/checks.js.
func (p *person) check(state, function string) {
	p.t.Helper()
	for _, fault := range run[[]string](p, "if (!globalThis.checks) {"+checksJS+"} checks."+function) {
		p.t.Errorf("%s: %s", state, fault)
	}
	p.shot(p.t.Name() + " " + state)
}

func TestOlderBrowser(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	fill(t, c, 500)
	ask(ann, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: olderJS})
	ann.visit(n.URL() + "/c/orders")
	call[[]string](ann, "sees", 1, "order")
	call[bool](ann, "write", "tea https://example.org", "more", "and more")
	call[[]string](ann, "sees", 1, "and more")
	call[bool](ann, "menu", "tea")
	ann.check("menu", "menu()")
	call[bool](ann, "key", ".menu", "Escape")
	call[bool](ann, "press", `.composer [aria-label="Emoji"]`, "")
	ann.check("emoji", "menu()")
	call[bool](ann, "key", ".menu", "Escape")
	ann.check("long draft", "longDraft()")
	ann.check("history", "history(flick)")
}

// TestPhone goes through the page on a touch screen, upright and on its side, with long names everywhere.
func TestPhone(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	n, sideways := c.Nodes[0], window{width: 740, height: 300}
	ann := open(chromium(t), t, "about:blank", sideways)
	command(ann, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: true})
	ann.visit(n.URL())
	call[string](ann, "says", "h1", "Sign in")
	ann.check("sign in", `unreachable("form :is(input, button)")`)
	ann.resize(phone())
	call[bool](ann, "register", "ann")
	long := strings.Repeat("w", 60)
	members := []map[string]string{{"user": "ann", "role": "owner"}}
	post(t, c, n, long, "/v1/conversations", id(1), map[string]any{"conv": "tea", "kind": "group", "title": long, "members": members})
	post(t, c, n, long, "/v1/conversations/tea/messages", id(2), map[string]any{"text": "Sencha " + long})
	post(t, c, n, long, "/v1/conversations/d~ann~"+long+"/messages", id(3), map[string]any{"to": "ann", "text": "Tea?"})
	step := func(state, button, text, shows string) {
		t.Helper()
		call[bool](ann, "press", button, text)
		call[string](ann, "says", shows, "")
		ann.check(state, "sizes()")
	}
	call[string](ann, "says", ".conv", "Tea?")
	step("new", `[aria-label="New conversation"]`, "", "dialog[open]")
	call[bool](ann, "press", "dialog .seg button", "Group")
	call[bool](ann, "fill", "#people", "www")
	call[string](ann, "says", ".found button", "www")
	ann.check("found", "sizes()")
	step("picked", ".found button", long, ".pills button")
	call[bool](ann, "press", "dialog button", "Cancel")
	step("conversation", ".conv", "Sencha", ".msg")

	ann.resize(sideways)
	call[bool](ann, "menu", "Sencha")
	ann.check("menu", "menu()")
	call[bool](ann, "press", ".menu button", "Select text")
	if got := run[string](ann, "getSelection().toString().trim()"); got != "Sencha "+long {
		t.Errorf("Select text selects %q", got)
	}
	ann.resize(phone())

	// The Send button appears under the finger that starts a recording.
	equip(ann)
	call[bool](ann, "speak")
	call[bool](ann, "pressLabel", "Delete", ".recorder")

	// The keyboard of an iPhone shrinks the visual viewport only.
	const keyboard = `Object.defineProperty(visualViewport, "height", { value: 400 }); visualViewport.dispatchEvent(new Event("resize"));`
	if bottom := run[float64](ann, keyboard+`person.find(".composer").getBoundingClientRect().bottom`); bottom > 400 {
		t.Errorf("the box ends at %v px, below a keyboard that begins at 400", bottom)
	}

	ann.visit(n.URL() + "/c/tea/search")
	call[bool](ann, "fill", ".find input", "sencha")
	step("search", ".find input", "", ".hits button")
	call[bool](ann, "press", ".main-page .back", "")
	step("details", ".who", "", ".hero")
	step("group settings", ".hero button", "Settings", "dialog[open]")
	call[bool](ann, "press", "dialog button", "Cancel")
	step("invitation", ".side .rowb", "Invite links", "dialog[open]")
	call[bool](ann, "press", "dialog button", "Done")
	call[bool](ann, "gone", "dialog")
	call[bool](ann, "showList")
	step("profile", ".meb", "", ".rowb")
	for _, name := range []string{"Notifications", "Devices", "Password", "Appearance"} {
		step(name, ".rowb", name, ".page h2")
		call[bool](ann, "press", ".page .back")
	}
	ann.visit(n.URL() + "/c/tea")
	call[string](ann, "says", ".msg", "")
	call[bool](ann, "announces", ".talk > p.sr[aria-live]", "") // it is downloaded together with the keyboard shortcuts
	call[bool](ann, "key", ".who", "?")
	step("keys", "dialog[open] h2", "", "dialog kbd")
}
