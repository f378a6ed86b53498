//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/client"
)

// reactHostPage checks that the kit leaves the application's state, styles, theme and dialog alone.
func reactHostPage(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "host", "An offer")
	sendAs(t, bob, client.Message{Conv: "host", Text: "Thirty-five?"})
	ann.visit(s.url + "/host")
	call[string](ann, "says", "#badge", "No conversations")
	call[bool](ann, "fill", "#address", "21 Oak Street")
	call[bool](ann, "press", "button", "Sign in")
	call[string](ann, "says", "#badge", "Has conversations")
	call[string](ann, "says", ".chatnode-message", "Thirty-five?")
	style := func(selector, property, want string) {
		t.Helper()
		if got := run[string](ann, `getComputedStyle(document.querySelector("`+selector+`")).`+property); got != want {
			t.Errorf("%s of %s = %s, want %s", property, selector, got, want)
		}
	}
	style(".offer", "padding", "16px")
	run[bool](ann, `document.documentElement.classList.toggle("dark")`)
	style(".chatnode-chat", "colorScheme", "dark")
	// A wrapper that chooses the other theme replaces the defaults, but keeps the application's own color.
	run[any](ann, `document.documentElement.style.setProperty("--chatnode-text", "rgb(124, 45, 18)"); document.body.dataset.chatnodeTheme = "light"`)
	style(".chatnode-chat", "backgroundColor", "rgb(255, 255, 255)")
	style(".chatnode-chat", "color", "rgb(124, 45, 18)")
	run[any](ann, `document.documentElement.style.removeProperty("--chatnode-text"); delete document.body.dataset.chatnodeTheme`)

	// Each Escape closes only the innermost part.
	call[bool](ann, "press", ".chatnode-message button", "Reply")
	call[string](ann, "focused", "Write a reply")
	call[bool](ann, "press", threadPane+" .chatnode-actions", "")
	call[string](ann, "says", ".chatnode-menu", "Copy text")
	call[bool](ann, "key", "", "Escape")
	call[bool](ann, "gone", ".chatnode-menu")
	call[bool](ann, "key", threadPane+" textarea", "Escape")
	call[bool](ann, "gone", threadPane)

	for _, action := range []string{"Block", "Unblock"} {
		call[bool](ann, "press", ".chatnode-more", "")
		call[bool](ann, "press", "[role=menuitem]", action)
		if action == "Block" {
			call[bool](ann, "press", "dialog [data-danger]", action)
			call[bool](ann, "gone", "dialog")
			if _, err := bob.Send(t.Context(), client.Message{To: "ann", Text: "Hello?"}); err == nil {
				t.Error("bob can still write to ann")
			}
		}
	}

	call[bool](ann, "press", "button", "Sign out")
	call[bool](ann, "gone", ".chatnode-message, .chatnode-item")
	if address := call[string](ann, "filled", "#address"); address != "21 Oak Street" {
		t.Errorf("the application's form has %q", address)
	}
	call[bool](ann, "key", "#address", "Escape")
	call[string](ann, "says", "p", "The dialog is closed")
}
