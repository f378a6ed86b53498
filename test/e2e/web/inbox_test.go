//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

const (
	inboxTexts   = ".inbox .fresh .excerpt"
	inboxTotal   = ".main-page .bar p"
	earlierTexts = ".page-content > .hits button > :last-child"
)

// TestInbox works through the Mentions page. Each part has a channel of its own, and leaves the inbox empty. Ann has blocked cy.
func TestInbox(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	sendJSON(t, c, c.Nodes[0], http.MethodPatch, "ann", "/v1/feed/d~ann~cy", id(1), map[string]bool{"blocked": true})
	call[bool](ann, "press", mentionsLink, "")
	for _, tt := range []struct {
		conv chat.ConvID
		run  func(writer)
	}{
		{"one-by-one", inboxOneByOne}, {"kinds", inboxKinds}, {"replies", inboxReplies}, {"backlog", inboxBacklog},
		{"reactions", inboxReactions}, {"opened", inboxOpened}, {"direct", inboxDirect},
	} {
		ok := t.Run(string(tt.conv), func(t *testing.T) {
			w := writer{within(t, ann), c, bob, tt.conv}
			w.createsChannel()
			tt.run(w)
			call[string](w.person, "says", ".main-page", "No new mentions or replies")
			w.expects(inboxTotal, "text(e)", "")
		})
		if !ok {
			break
		}
	}
}

func (w writer) createsChannel() {
	w.t.Helper()
	members := []chat.Change{{User: "ann", Role: chat.Writer}, {User: "cy", Role: chat.Writer}}
	w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: w.conv, Kind: chat.Channel, Title: string(w.conv), Members: members}))
}

// mentionsAnn mentions her in the thread of root, or in the main timeline if that is 0.
func (w writer) mentionsAnn(text string, root chat.Seq) chat.Seq {
	w.t.Helper()
	return sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: text, Mentions: []chat.UserID{"ann"}, Target: root, ThreadOnly: root != 0})
}

// inboxOneByOne: marking an item leaves all others unread, and the keyboard's focus moves on to the next one.
func inboxOneByOne(w writer) {
	first := w.mentionsAnn("first", 0)
	w.mentionsAnn("in a thread", first)
	w.mentionsAnn("second", 0)
	w.receives("chatter")
	w.expects(inboxTexts, "text(e)", "first|in a thread|second")
	w.expects(inboxTotal, "text(e)", "3 new")
	w.expects(".inbox .fresh", `!!e.querySelector(".mark-item")`, "true|true|false")
	accessible(w.person)

	call[bool](w.person, "focus", ".fresh:first-child .mark-item", "")
	for _, left := range []string{"in a thread|second", "second", ""} {
		call[bool](w.person, "press", ".mark-item:focus", "")
		w.expects(inboxTexts, "text(e)", left)
	}
	w.expects(":focus", "text(e)", "Mentions")
	w.expects(earlierTexts, "text(e)", "second|in a thread|first")
	w.clicks(unreadLink)
	w.expects(".unread-groups .text", "text(e)", "chatter")
	w.clicks(mentionsLink)
}

// inboxOpened: each item counts, and leaves the inbox when ann opens it. The messages above it stay unread.
func inboxOpened(w writer) {
	phone := program(w.t, w.cluster, "ann")
	defer func() { _ = phone.Close() }()
	read := sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "read"})
	question := sendAs(w.t, phone, client.Message{Conv: w.conv, Text: "question"})
	w.must(nil, phone.Mark(w.t.Context(), wire.Mark{Conv: w.conv, Read: read}))
	for _, text := range []string{"early", strings.Repeat("words ", 80) + "at last @ann"} {
		w.receivesMany(40, client.Message{})
		w.mentionsAnn(text, 0)
	}
	w.receivesMany(40, client.Message{})
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "answer", Target: question})
	w.expects(inboxTexts, "text(e)", "early|…words words words words words at last @ann|answer")
	w.expects(inboxTotal, "text(e)", "3 new")

	for i, text := range []string{"at last", "early", "answer"} {
		call[bool](w.person, "press", ".inbox .fresh > button:first-child", text)
		w.expects(inboxTotal, "text(e)", []string{"2 new", "1 new", ""}[i])
	}
	feed, err := phone.Feed(w.t.Context(), client.FeedQuery{})
	w.must(nil, err)
	if row := feed.Rows[0]; row.Conv != w.conv || row.Read != read {
		w.t.Errorf("the row is %+v, want the read position %d", row, read)
	}
	call[bool](w.person, "press", rowOf(string(w.conv)), "")
	w.expects("li.unread + .msg .text", "text(e)", "0") // not her own message
	w.clicks(unreadLink)
	w.clicks(mentionsLink)
}

// inboxDirect: a check mark would also cover the direct messages before a mention, which the inbox does not show.
func inboxDirect(w writer) {
	w.must(w.bob.Create(w.t.Context(), client.Conversation{Kind: chat.Direct, To: "ann"}))
	w.conv = chat.DirectID("ann", "bob")
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "urgent"})
	w.mentionsAnn("@ann مرحبا", 0)
	w.mentionsAnn("by the way", 0)
	w.expects(inboxTexts, "e.dir", "rtl|ltr")
	call[bool](w.person, "gone", ".mark-item, .inbox-group header button")
	call[bool](w.person, "press", ".inbox .fresh button", "by the way")
	call[string](w.person, "says", ".msg", "urgent")
	w.expects(inboxTotal, "text(e)", "")
	w.clicks(unreadLink)
	w.clicks(mentionsLink)
}

