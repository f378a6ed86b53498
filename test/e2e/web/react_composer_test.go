//go:build e2e

package web

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

const reactBox = mainPane + " textarea"

func reactComposer(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	w := writer{person: ann, cluster: s.Cluster, bob: s.group(t, "writing", "Writing"), conv: "writing"}
	w.must(w.bob.ChangeMembers(t.Context(), w.conv, chat.Change{User: "sam", Role: chat.Writer}, chat.Change{User: "u17", Role: chat.Writer}))
	giveName(t, s.Cluster, "u17", "Sára Novak")
	w.receives("Who brings the tea?")
	s.enter(ann, "/guide", "Writing")
	w.clicks(reactBox)
	reactMentions(w)
	reactEditing(w)
	reactDrafts(w, s)
}

func reactMentions(w writer) {
	w.types("Ask @sa")
	w.expects("[role=option] bdi", "text(e)", "sam|Sára Novak")
	w.expects(".chatnode-hints", "wholeText(e)", "")
	accessible(w.person)
	shots(w.person, "react suggestions")
	call[bool](w.person, "composingEnter", map[string]any{"isComposing": true})
	w.presses("ArrowDown")
	w.expects(reactBox, `text(document.getElementById(e.getAttribute("aria-activedescendant")).querySelector("bdi"))`, "Sára Novak")
	w.presses("Enter")
	w.types("or @nobody")
	call[string](w.person, "says", ".chatnode-hints", "Not notified")

	// A completion in the middle of the text leaves the caret behind it.
	run[any](w.person, "document.activeElement.setSelectionRange(4, 4)")
	w.types("@b")
	w.clicks("[role=option]")
	w.types("and ")
	w.presses("Enter", "Enter")
	w.sent("Ask @bob and @Sára Novak or @nobody", "bob", "u17")

	w.types("@al")
	w.presses("Escape")
	call[bool](w.person, "gone", "[role=listbox]")
	w.types("l **now**")
	call[string](w.person, "says", ".chatnode-hints", "Notifies all 4 members")
	w.presses("Enter")
	call[string](w.person, "says", storedMessage+" .chatnode-text strong", "now")
}

// storedMessage selects a message whose entry has arrived. One that is only acknowledged cannot be edited yet.
const storedMessage = "li:has([data-end]) [data-state=sent]"

func reactEditing(w writer) {
	w.presses("ArrowUp")
	w.types(", @sam!")
	call[string](w.person, "says", ".chatnode-context", "Edit message")
	accessible(w.person)
	shots(w.person, "react edit")
	w.presses("Enter")
	w.sent("@all **now**, @sam!", "sam")
	call[bool](w.person, "gone", ".chatnode-context")

	// A link to a channel, as the web client writes it, is edited as its label.
	const link = "[#Tea room](https://chat.example/c/tea)"
	ann := program(w.t, w.cluster, "ann")
	defer func() { _ = ann.Close() }()
	w.must(ann.Send(w.t.Context(), client.Message{Conv: w.conv, Text: "See " + link, ContentType: "text/markdown"}))
	call[string](w.person, "says", "[data-state=sent]", "See #Tea room")
	w.presses("ArrowUp")
	w.expects(reactBox, "e.value", "See #Tea room")
	w.presses("Backspace")
	w.types("m, not `#Tea room`")
	w.presses("Enter")
	w.sent("See " + link + ", not `#Tea room`")
	call[bool](w.person, "gone", ".chatnode-context")

	// What was typed survives the deletion of the edited message.
	w.types("Green")
	w.presses("Enter")
	call[string](w.person, "says", storedMessage, "Green")
	w.presses("ArrowUp")
	w.types(" or black")
	page, err := w.bob.History(w.t.Context(), client.Query{Conv: w.conv})
	noError(w.t, err)
	w.must(w.bob.Erase(w.t.Context(), w.conv, page.Head))
	call[bool](w.person, "gone", ".chatnode-context")
	w.expects(reactBox, "e.value", "Green or black")
}

func reactDrafts(w writer, s *reactSite) {
	w.types("?")
	noFaults(w.person)
	s.enter(w.person, "/custom", "Writing") // before the draft has reached IndexedDB
	w.expects(reactBox, "e.value", "Green or black?")
	call[bool](w.person, "press", "button", "Be bob")
	call[string](w.person, "says", "[data-own]", "Who brings")
	w.expects(reactBox, "e.value", "")
	call[bool](w.person, "press", "button", "Be ann")
	w.expects(reactBox, "e.value", "Green or black?")
	call[string](w.person, "says", ".chatnode-attach", "") // it appears with the connection, and moves the field
	w.clicks(reactBox)
	w.types(" @")
	call[string](w.person, "says", "[role=option]", "Novak")
	w.shot("react suggestions rtl")

	w.becomes(chat.Reader)
	w.expects(reactBox+"[readonly]", "e.value", "Green or black? @")
	call[bool](w.person, "press", "button", "Sign out")
	inPage[bool](w.person, "forgot", "Green or black")
}

// TestReactComposerInLargeChannel mentions a member whom the client does not know, and uses an input method and a thread.
func TestReactComposerInLargeChannel(t *testing.T) {
	require.Extended(t)
	s := startReactSite(t, reactProject(t), 1, time.Hour)
	w := writer{person: open(chromium(t), t, "about:blank", laptop()), cluster: s.Cluster, bob: s.group(t, "small", "Small"), conv: "town"}
	w.must(w.bob.Create(t.Context(), client.Conversation{Conv: w.conv, Kind: chat.Channel, Title: "Town"}))
	members := []chat.Change{{User: "ann", Role: chat.Writer}}
	for i := range 600 {
		members = append(members, chat.Change{User: chat.UserID(fmt.Sprint("member", i)), Role: chat.Writer})
	}
	for batch := range slices.Chunk(append(members, chat.Change{User: "zoe", Role: chat.Writer}), 100) {
		w.must(w.bob.ChangeMembers(t.Context(), w.conv, batch...))
	}
	giveName(t, s.Cluster, "zoe", "Zoe Quist")
	w.receives("Welcome")
	s.enter(w.person, "/guide", "Town")
	w.clicks(reactBox)
	w.types("@qui")
	w.expects("[role=option] bdi", "text(e)", "Zoe Quist")
	w.presses("Tab")
	w.types("@all @stranger")
	call[string](w.person, "says", ".chatnode-hints", "Only admins")
	call[string](w.person, "says", ".chatnode-hints", "Not notified: \u2068@stranger\u2069")

	// Saving the draft must not interrupt a composition in the middle of the text.
	run[any](w.person, "document.activeElement.setSelectionRange(5, 5)")
	command(w.person, input.ImeSetComposition, input.ImeSetCompositionParams{Text: "にほん", SelectionStart: 3, SelectionEnd: 3})
	call[bool](w.person, "keeps", "にほん")
	w.pastes("日本 ")
	w.presses("Enter")
	call[string](w.person, "says", "[data-state=sent]", " 日本 @all @stranger")

	call[bool](w.person, "press", "li:nth-child(1 of :has(.chatnode-message)) .chatnode-message button", "Reply")
	call[string](w.person, "focused", "Write a reply")
	w.types("@bo")
	w.expects("[role=option] bdi", "text(e)", "bob")
	w.presses("Escape") // closes the suggestions, but not the thread
	w.types("b")
	w.presses("Enter")
	w.sent("@bob", "bob")
	noFaults(w.person)
}
