//go:build e2e

package web

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// openMessageMenu opens the menu of the message with a text, and returns the labels of its actions.
func openMessageMenu(p *person, text string) string {
	p.t.Helper()
	const script = `driver.click(() =>
			driver.locate(".chatnode-text", %q)().flatMap((e) => e.closest(".chatnode-message").querySelector(".chatnode-actions") ?? []))
		.then(() => person.says("[role=menu]"))
		.then(() => driver.all("[role=menuitem]").map(driver.visibleText).join(", "))`
	return run[string](p, fmt.Sprintf(script, text))
}

func reactMessages(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	const (
		conv        = "actions"
		steps       = "## Steps for @ann\n\n1. Print the label\n2. Pack the box\n\n| Item | Price |\n|---|--:|\n| Pot | 12 |\n\n```\n@ann **x**\n```"
		ownReaction = ".chatnode-reaction[aria-pressed=true]"
	)
	bob := s.group(t, conv, "Orders")
	stored := func(_ chat.Ack, err error) { t.Helper(); noError(t, err) }
	offers := func(text, want string) {
		t.Helper()
		if got := openMessageMenu(ann, text); got != want {
			t.Errorf("the menu of %q offers %q, want %q", text, got, want)
		}
	}
	question := sendAs(t, bob, client.Message{Conv: conv, Text: "Shall I **cancel**?", ContentType: "text/markdown"})
	sendAs(t, bob, client.Message{Conv: conv, Text: steps, ContentType: "text/markdown", Mentions: []chat.UserID{"ann"}})
	s.enter(ann, "/guide", "Orders")
	call[string](ann, "says", "h3 .chatnode-mention[data-me]", "@ann")
	call[string](ann, "says", ".chatnode-text li[value='2']", "Pack the box")
	call[string](ann, "says", "td[data-align=end]", "12")
	call[string](ann, "says", ".chatnode-fence:not(:has(*))", "@ann **x**")

	offers("cancel", "Quote, Reply in thread, Copy text, Report")
	accessible(ann)
	call[bool](ann, "press", "[aria-label='More emoji']", "")
	call[bool](ann, "fill", ".chatnode-emoji-picker input", "teapot")
	call[bool](ann, "press", "[aria-label=teapot]", "")
	stored(bob.AddReaction(t.Context(), conv, question, "🫖"))
	call[bool](ann, "press", ownReaction, "🫖 2")
	call[string](ann, "says", ".chatnode-reaction[aria-pressed=false]", "🫖 1")

	openMessageMenu(ann, "cancel")
	call[bool](ann, "press", "[role=menuitem]", "Quote")
	call[string](ann, "focused", "Write a message")
	inPage[bool](ann, "post", mainPane, "Yes please")
	call[string](ann, "says", "[data-own] .chatnode-quote", "Shall I cancel?")
	offers("Yes please", "Quote, Reply in thread, Edit, Copy text, Delete")
	call[bool](ann, "press", "[role=menuitem]", "Edit")
	call[string](ann, "filled", mainPane+" textarea")
	inPage[bool](ann, "post", mainPane, "No thanks")
	call[string](ann, "says", "[data-own]", "Edited")

	openMessageMenu(ann, "Steps")
	call[bool](ann, "press", "[role=menuitem]", "Report")
	call[bool](ann, "press", ".chatnode-button", "Report")
	call[string](ann, "says", "dialog", "Report sent")
	call[bool](ann, "key", "dialog", "Escape")

	// A deletion closes the message's menu, and removes its text from quotes.
	openMessageMenu(ann, "cancel")
	stored(bob.Erase(t.Context(), conv, question))
	call[bool](ann, "gone", "dialog, .chatnode-reaction")
	call[string](ann, "says", ".chatnode-quote", "This message was deleted")

	stored(bob.ChangeMembers(t.Context(), conv, chat.Change{User: "cat", Role: chat.Writer}))
	call[string](ann, "says", ".chatnode-system", "added")
	stored(bob.ChangeMembers(t.Context(), conv, chat.Change{User: "ann", Role: chat.Reader}))
	call[bool](ann, "gone", "textarea")
	offers("No thanks", "Copy text, Delete")
	call[bool](ann, "press", "[role=menuitem]", "Delete")
	call[bool](ann, "press", ".chatnode-button", "Delete")
	call[string](ann, "says", "[data-own]:focus", "This message was deleted")
	call[bool](ann, "gone", "dialog, .chatnode-quote")
}
