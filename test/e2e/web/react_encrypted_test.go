//go:build e2e

package web

import (
	"testing"

	"github.com/chromedp/cdproto/emulation"
)

// reactEncrypted uses an encrypted conversation on a touch screen.
func reactEncrypted(t *testing.T, s *reactSite, eve *person) {
	t.Helper()
	tap := func(selector, text string) { t.Helper(); call[bool](eve, "press", selector, text) }
	check := func() {
		t.Helper()
		call[string](eve, "says", ".chatnode-reaction[aria-pressed=true]", "👍 1")
		call[string](eve, "says", "[data-state=sent] .chatnode-quote", "A classified question")
		call[string](eve, "says", "[data-state=sent] .chatnode-text", "A classified answer")
		inPage[string](eve, "photo", ".chatnode-photo")
		eve.shot("react encrypted")
		tap(".chatnode-photo:first-child", "")
		inPage[string](eve, "photo", ".chatnode-viewer")
		call[bool](eve, "swipe", ".chatnode-stage", -120, 0)
		call[string](eve, "says", ".chatnode-viewer h2", "classified-2.png")
		call[bool](eve, "swipe", ".chatnode-stage", 0, 120)
		call[bool](eve, "gone", ".chatnode-viewer")
		call[bool](eve, "fill", "textarea", "A classified draft")
		run[bool](eve, `dispatchEvent(new Event("pagehide"))`)
		if leaks := inPage[[]string](eve, "leaks"); len(leaks) > 0 {
			t.Errorf("plaintext was stored or sent: %q", leaks)
		}
		noFaults(eve)
	}
	eve.resize(phone())
	command(eve, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: true})
	eve.visit(s.url + "/encrypted")
	call[string](eve, "says", ".chatnode-chat", "")
	inPage[bool](eve, "begin")
	tap(".chatnode-item", "fay")
	tap(".chatnode-actions", "")
	call[string](eve, "says", "[role=menu]", "")
	eve.shot("react touch menu")
	tap("dialog button", "👍")
	call[string](eve, "says", ".chatnode-reaction", "👍 1")
	tap(".chatnode-actions", "")
	tap("[role=menuitem]", "Quote")
	call[bool](eve, "fill", "textarea", "A classified answer, see https://classified.invalid/ and ask @classified")
	inPage[string](eve, "attach", "classified-1.png")
	inPage[string](eve, "attach", "classified-2.png")
	tap(".chatnode-send", "")
	check()

	s.enter(eve, "/encrypted", "fay")
	check()
}
