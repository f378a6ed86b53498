//go:build e2e

package web

import (
	"regexp"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestDevWelcome follows the two links that chatnode dev prints.
func TestDevWelcome(t *testing.T) {
	t.Parallel()
	browser := chromium(t)
	n := clustertest.New(t, clustertest.Config{}).AddWith(t, "dev")
	n.Start(t)
	links := regexp.MustCompile(`\S+#ticket=\S+`).FindAllString(n.Log(), -1)
	if len(links) != 2 {
		t.Fatalf("it says\n%s\nwant 2 links", n.Log())
	}
	ann := open(browser, t, links[0], laptop())
	for selector, text := range map[string]string{".at.me": "@ann", ".msg em": "the same order", ".msg img": "", ".reactions": "🍵", ".replies": "1 reply"} {
		call[string](ann, "says", selector, text)
	}
	ann.shot("welcome")

	call[bool](ann, "write", "Is there tea?")
	call[[]string](ann, "sees", 1, "Is there tea?")
	bob := open(browser, t, links[1], phone())
	call[bool](bob, "write", "There is")
	call[string](ann, "says", ".mine .ticks.read", "") // by all, since the guide has left
	bob.shot("welcome on a phone")

	ann.follow(n.URL() + "/#settings/password")
	call[string](ann, "says", "form", "You have no password yet")
	call[bool](ann, "fill", "#new", "correct horse")
	call[bool](ann, "press", "form .btn", "Set password")
	call[string](ann, "says", "form", "Current password")
	ann.follow(n.URL() + "/console")
	call[string](ann, "says", ".verdict", "")
}
