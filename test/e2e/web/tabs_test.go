//go:build e2e

package web

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestTabs: tabs of one browser work side by side. They share what is being written, send each text
// once, also that of a tab that was closed, and sign out together.
func TestTabs(t *testing.T) {
	t.Parallel()
	c, n, one := withAnn(t)
	post(t, c, n, "bob", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "ann", "text": "Tea?"})
	call[bool](one, "open", "bob")
	two, three := one.tab(n.URL()+"/c/d~ann~bob"), one.tab(n.URL()+"/c/d~ann~bob")

	call[bool](two, "write", "my first")
	call[[]string](two, "sees", 1, "my") // nothing else orders the texts of two tabs
	call[bool](one, "write", "my second")
	call[[]string](one, "sees", 2, "my")
	call[bool](one, "type", ".composer textarea", "half a word")
	call[string](two, "holds", "half a word")
	call[bool](one, "write", "my third")
	call[string](two, "holds", "")

	call[[]string](three, "sees", 3, "my")
	n.Kill(t)
	call[string](three, "says", ".now", "Reconnecting…")
	call[bool](three, "write", "my last")
	call[string](three, "says", ".now", "1 message is waiting to be sent")
	call[bool](three, "keeps", "my last")
	three.close()
	n.Start(t)
	want := []string{"my first", "my second", "my third", "my last"}
	for _, p := range []*person{one, two} {
		if d := cmp.Diff(want, call[[]string](p, "sees", 4, "my")); d != "" {
			t.Errorf("a tab shows other texts:\n%s", d)
		}
	}

	call[bool](one, "press", ".meb", "")
	call[bool](one, "press", ".rowb", "Sign out")
	call[bool](one, "press", "dialog button", "Sign out")
	call[string](one, "says", "h1", "Sign in")
	call[string](two, "says", ".note", "You have signed out.")
	call[bool](two, "keepsNothing")
}
