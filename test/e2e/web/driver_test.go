//go:build e2e

package web

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// isObstructed starts an action, and waits until the driver reports the obstacle. The promise `action` resolves if the action succeeds later.
func (p *person) isObstructed(action, obstacle string) {
	p.t.Helper()
	if !run[bool](p, fmt.Sprintf(`globalThis.action = %s;
		Promise.race([action.then(() => false), driver.until(() => driver.obstacle.includes(%q))])`, action, obstacle)) {
		p.t.Fatalf("%s succeeded, want the obstacle %q", action, obstacle)
	}
}

// TestObstructedPage is the negative control of the browser tests: they cannot use a web client that a person could not use.
func TestObstructedPage(t *testing.T) {
	t.Parallel()
	url := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}}).Nodes[0].URL()
	ann := open(chromium(t), t, "about:blank", laptop())
	for name, css := range map[string]string{
		"no pointer events": `* { pointer-events: none !important }`,
		"transparent layer": `body::after { content: ""; position: fixed; inset: 0; z-index: 1000 }`,
	} {
		t.Run(name, func(t *testing.T) {
			ann := within(t, ann)
			ann.follow(url)
			for _, action := range []string{`person.fill("#user", "ann")`, `person.press("form a", "Create account")`} {
				run[any](ann, fmt.Sprintf("document.adoptedStyleSheets = [new CSSStyleSheet()]; document.adoptedStyleSheets[0].replaceSync(%q)", css))
				ann.isObstructed(action, "the pointer hits")
				call[string](ann, "says", "h1", "Sign in")
				run[any](ann, "document.adoptedStyleSheets = []; action")
			}
			call[string](ann, "says", "h1", "Create account")
		})
	}
}

// TestDriver checks each rule of browsertest/driver.js on a page of its own.
func TestDriver(t *testing.T) {
	t.Parallel()
	p := open(chromium(t), t, "data:text/html,<!doctype html><body>", laptop())
	run[any](p, `for (const type of ["click", "input", "keydown"])
		addEventListener(type, (event) => events.push((event.isTrusted ? "" : "scripted ") + type + " " + event.target.id))`)
	show := func(html string) {
		run[any](p, fmt.Sprintf("globalThis.events = []; document.body.innerHTML = %q", html))
	}
	wantEvents := func(html, want string) {
		t.Helper()
		if got := run[string](p, `events.join(", ")`); got != want {
			t.Errorf("%s received %q, want %q", html, got, want)
		}
	}

	const button, farButton = `<button id=go>Go</button>`, `<p style="height: 2000px"></p><button id=go>Go</button>`
	// A CSS animation would not do: on a busy machine, two frames can show the same moment of it.
	const moveInEachFrame = `<img src="data:," onerror="(function move(b, x) {
		b.style.marginLeft = x % 300 + 'px'; if (b.isConnected) requestAnimationFrame(() => move(b, x + 1)) })(go, 0)">`
	for html, obstacle := range map[string]string{
		button + button:                          "2 visible and enabled",
		`<button disabled>Go</button>`:           "0 visible and enabled",
		`<button aria-disabled=true>Go</button>`: "0 visible and enabled",
		`<div inert>` + button:                   "0 visible and enabled",
		`<div hidden>` + button:                  "0 visible and enabled",
		`<div style="opacity: 0">` + button:      "transparent",

		`<div style="height: 50px; overflow: hidden">` + farButton:                             "the pointer hits",
		button + moveInEachFrame:                                                               "moving",
		`<style>body:hover::after { content: ""; position: fixed; inset: 0 }</style>` + button: "the pointer hits",
	} {
		show(html)
		run[bool](p, `driver.until(() => !document.images.length || !!go.style.marginLeft)`) // the movement starts with the image's error
		p.isObstructed(`person.press("button")`, obstacle)
		wantEvents(html, "")
		show(`<div style="height: 50px; overflow: auto">` + farButton)
		run[any](p, "action")
		wantEvents("the button after "+html, "click go")
	}

	show(`<button id=old onmousedown="this.outerHTML = '` + button + `'">Go</button>`)
	call[bool](p, "press", "button")
	p.holds(`events.filter((event) => event === "click go").length === 1`)

	show(`<button id=go onmousedown="this.style.marginTop = '100px'">Go</button>`)
	call[bool](p, "press", "button")
	wantEvents("the page with a layout shift", "click go")

	show(`<input id=field value=old><select id=list><option>a<option>b</select>`)
	call[bool](p, "fill", "input", "new")
	call[bool](p, "key", "", "s")
	call[bool](p, "pick", "select", "b")
	wantEvents("the form", "click field, input field, keydown field, input field, scripted input list")
	writer{person: p}.expects("input, select", "e.value", "news|b")

	show(`shown <b hidden>secret</b><b style="visibility: hidden">secret</b><b style="opacity: 0">secret</b>` +
		`<p style="height: 0; overflow: hidden"><b>secret</b></p>` +
		`<b style="color: transparent">secret</b><b style="color: oklch(50% 0 0 / 0)">secret</b><b style="font-size: 0">secret</b>` +
		`<b style="clip-path: inset(50%)">secret</b><details><summary>too</summary><b>secret</b></details>`)
	if got := call[string](p, "says", "body"); got != "shown too" {
		t.Errorf("the visible text is %q, want %q", got, "shown too")
	}
	if run[bool](p, `!!(person.find("body", "secret") ?? person.find("b:not([style*=color])"))`) {
		t.Error("hidden text was found")
	}
}
