//go:build e2e

package web

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestControls presses a message's buttons, and takes a poll from its creation to its end.
func TestControls(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "tea"}
	w.must(bob.Create(t.Context(), client.Conversation{
		Conv: w.conv, Kind: chat.Group, Title: "Tea time", Members: []chat.Change{{User: "ann", Role: chat.Writer}, {User: "dan", Role: chat.Writer}},
	}))
	offer := sendAs(t, bob, client.Message{Conv: w.conv, Text: "Order more tea?", Buttons: []chat.Button{
		{Label: "Order <b>two</b> kilograms", Value: "yes", Style: "primary"}, {Label: "Cancel", Value: "no", Style: "danger"},
	}})
	w.load("")
	call[bool](ann, "press", ".choices button", "Order <b>two</b> kilograms")
	call[string](ann, "says", ".replies", "1 reply")
	w.expects(".talk .msg", "e.dataset.seq", "2") // the click stays in the thread
	w.load("/thread/2")
	call[bool](ann, "hover", ".side .mine .bubble", "Order")
	w.clicks(`.side .acts [aria-label="More"]`)
	if menu := call[string](ann, "says", ".menu", "Delete"); strings.Contains(menu, "Edit") {
		t.Errorf("a click can be edited: %s", menu)
	}
	w.load("")
	call[string](ann, "says", ".choices button:has(svg)", "Order") // also after a reload

	call[bool](ann, "choose", "Order more tea?", "Reply")
	w.submits(talkBox, "/poll Which tea?")
	call[bool](ann, "fill", "#poll-option-0", "Green")
	call[bool](ann, "fill", "#poll-option-1", "Black")
	accessible(ann)
	call[bool](ann, "press", "dialog button", "Send")
	call[bool](ann, "press", ".option", "Green")
	call[bool](ann, "gone", ".composer .context") // the poll has taken the quote
	votes := func(want string) {
		t.Helper()
		w.expects(".option", `text(e.querySelector("b")) + " " + e.ariaPressed`, want)
	}
	votes("1 true|0 false")
	w.must(bob.Vote(t.Context(), w.conv, offer+2, 1))
	call[bool](ann, "press", ".option", "Black")
	votes("0 false|2 true")
	w.must(bob.AddReaction(t.Context(), w.conv, offer+2, chat.VoteFor(4)))
	w.expects(".reactions li", "e.dataset.emoji", chat.VoteFor(4)) // the poll has no such option
	accessible(ann)
	w.shots("controls")
	call[bool](ann, "press", ".poll button", "View votes")
	call[string](ann, "says", "dialog .rowb", "Black")
	accessible(ann)
	ann.shot("votes")
	call[bool](ann, "press", "dialog button", "Done")
	call[bool](ann, "press", ".poll button", "Close poll")
	call[bool](ann, "press", "dialog button", "Close poll")
	call[string](ann, "says", ".poll", "Closed · 2 votes")

	w.load("")
	votes("0 false|2 true")
	w.expects(".option", "e.ariaDisabled", "true|true")
	w.becomes(chat.Reader)
	call[bool](ann, "gone", ".choices")
}

// TestPinnedPollAndOfflineVote follows the votes of a pinned poll, and then votes and reacts while the node is down.
func TestPinnedPollAndOfflineVote(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "tea"}
	w.must(bob.Create(t.Context(), client.Conversation{Conv: w.conv, Kind: chat.Group, Title: "Tea", Members: []chat.Change{{User: "ann", Role: chat.Admin}}}))
	poll := sendAs(t, bob, client.Message{Conv: w.conv, Text: "Which tea?", Poll: &chat.NewPoll{Options: []string{"Green", "Black"}}})
	w.must(bob.Pin(t.Context(), w.conv, poll))
	w.must(bob.AddReaction(t.Context(), w.conv, poll, "👍"))
	w.load("/pins")
	w.expects(".tally b", "text(e)", "0|0")
	w.must(bob.Vote(t.Context(), w.conv, poll, 1))
	w.expects(".tally b", "text(e)", "0|1")
	accessible(ann)
	ann.shot("pinned poll")

	w.load("")
	call[string](ann, "says", ".poll button", "Close poll") // as an admin
	c.Nodes[0].Kill(t)
	call[string](ann, "says", ".now", "onnect")
	for _, selector := range []string{".option:first-child", ".reactions button"} {
		call[bool](ann, "press", selector, "")
		call[string](ann, "says", ".toast", "Try again")
		call[bool](ann, "press", ".toast button", "Close")
	}
}
