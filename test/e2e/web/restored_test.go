//go:build e2e

package web

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestPagesAfterARestore: the laptop is signed in before the backup and stays so. The phone signs in after it, so it has to
// do that again, and finds the lost messages in what it has stored.
func TestPagesAfterARestore(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	post(t, c, n, "ann", "/v1/conversations", id(1), map[string]any{
		"conv": "tea", "kind": "group", "title": "Tea at four", "members": []map[string]string{{"user": "bob", "role": "writer"}},
	})
	call[bool](ann, "press", ".conv", "Tea at four")
	call[bool](ann, "write", "say: kept")
	call[[]string](ann, "sees", 1, "say")
	backup := c.Backup(t)

	mobile := open(chromium(t), t, n.URL()+"/c/tea", phone())
	signIn := func() {
		call[bool](mobile, "fill", "#user", "ann")
		call[bool](mobile, "fill", "#password", "correct horse")
		call[bool](mobile, "press", "form .btn.main", "Sign in")
	}
	signIn()
	call[bool](ann, "write", "say: I will bring the <b>scones</b>")
	call[[]string](ann, "sees", 2, "say")
	post(t, c, n, "bob", "/v1/conversations/tea/messages", id(2), map[string]any{"text": "say: and I the jam"})
	for _, p := range []*person{ann, mobile} {
		call[bool](p, "keeps", "and I the jam", `"cluster"`)
	}
	call[bool](ann, "choose", "and I the jam", "Reply")
	call[bool](ann, "type", ".composer textarea", "a draft")
	n.Restore(t, backup, func() {
		for i := range 3 {
			post(t, c, n, "bob", "/v1/conversations/tea/messages", id(10+i), map[string]any{"text": fmt.Sprint("say: new ", i)})
		}
	})

	call[string](ann, "says", ".restored", "2 messages that the server has lost")
	accessible(ann)
	ann.shot("restored")
	ann.visit(n.URL() + "/c/tea") // nothing is forgotten before she has chosen
	call[string](ann, "says", ".restored li", "and I the jam")
	call[bool](ann, "press", ".restored button", "Resend 1 message")
	want := []string{"say: kept", "say: new 0", "say: new 1", "say: new 2", "say: I will bring the <b>scones</b>"}
	if diff := cmp.Diff(want, call[[]string](ann, "sees", len(want), "say")); diff != "" {
		t.Errorf("the laptop (-want +got):\n%s", diff)
	}
	call[string](ann, "holds", "a draft")
	if run[bool](ann, `!!document.querySelector(".context:not(.other)")`) {
		t.Error("the draft still answers a number that is another message's now")
	}

	call[string](mobile, "says", ".door", "Your session has expired")
	signIn()
	call[string](mobile, "says", ".restored li", "and I the jam")
	mobile.shot("restored phone")
	call[bool](mobile, "press", ".restored button", "Resend 1 message") // which is there once all the same
	call[bool](mobile, "write", "say: the last")
	want = append(want, "say: the last")
	for _, p := range []*person{ann, mobile} {
		if diff := cmp.Diff(want, call[[]string](p, "sees", len(want), "say")); diff != "" {
			t.Errorf("in the end (-want +got):\n%s", diff)
		}
	}
}
