//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestComposerCommands uses the slash commands and the formatting buttons.
func TestComposerCommands(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "tea"}
	giveName(t, c, "bob", "Bob")
	giveName(t, c, "dan", "Dan")
	w.must(bob.Create(t.Context(), client.Conversation{
		Conv: w.conv, Kind: chat.Channel, Title: "Tea time", Listed: true, Members: []chat.Change{{User: "ann", Role: chat.Admin}},
	}))
	w.receives("Which tea?")
	w.load("")
	formattingButtons(w)
	commandsAreNotPosted(w)
	commandsAct(w)

	w.load("/thread/3") // entry 2 made the channel public
	w.submits(threadBox, "/unknown in a thread")
	call[string](ann, "says", ".side .command-failure", "is not a command")
	n.Kill(t)
	call[string](ann, "says", ".now", "onnect")
	w.submits(threadBox, "/remind me to rest tomorrow")
	call[string](ann, "says", ".side .command-failure", "needs a connection")
	w.expects(threadBox, "e.value", "/remind me to rest tomorrow")
	w.expects(".side .mine", "wholeText(e)", "")
}

// submits replaces the text of a composer, and presses Enter.
func (w writer) submits(box, text string) {
	w.t.Helper()
	call[bool](w.person, "gone", "dialog")
	call[bool](w.person, "fill", box, text)
	w.presses("Enter")
}

func formattingButtons(w writer) {
	w.expects(".formats button", "e.tabIndex", "0|-1|-1|-1|-1|-1|-1")
	w.expects(".box", "e.offsetHeight < 50", "true")
	w.clicks(talkBox)
	w.pastes("green\nblack")
	run[any](w.person, "document.activeElement.select()")
	w.clicks(`[aria-label="Bulleted list"]`)
	w.clicks(`[aria-label="Bold"]`)
	w.expects(talkBox, "e.value", "- **green**\n- **black**")
	call[bool](w.person, "key", "", "z", map[string]bool{"ctrlKey": true})
	w.expects(talkBox, "e.value", "- green\n- black")
	w.clicks(`[aria-label="Bulleted list"]`)
	w.expects(talkBox, "e.value", "green\nblack")
	call[bool](w.person, "focus", ".formats button:first-child")
	w.presses("ArrowLeft")
	w.expects(".formats :focus", "[e.ariaLabel, e.tabIndex]", "Blockquote,0")
}

func commandsAreNotPosted(w writer) {
	w.submits(talkBox, "/etc/hosts is empty")
	w.sent("/etc/hosts is empty")
	w.types("/")
	call[string](w.person, "says", "#offers", "/topic")
	inspect(w.person, "command suggestions")
	w.types("rem")
	w.presses("Enter")
	w.types("me to ask for a raise tomorrow at 3pm")
	w.expects(`[aria-label="Schedule message"]`, "e.ariaLabel", "")
	w.presses("Enter", "Enter")
	call[string](w.person, "says", ".command-status", "3:00")
	w.submits(talkBox, "/remind list")
	w.expects("dialog .scheduled-text", "text(e)", "ask for a raise")
	confirm(w.person, "Close")

	w.submits(talkBox, "/remind me to rest some day")
	w.expects("#scheduled-text", "e.value", "rest some day")
	confirm(w.person, "Cancel")
	w.expects(talkBox, "e.value", "/remind me to rest some day")
	for _, tt := range []struct{ text, refusal string }{
		{"/remind @bob to rest tomorrow", "for yourself"},
		{"/leave me alone", "without any text"},
		{"/dm @nobody a secret", "Can't find"},
		{"/tmp is full", "is not a command"},
	} {
		w.submits(talkBox, tt.text)
		w.presses("Enter")
		call[string](w.person, "says", ".command-failure", tt.refusal)
		w.expects(talkBox, "e.value", tt.text)
	}
	inspect(w.person, "unknown command")
	w.expects(".mine .text p", "text(e)", "/etc/hosts is empty")
	call[bool](w.person, "press", ".command-failure button", "Send as message")
	w.sent("/tmp is full")
}

func commandsAct(w writer) {
	for _, tt := range []struct{ text, where, result string }{
		{"/topic Leaves and water", ".talk .bar", "Leaves and water"},
		{"/mute", ".command-status", "is muted"},
		{"/unmute", ".command-status", "no longer muted"},
		{"/status 🌴 On leave", ".command-status", "saved"},
		{"/status clear", ".command-status", "cleared"},
		{"/away", ".command-status", "away"},
		{"/active", ".command-status", "online"},
		{"/shrug *no* idea", ".mine .text", `no idea ¯\_(ツ)_/¯`},
	} {
		w.submits(talkBox, tt.text)
		call[string](w.person, "says", tt.where, tt.result)
		w.expects(talkBox, "e.value", "")
	}
	w.submits(talkBox, "/invite @dan")
	confirm(w.person, "Add")
	call[string](w.person, "says", ".who", "3 members")
	w.expects(talkBox, "e.value", "")
	w.submits(talkBox, "/msg @bob just for you")
	call[string](w.person, "says", ".who", "Bob")
	w.expects(".msg[data-seq] .text p", "text(e)", "just for you")

	w.load("")
	w.submits(talkBox, "/leave")
	confirm(w.person, "Leave")
	call[string](w.person, "says", ".talk.none", "")
	call[bool](w.person, "press", ".conv", "Bob")
	w.submits(talkBox, "/join tea-time")
	w.expects(talkBox, "e.ariaLabel", "Message to Tea time")
	w.submits(talkBox, "/topic no longer an admin")
	call[string](w.person, "says", ".command-failure", "can't use")
}
