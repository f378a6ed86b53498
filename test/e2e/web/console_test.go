//go:build e2e

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// signInWithToken opens the console from its sign-in page.
func signInWithToken(p *person, token string) {
	p.t.Helper()
	call[bool](p, "press", ".btn", "Use a token")
	call[bool](p, "fill", "#token", token)
	call[bool](p, "press", ".btn.main", "Open the console")
}

// fitsLongValues checks that a table that is too wide for a phone scrolls by itself, and does not widen the page.
func fitsLongValues(p *person, name string) {
	p.t.Helper()
	call[string](p, "says", "main .data tbody tr", "")
	p.resize(phone())
	excess := run[int](p, `(() => {
		const added = [...document.querySelectorAll("tbody tr:first-child > *")].map((cell) => cell.appendChild(new Text("w".repeat(64))));
		const { scrollWidth, clientWidth } = document.documentElement;
		for (const text of added) text.remove();
		return scrollWidth - clientWidth;
	})()`)
	if excess > 0 {
		p.t.Errorf("with long values in its tables, %s is %d px too wide for a phone", name, excess)
	}
	p.resize(p.window)
}

// An operator goes through all pages, and ends the session of a device that was lost. Its page says so.
func TestConsole(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	ops := open(chromium(t), t, n.URL()+"/console", laptop())
	signInWithToken(ops, c.AdminToken(t))
	call[string](ops, "says", ".verdict", "Every Raft group has all its replicas.")
	for _, path := range []string{"", "/nodes/n1", "/groups", "/traffic", "/conversations", "/files", "/events", "/channels", "/scim", "/people"} {
		call[bool](ops, "press", `:is(nav, .stack th) a[href="/console`+path+`"]`, "")
		accessible(ops)
	}
	for _, path := range []string{"", "/nodes/n1", "/groups", "/events", "/people"} {
		call[bool](ops, "press", `:is(nav, .stack th) a[href="/console`+path+`"]`, "")
		fitsLongValues(ops, "/console"+path)
	}
	call[bool](ops, "press", ".acts button", "Manage…")
	call[bool](ops, "press", ".steps button", "Reset password…")
	call[bool](ops, "press", "dialog button", "Create link")
	if link := call[string](ops, "filled", "dialog textarea"); !strings.HasPrefix(link, n.URL()+"/#reset=cnt_") {
		t.Errorf("the link for a new password is %q", link)
	}
	call[bool](ops, "press", "dialog button", "Done")
	call[bool](ops, "gone", "dialog")
	call[bool](ops, "press", ".acts button", "Manage…")
	call[bool](ops, "press", ".steps button", "Sessions…")
	call[string](ops, "says", "dialog td", "Revoke")
	accessible(ops)
	call[bool](ops, "press", "dialog td button", "Revoke")
	call[string](ops, "says", "dialog", "This user has no sessions.")
	call[string](ann, "says", ".note", "Your session has expired")
	call[bool](ops, "press", "dialog button", "Done")
	call[bool](ops, "gone", "dialog")
	call[bool](ops, "press", ".acts button", "Manage…")
	call[bool](ops, "press", ".steps button", "Disable…")
	call[bool](ops, "press", "dialog button", "Disable")
	call[string](ops, "says", "tbody", "Disabled")

	// A reader sees the same, and nothing to press that the node would refuse.
	call[bool](ops, "press", ".foot button", "Leave the console")
	signInWithToken(ops, c.RoleToken(t, auth.RoleRead))
	call[string](ops, "says", ".foot", "Role: read")
	call[string](ops, "says", "tbody", "Disabled")
	ops.shot("console of a reader")
	if got := run[string](ops, `[...document.querySelectorAll("main button")].map(driver.visibleText).join()`); got != "View…" {
		t.Errorf("a reader has the buttons %q", got)
	}
	call[bool](ops, "press", ".acts button", "View…")
	if got := call[string](ops, "says", ".steps", ""); got != "Sessions…" {
		t.Errorf("a reader has the actions %q", got)
	}
}

// The language can be chosen before and after signing in. The console downloads only its own catalog of that language.
func TestConsoleLanguage(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	ops := open(chromium(t), t, c.Nodes[0].URL()+"/console", laptop())
	expect := func(want string) {
		t.Helper()
		got := run[string](ops, `[document.documentElement.lang, document.documentElement.dir,
			...performance.getEntriesByType("resource").flatMap(({ name }) => name.split("/locales/").slice(1))].join(" ")`)
		if got != want {
			t.Errorf("language, direction and catalogs = %q, want %q", got, want)
		}
	}
	choose := func(language string) {
		t.Helper()
		call[string](ops, "says", "#language", "Deutsch")
		ops.replaceDocument(fmt.Sprintf("person.pick('#language', %q)", language))
	}
	call[string](ops, "says", "h1", "Console")
	expect("en ltr")

	choose("de")
	call[bool](ops, "press", ".btn", "Token verwenden")
	expect("de ltr console/de.json")
	call[bool](ops, "fill", "#token", "wrong")
	call[bool](ops, "press", ".btn.main", "Konsole öffnen")
	call[string](ops, "says", ".error", "Ungültiges Token.")
	inspect(ops, "console sign-in in German")
	call[bool](ops, "fill", "#token", c.AdminToken(t))
	call[bool](ops, "press", ".btn.main", "Konsole öffnen")
	call[string](ops, "says", ".verdict", "Fehlerfrei")
	inspect(ops, "console in German")

	choose("ar")
	call[string](ops, "says", ".verdict", "سليم")
	expect("ar rtl console/ar.json")
	inspect(ops, "console in Arabic")
}
