//go:build e2e

package web

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestLateAnswers: what somebody types into a form stays when the form's present values come
// only then, and saving it leaves the other fields as they were.
func TestLateAnswers(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)

	profile := func(name string) {
		t.Helper()
		call[bool](ann, "press", ".meb", "")
		call[bool](ann, "fill", "#name", name)
	}
	save := func() {
		t.Helper()
		call[bool](ann, "press", ".btn.main", "Save")
		call[string](ann, "says", ".note.ok", "Saved")
	}
	profile("Ann")
	call[bool](ann, "fill", "#about", "Likes tea")
	save()
	ann.visit(n.URL() + "/")
	call[bool](ann, "hold", "/v1/profile")
	profile("Anna")
	call[bool](ann, "answer")
	save()
	ann.visit(n.URL() + "/")
	call[bool](ann, "press", ".meb", "")
	for field, want := range map[string]string{"#name": "Anna", "#about": "Likes tea"} {
		if got := call[string](ann, "filled", field); got != want {
			t.Errorf("%s has %q, want %q", field, got, want)
		}
	}

	members := []map[string]string{{"user": "bob", "role": "owner"}, {"user": "ann", "role": "owner"}}
	post(t, c, n, "bob", "/v1/conversations", "00000000-0000-4000-8000-000000000001", map[string]any{
		"conv": "tea", "kind": "group", "title": "Tea", "members": members,
	})
	post(t, c, n, "bob", "/v1/conversations/tea/messages", "00000000-0000-4000-8000-000000000002", map[string]any{"text": "Senha"})
	settings := func() {
		t.Helper()
		call[bool](ann, "open", "Tea")
		call[bool](ann, "press", ".who", "Tea")
		call[bool](ann, "press", ".hero button", "Settings")
	}
	ann.visit(n.URL() + "/")
	settings()
	call[bool](ann, "fill", "#topic", "Which one?")
	call[bool](ann, "press", "dialog .btn.main", "Save")
	call[string](ann, "says", ".hero", "Which one?")
	ann.visit(n.URL() + "/")
	call[string](ann, "says", ".conv", "Tea")
	call[bool](ann, "hold", `"info"`)
	settings()
	call[bool](ann, "fill", "#title", "Tea at four")
	call[bool](ann, "answer")
	call[bool](ann, "press", "dialog .btn.main", "Save")
	call[bool](ann, "gone", "dialog")
	call[string](ann, "says", ".hero", "Tea at four")
	call[string](ann, "says", ".hero", "Which one?")
}

// holdHistory delays a page's requests for messages from its start, which is too early for person.hold.
const holdHistory = `{
  const { send } = WebSocket.prototype;
  const released = new Promise((release) => (globalThis.releaseHistory = release));
  WebSocket.prototype.send = function (frame) {
    for (const request of [JSON.parse(frame)].flat()) {
      const pass = () => send.call(this, JSON.stringify(request));
      if (request.type === "history") released.then(pass);
      else pass();
    }
  };
}`

// TestEndWhileLoading checks that the server's messages do not take a reader who has asked for the newest ones back to the first unread one.
func TestEndWhileLoading(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	w := writer{ann, c, program(t, c, "bob"), "tea"}
	defer func() { _ = w.bob.Close() }()
	w.must(w.bob.Create(t.Context(), client.Conversation{Conv: w.conv, Title: "Tea", Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
	w.receives("cached")
	w.load("")
	call[bool](ann, "gone", ".conv .badge")
	call[bool](ann, "press", ".views a", "Unread") // closing the conversation saves it
	call[bool](ann, "keepsTogether", "cached", `"changes"`)
	ann.visit("about:blank")
	for i := range 60 {
		w.receives(fmt.Sprint("number ", i))
	}
	command(ann, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: holdHistory})
	ann.visit(n.URL() + "/c/tea")
	call[string](ann, "says", ".conv .badge", "60")
	call[string](ann, "says", ".msg", "cached")
	call[bool](ann, "newest")
	run[bool](ann, "releaseHistory(), true")
	run[bool](ann, `person.until(() => !!person.find(".jumpup") || !person.find(".conv .badge"))`) // she has skipped the unread ones, or read them
	call[string](ann, "says", ".msg", "number 59")
}

// TestBatchedResponses delivers a page of history in the same frame as the conversation's info. The info causes a render, which requests
// older messages while the page is still being added.
func TestBatchedResponses(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	ann.visit("about:blank") // an open list would load an unpredictable number of the messages for its preview
	fill(t, c, 320)
	post(t, c, n, "mei", "/v1/conversations/orders/messages", id(1), map[string]any{"text": "That is all"})
	ann.visit(n.URL() + "/#threads")                  // where no conversation opens by itself
	call[string](ann, "says", ".conv", "That is all") // the list has loaded too few messages for the timeline
	call[bool](ann, "batchResponses", `"info"`, `"before"`)
	call[bool](ann, "open", "Every order")
	call[[]string](ann, "sees", 1, "order")
	run[any](ann, `document.querySelector(".log").scrollTop = 0`)
	call[[]string](ann, "sees", 30, "order")
	ann.check("history", "history()")
}
