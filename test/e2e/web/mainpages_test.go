//go:build e2e

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// The links to the pages of the main area.
const (
	mentionsLink = `.views a[href="/#mentions"]`
	threadsLink  = `.views a[href="/#threads"]`
	unreadLink   = `.views a[href="/#unread"]`
)

// TestMainArea checks the pages of unread messages and search results, and the layout of messages.
func TestMainArea(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	for _, tt := range []struct {
		conv string
		run  func(writer)
	}{
		{"unread", unreadPage},
		{"results", searchPage},
		{"wide", wideMessage},
		{"compact", compactLayout},
	} {
		t.Run(tt.conv, func(t *testing.T) {
			w := writer{within(t, ann), c, bob, chat.ConvID(tt.conv)}
			w.must(bob.Create(t.Context(), client.Conversation{Conv: w.conv, Title: tt.conv, Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
			tt.run(w)
		})
	}
}

func unreadPage(w writer) {
	const texts, shift = ".unread-groups .text", 8
	ctx := w.t.Context()
	w.receives("one")
	w.receives("two")
	w.clicks(unreadLink)
	w.expects(texts, "text(e)", "one|two")
	w.expects(":focus", "text(e)", "Unread")
	w.must(w.bob.Send(ctx, client.Message{Conv: w.conv, Text: "reply", Target: 2, ThreadOnly: true, Mentions: []chat.UserID{"ann"}}))
	w.must(w.bob.Erase(ctx, w.conv, 3))
	w.expects(texts, "text(e)", "one|reply")
	w.reload() // looking has marked nothing as read
	w.expects(texts, "text(e)", "one|reply")
	w.must(w.bob.Send(ctx, client.Message{To: "ann", Text: "direct"}))
	w.expects(texts, "text(e)", "one|reply|direct")
	accessible(w.person)

	call[bool](w.person, "press", `[data-conv="unread"] .mark-read`)
	w.expects(texts, "text(e)", "direct")
	w.expects(":focus", "wholeText(e)", "Mark as read: bob") // the name is for screen readers
	w.stroke(input.DispatchKeyEventParams{Key: "Escape", Code: "Escape", Modifiers: shift})
	call[bool](w.person, "press", "dialog button", "Mark all as read")
	call[string](w.person, "says", ".main-page", "No unread conversations")
	w.receives("later")
	w.expects(texts, "text(e)", "later")
}

// TestUnreadBacklog has more conversations than the page loads at once, each of them taller than the window. It needs an account without
// other unread conversations, because the page keeps the order of whichever ones the device has cached.
func TestUnreadBacklog(t *testing.T) {
	t.Parallel()
	const groups = ".unread-groups > li"
	c, _, ann := withAnn(t)
	w := writer{person: ann, cluster: c, bob: program(t, c, "bob")}
	defer func() { _ = w.bob.Close() }()
	ctx := t.Context()
	for i := range 32 {
		conv := chat.ConvID(fmt.Sprint("backlog", i))
		w.must(w.bob.Create(ctx, client.Conversation{Conv: conv, Title: "Quarterly planning", Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
		root := sendAs(w.t, w.bob, client.Message{Conv: conv, Text: "question"})
		sendAs(w.t, w.bob, client.Message{Conv: conv, Text: "reply", Target: root, ThreadOnly: true, Mentions: []chat.UserID{"ann"}})
	}
	w.clicks(unreadLink)
	w.reload()
	w.resize(window{width: 360, height: 250})
	for i := range 10 {
		call[string](w.person, "says", fmt.Sprintf("%s:nth-child(%d) .text", groups, i+1), "reply")
	}
	call[bool](w.person, "gone", groups+"[aria-busy=true]")

	second := run[string](w.person, `document.querySelectorAll("`+groups+`")[1].dataset.conv`)
	run[bool](w.person, `person.find(".main-page .scroll").scrollTop = 120, true`)
	call[bool](w.person, "press", groups+":first-child .mark-read")
	w.expects(groups+":first-child", "e.getBoundingClientRect().top > 50 && e.dataset.conv", second)
	w.expects(groups+":first-child .unread-title b", "e.scrollWidth <= e.clientWidth", "true")

	call[bool](w.person, "press", ".page-content > .btn", "Show more")
	w.expects(groups+":nth-child(11) :focus", "e.className", "unread-title")

	call[bool](w.person, "press", ".main-page .bar .btn", "Mark all as read")
	call[bool](w.person, "hold", `"type":"mark`)
	call[bool](w.person, "press", "dialog button", "Mark all as read")
	call[bool](w.person, "gone", groups) // the page does not load those that are about to disappear
	run[bool](w.person, "void person.answer(), true")
	call[string](w.person, "says", ".main-page", "No unread conversations")
}

func searchPage(w writer) {
	const status = ".find [role=status]"
	ctx := w.t.Context()
	w.must(w.bob.Create(ctx, client.Conversation{Conv: "office", Kind: chat.Channel, Listed: true}))
	w.must(w.bob.Send(ctx, client.Message{Conv: "office", Text: "printer upstairs"}))
	for i := range 24 {
		w.receives(fmt.Sprint("printer ", i))
	}
	w.clicks(".list .seek input")
	w.types("printer")
	w.presses("Enter")
	w.expects(status, "text(e) + location.hash", "20+ messages#search?q=printer")
	call[bool](w.person, "press", ".hits button", "Show more")
	call[string](w.person, "says", ".hits", "upstairs")
	call[bool](w.person, "press", ".hits button", "upstairs")
	call[string](w.person, "says", ".log .msg", "upstairs")

	run[bool](w.person, "history.back(), true")
	w.expects(".hits :focus", "/upstairs/.test(text(e)) && e.getBoundingClientRect().top < innerHeight", "true")
	w.must(w.bob.Erase(ctx, w.conv, 2))
	w.expects(status, "text(e)", "24 messages")
	call[bool](w.person, "fill", ".find input", "upstairs")
	w.expects(status, "text(e) + location.hash", "1 message#search?q=upstairs")
	w.reload()
	w.expects(".hits mark", "text(e)", "upstairs")
}

func wideMessage(w writer) {
	code := "```\n" + strings.Repeat("wide ", 80) + "\n```"
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Text: code, ContentType: "text/markdown"}))
	w.load("")
	w.expects(".code-block .tool", "e.getBoundingClientRect().left >= e.previousSibling.getBoundingClientRect().right", "true")
	w.clicks(".code")
	w.clicks(".acts button:last-child")
	w.expects(".menu", `Math.abs(e.getBoundingClientRect().right - person.find(".acts").getBoundingClientRect().right) < 50`, "true")
	w.presses("Escape")
	w.clicks(`.acts [aria-label="Reply"]`)
	call[string](w.person, "says", ".composer", "wide wide")
}

func compactLayout(w writer) {
	const visible = `[...e.querySelectorAll(".msg")].filter((row) => row.getBoundingClientRect().top >= e.getBoundingClientRect().top).length`
	ann := program(w.t, w.cluster, "ann")
	defer func() { _ = ann.Close() }()
	var last chat.Seq
	for range 12 {
		w.receives("Tea?")
		ack, err := ann.Send(w.t.Context(), client.Message{Conv: w.conv, Text: "Yes"})
		w.must(ack, err)
		last = ack.Seq
	}
	if err := ann.Mark(w.t.Context(), wire.Mark{Conv: w.conv, Read: last}); err != nil { // so that the conversation opens at its end
		w.t.Fatal(err)
	}
	w.resize(window{width: 1366, height: 650})
	call[bool](w.person, "press", ".meb", "")
	call[bool](w.person, "press", ".rowb", "Appearance")
	call[bool](w.person, "press", `[aria-label="Message layout"] button`, "Compact")
	w.load("")
	w.expects(".msg.compact:last-child .name", "text(e)", "You")
	w.expects(".log", visible+" >= 16 && e.scrollHeight - e.scrollTop - e.clientHeight < 2", "true")
	accessible(w.person)
}