// inboxKinds: in a muted channel, the inbox has exactly what the count includes.
func inboxKinds(w writer) {
	ctx := w.t.Context()
	phone, cy := program(w.t, w.cluster, "ann"), program(w.t, w.cluster, "cy")
	defer func() { _, _ = phone.Close(), cy.Close() }()
	w.must(nil, phone.Mute(ctx, w.conv, time.Now().Add(time.Hour)))
	w.addsUserGroup()
	sendAs(w.t, cy, client.Message{Conv: w.conv, Text: "blocked", Mentions: []chat.UserID{"ann"}})
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "here", Everyone: chat.EveryoneHere})
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "all", Everyone: chat.EveryoneAll})
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "user group", Mentions: []chat.UserID{"helpdesk"}})
	deleted, edited := w.mentionsAnn("deleted", 0), w.mentionsAnn("edited", 0)
	w.expects(inboxTexts, "text(e)", "all|user group|deleted|edited")
	w.expects(inboxTotal, "text(e)", "4 new")

	w.must(w.bob.Erase(ctx, w.conv, deleted))
	w.must(w.bob.EditWithMentions(ctx, w.conv, edited, "not for ann after all", nil))
	w.expects(inboxTexts, "text(e)", "all|user group")
	w.expects(inboxTotal, "text(e)", "2 new")
	call[bool](w.person, "press", ".inbox-group header button", "Mark these 2 as read")
}

// inboxReplies: a long thread is one item that shows its mention, and opening it reads it.
func inboxReplies(w writer) {
	phone := program(w.t, w.cluster, "ann")
	defer func() { _ = phone.Close() }()
	long := sendAs(w.t, phone, client.Message{Conv: w.conv, Text: "long"})
	short := sendAs(w.t, phone, client.Message{Conv: w.conv, Text: "short"})
	w.receivesMany(250, client.Message{Target: long, ThreadOnly: true})
	w.mentionsAnn("far down", long)
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "last", Target: long, ThreadOnly: true})
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "answer", Target: short, ThreadOnly: true})
	w.expects(inboxTexts, "text(e)", "far down|last|answer")
	w.expects(".inbox .kind", "text(e).trim()", "252 new replies|1 new reply")
	call[bool](w.person, "press", ".fresh:first-child .mark-item", "")
	w.expects(inboxTexts, "text(e)", "answer")

	call[bool](w.person, "press", ".inbox .fresh button", "answer")
	call[string](w.person, "says", ".side .msg", "answer")
	w.expects(".inbox [data-item]", `e.matches(".fresh")`, "false") // it keeps its place while it is open
	call[bool](w.person, "press", ".side .shut", "")
}

// inboxReactions: ann's messages with reactions are listed without a count, except for deleted ones and those of cy.
func inboxReactions(w writer) {
	ctx := w.t.Context()
	phone, cy := program(w.t, w.cluster, "ann"), program(w.t, w.cluster, "cy")
	defer func() { _, _ = phone.Close(), cy.Close() }()
	reactTo := func(text string, by *client.Client) chat.Seq {
		seq := sendAs(w.t, phone, client.Message{Conv: w.conv, Text: text})
		w.must(by.AddReaction(ctx, w.conv, seq, "🎉"))
		return seq
	}
	reactTo("older", w.bob)
	reactTo("by cy", cy)
	deleted := reactTo("deleted", w.bob)
	reactTo("newer", w.bob)
	w.expects(inboxTexts, "text(e)", "newer|deleted|older")
	w.must(phone.Erase(ctx, w.conv, deleted))
	w.expects(inboxTexts, "text(e)", "newer|older")
	w.expects(".inbox .kind, .inbox .line b", "text(e)", "🎉 1|bob|🎉 1|bob")
	w.expects(inboxTotal, "text(e)", "")
	accessible(w.person)

	call[bool](w.person, "press", ".fresh:first-child .mark-item", "")
	w.expects(inboxTexts, "text(e)", "older")
	w.reload()
	w.expects(inboxTexts, "text(e)", "older")
	call[bool](w.person, "press", ".main-page .bar .btn", "Mark all as read")
	call[bool](w.person, "press", "dialog button", "Mark all as read")
	w.expects(inboxTexts, "text(e)", "")
	call[bool](w.person, "gone", ".main-page .bar .btn")
}

// receivesMany sends numbered copies of a message.
func (w writer) receivesMany(count int, m client.Message) {
	w.t.Helper()
	m.Conv = w.conv
	for i := range count - 1 {
		m.Text = fmt.Sprint(i)
		w.must(nil, w.bob.SendAsync(w.t.Context(), m, func(chat.Ack, error) {}))
	}
	m.Text = fmt.Sprint(count - 1)
	sendAs(w.t, w.bob, m)
}

// inboxBacklog: of hundreds of items, the oldest come first. What arrives while ann confirms "Mark all as read" stays unread.
func inboxBacklog(w writer) {
	w.receivesMany(300, client.Message{Mentions: []chat.UserID{"ann"}})
	w.expects(inboxTexts, "text(e)", "0|1|2|3|4|5|6|7|8|9")
	call[bool](w.person, "press", ".inbox-group header button", "Mark these 10 as read")
	w.expects(inboxTexts, "text(e)", "10|11|12|13|14|15|16|17|18|19")
	for i := range 15 {
		other := w
		other.conv = chat.ConvID(fmt.Sprint("other", i))
		other.createsChannel()
		other.mentionsAnn("reply", other.mentionsAnn("root", 0))
	}
	w.expects(inboxTotal, "text(e)", "320 new")

	call[bool](w.person, "press", ".main-page .bar .btn", "Mark all as read")
	call[string](w.person, "says", "dialog", "320")
	w.mentionsAnn("meanwhile", 0)
	call[bool](w.person, "press", "dialog button", "Mark all as read")
	w.expects(inboxTexts, "text(e)", "meanwhile")
	call[bool](w.person, "press", ".fresh:first-child .mark-item", "")
}
