//go:build e2e

package web

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestCatchUp returns to conversations that each have a mention in a thread and one outside it. It works through half of the threads beside
// their list on a laptop, and through the others on a phone. Reading a thread must leave its conversation unread.
func TestCatchUp(t *testing.T) {
	t.Parallel()
	const conversations = 6
	c, n, ann := withAnn(t)
	w := writer{person: ann, cluster: c, bob: program(t, c, "bob")}
	defer func() { _ = w.bob.Close() }()
	for i := conversations; i > 0; i-- {
		conv := chat.ConvID(fmt.Sprint("team", i))
		members := []chat.Change{{User: "ann", Role: chat.Writer}}
		w.must(w.bob.Create(t.Context(), client.Conversation{Conv: conv, Title: string(conv), Kind: chat.Channel, Members: members}))
		root := sendAs(t, w.bob, client.Message{Conv: conv, Text: "Can we ship?"})
		sendAs(t, w.bob, client.Message{Conv: conv, Text: fmt.Sprint("@ann not yet ", i), Target: root, ThreadOnly: true, Mentions: []chat.UserID{"ann"}})
		sendAs(t, w.bob, client.Message{Conv: conv, Text: "The patch looks good", Target: root, ThreadOnly: true})
		sendAs(t, w.bob, client.Message{Conv: conv, Text: "@ann please call", Mentions: []chat.UserID{"ann"}})
	}
	w.visit(n.URL() + "/#unread")
	w.reload()
	w.expects(`[data-conv="team1"] .text`, "text(e)", "Can we ship?|@ann please call|@ann not yet 1|The patch looks good")

	w.clicks(threadsLink)
	w.expects(`[data-item="team1 2"] .badge`, "text(e)", "@|2 new")
	w.clicks(`[data-item="team1 2"] .summary`)
	for i := 1; i <= conversations/2; i++ {
		call[string](ann, "says", ".split .side .roomy", fmt.Sprint("not yet ", i))
		w.expects(fmt.Sprintf(".threads li:nth-child(%d):not(.fresh) [aria-current] b", i), "text(e)", fmt.Sprint("team", i))
		w.expects(threadBox, `e.clientWidth > 0.9 * e.closest(".box").clientWidth`, "true")
		call[bool](ann, "writeIn", ".side", fmt.Sprint("Thanks ", i))
		call[[]string](ann, "sees", 1, fmt.Sprint("Thanks ", i))
		if i < conversations/2 {
			call[bool](ann, "key", "", "ArrowDown", map[string]bool{"altKey": true})
		}
	}
	accessible(ann)
	run[bool](ann, "history.back(), true")
	call[bool](ann, "gone", ".side")
	call[string](ann, "says", ".main-page h2", "Threads")

	ann.resize(phone())
	for i := conversations/2 + 1; i <= conversations; i++ {
		w.clicks(fmt.Sprintf(`[data-item="team%d 2"] .summary`, i))
		call[string](ann, "says", ".side .msg", fmt.Sprint("not yet ", i))
		call[bool](ann, "gone", fmt.Sprintf(`.conv[href="/c/team%d"] [aria-label*="New replies in a thread"]`, i))
		w.clicks(".side .back")
		call[string](ann, "says", ".main-page h2", "Threads")
	}

	ann.resize(laptop())
	call[bool](ann, "press", ".list-footer button", "Mark all as read")
	w.expects("dialog .totals > *", "text(e)", "Conversations|6|Unread messages|12|Mentions|6")
	accessible(ann)
	call[bool](ann, "press", "dialog button", "Mark all as read")
	call[bool](ann, "gone", ".conv .badge")
}

// TestNothingIsSkipped checks that a link and a full storage cost the user no message.
func TestNothingIsSkipped(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	w := writer{ann, c, program(t, c, "bob"), "tea"}
	defer func() { _ = w.bob.Close() }()
	w.must(w.bob.Create(t.Context(), client.Conversation{Conv: w.conv, Title: "Tea", Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
	for i := range 60 {
		w.receives(fmt.Sprint("number ", i))
	}
	w.load("/60")
	call[string](ann, "says", ".jumpup", "60 new")
	w.expects(".conv .badge", "text(e)", "60")
	call[bool](ann, "press", ".jumpup button", "60 new")
	call[string](ann, "says", ".log .unread", "60 new")
	call[bool](ann, "gone", ".jumpup")
	call[bool](ann, "newest")
	call[bool](ann, "gone", ".conv .badge")

	run[bool](ann, `IDBObjectStore.prototype.put = () => { throw new DOMException("full", "QuotaExceededError") }, true`)
	c.Nodes[0].Kill(t)
	call[string](ann, "says", ".now", "Reconnecting")
	call[bool](ann, "write", "Meant for another chat")
	call[string](ann, "says", ".msg [role=alert]", "couldn't save the message")
	accessible(ann)
	call[bool](ann, "press", ".msg button", "Cancel sending")
	call[bool](ann, "gone", ".msg.mine")
}

// TestAlertWhileFocused checks that only the conversation in front of the user stays silent.
func TestAlertWhileFocused(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	run[any](ann.person, `history.pushState(null, "", "/c/tea"), dispatchEvent(new PopStateEvent("popstate")), true`)
	ann.post("bob", "/v1/conversations/tea/messages", map[string]any{"text": "@ann here", "mentions": []string{"ann"}})
	call[string](ann.person, "says", ".talk .msg", "here")
	ann.post("bob", "/v1/conversations/ops/messages", map[string]any{"text": "@ann the site is down", "mentions": []string{"ann"}})
	ann.sees("ops: bob: @ann the site is down")
}

// TestLinksWhileSignedIn checks that no link is ignored without a word.
func TestLinksWhileSignedIn(t *testing.T) {
	t.Parallel()
	_, n, ann := withAnn(t)
	for _, tt := range []struct{ link, selector, text, button string }{
		{"#reset=cnt_x0", "h1", "password", "Cancel"},
		{"#invite=x0", "dialog", "sign out and open the link again", "Close"},
		{"#ticket=cnt_x0", "dialog", "signed in as ann", "Close"},
	} {
		ann.visit("about:blank") // otherwise only the fragment changes
		ann.visit(n.URL() + "/" + tt.link)
		call[string](ann, "says", tt.selector, tt.text)
		call[string](ann, "says", "form button", tt.button)
	}
	call[bool](ann, "press", "dialog button", "Close")
	call[string](ann, "says", ".list", "ann")
}
