//go:build e2e

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// reactUnread follows each sign of an unread message to that message.
func reactUnread(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "help", "Help")
	question := sendAs(t, bob, client.Message{Conv: "help", Text: "Where is **my** parcel?", ContentType: "text/markdown"})
	s.enter(ann, "/guide", "Where is my parcel?")
	call[bool](ann, "gone", "[aria-current] .chatnode-badge")

	// A hidden tab follows the new messages, but nobody has read them.
	const missed = 60
	inPage[bool](ann, "visibility", "hidden")
	for i := 1; i <= missed; i++ {
		m := client.Message{Conv: "help", Text: fmt.Sprintf("Update %d.", i)}
		if i == missed/2 {
			m.Mentions = []chat.UserID{"ann"}
		}
		sendAs(t, bob, m)
	}
	call[string](ann, "says", "[aria-current]:has([aria-label='You were mentioned']) .chatnode-badge", fmt.Sprint(missed))
	inPage[bool](ann, "inView", ".chatnode-row", fmt.Sprintf("Update %d.", missed))
	inPage[bool](ann, "visibility", "visible")
	inPage[bool](ann, "inView", ".chatnode-unread-marker + .chatnode-row", "Update 1.")
	if unread := inPage[int](ann, "unreadBelow", missed); unread <= missed/2 {
		t.Fatalf("returning to the tab left only %d of %d messages unread", unread, missed)
	}
	sendAs(t, bob, client.Message{Conv: "help", Text: "I need a refund", Target: question, ThreadOnly: true, Mentions: []chat.UserID{"ann"}})
	const replySign = "[aria-current] [aria-label='New replies in a thread']"
	call[string](ann, "says", replySign, "")
	ann.shot("react unread")

	call[bool](ann, "press", ".chatnode-unread-links button", "mentioned")
	inPage[bool](ann, "inView", "[data-highlighted]", fmt.Sprintf("Update %d.", missed/2))
	call[bool](ann, "press", ".chatnode-unread-links button", "New replies")
	inPage[bool](ann, "inView", threadPane+" [data-highlighted]", "refund")
	call[bool](ann, "gone", replySign)
	noFaults(ann)

	ann.visit(s.url + "/guide")
	call[bool](ann, "press", ".chatnode-search-field", "")
	call[bool](ann, "fill", "dialog input", "from:Bob refu")
	call[string](ann, "says", ".chatnode-hit mark", "refu")
	accessible(ann)
	call[string](ann, "says", "dialog", "Only conversations that you're a member of")
	ann.shot("react search")
	call[bool](ann, "press", ".chatnode-hit", "Help")
	inPage[bool](ann, "inView", threadPane+" [data-highlighted]", "refund")
	call[bool](ann, "press", "[aria-label='Search messages']", "")
	call[bool](ann, "fill", "dialog input", "parcel")
	call[bool](ann, "press", ".chatnode-hit", "Where is my parcel?")
	inPage[bool](ann, "inView", mainPane+" [data-highlighted]", "parcel")
}

// reactSkipped answers the first of many unread messages. The others stay unread, and ann decides whether to go back to them.
func reactSkipped(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	const skipped, badge = ".chatnode-skipped button", "[aria-current] .chatnode-badge"
	bob := s.group(t, "backlog", "Backlog")
	for i := 1; i <= 60; i++ {
		m := client.Message{Conv: "backlog", Text: fmt.Sprintf("Ticket %d.", i)}
		if i == 30 {
			m.Text, m.Mentions = m.Text+strings.Repeat("\nA line of the log", 60)+"\nWhat now, @ann?", []chat.UserID{"ann"}
		}
		sendAs(t, bob, m)
	}
	s.enter(ann, "/guide", "Backlog")
	inPage[int](ann, "unreadBelow", 60)
	inPage[bool](ann, "post", mainPane, "I take the first one")
	call[string](ann, "says", skipped, "new")
	inPage[bool](ann, "inView", ".chatnode-row", "I take the first one")
	call[string](ann, "says", "[aria-current] [aria-label='You were mentioned']", "")
	call[string](ann, "says", ".chatnode-expand", "Show less") // the mention is not hidden
	accessible(ann)
	ann.shot("react skipped")

	call[bool](ann, "press", skipped, "new")
	call[bool](ann, "gone", skipped)
	call[bool](ann, "press", ".chatnode-latest", "")
	call[bool](ann, "press", skipped, "Mark as read") // the end is no way past the mention
	call[bool](ann, "gone", badge)
}

// reactConcealed checks that a message stays unread while the application hides the chat.
func reactConcealed(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	const badge = "[aria-current] .chatnode-badge"
	bob := s.group(t, "widget", "Widget")
	sendAs(t, bob, client.Message{Conv: "widget", Text: "In plain view"})
	s.enter(ann, "/guide", "In plain view")
	call[bool](ann, "gone", badge)
	for _, way := range []struct{ name, hide, show string }{
		{"Behind a dialog", `document.body.appendChild(document.createElement("dialog")).showModal()`, `document.querySelector("dialog").remove()`},
		{"Behind an overlay", `document.body.appendChild(document.createElement("p")).style = "position: fixed; inset: 0"`, `document.body.lastChild.remove()`},
		{"Clipped by an ancestor", `document.body.style = "contain: paint; height: 0"; main.style.height = "600px"`, `document.body.style = ""`},
	} {
		run[bool](ann, `(main => {`+way.hide+`; return true})(document.querySelector("main"))`)
		sendAs(t, bob, client.Message{Conv: "widget", Text: way.name})
		call[string](ann, "says", ".chatnode-row", way.name)
		inPage[bool](ann, "readingChecked")
		call[string](ann, "says", badge, "1")
		run[bool](ann, way.show+", true")
		call[bool](ann, "gone", badge)
	}
}

// reactConversations starts a conversation and changes its members, and then mutes, archives and leaves another one.
func reactConversations(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	pick := func(user string) {
		call[bool](ann, "fill", "dialog [role=combobox]", user)
		call[string](ann, "says", "dialog [aria-selected=true]", user)
		call[bool](ann, "key", "dialog [role=combobox]", "Enter")
	}
	choose := func(action string) {
		call[bool](ann, "press", "[aria-label='Conversation options']", "")
		call[bool](ann, "press", "[role=menuitem]", action)
	}
	sendAs(t, s.group(t, "chess", "Chess"), client.Message{Conv: "chess", Text: "Your move"})
	ann.visit(s.url + "/guide")
	call[string](ann, "says", ".chatnode-item", "Chess") // the picker searches again once the client has connected
	call[bool](ann, "press", "[aria-label='New conversation']", "")
	pick("dora")
	call[string](ann, "says", "[role=option]", "bob")
	accessible(ann)
	ann.shot("react new conversation")
	pick("bob")
	call[bool](ann, "press", "[type=submit]", "Create group")
	call[string](ann, "says", mainPane+" h2", "bob, dora")

	call[bool](ann, "press", "[aria-label=Members]", "")
	call[bool](ann, "press", "dialog button", "Add people")
	pick("emil")
	call[bool](ann, "press", "[type=submit]", "Add")
	call[string](ann, "says", ".chatnode-system", "emil")
	call[bool](ann, "press", ".chatnode-trash[aria-label*=dora]", "")
	call[bool](ann, "press", "[type=submit]", "Remove")
	call[bool](ann, "gone", ".chatnode-trash[aria-label*=dora]")
	accessible(ann)
	ann.shot("react members")
	call[bool](ann, "press", ".chatnode-crown[aria-label*=emil]", "")
	call[bool](ann, "press", "[type=submit]", "Make owner")
	call[bool](ann, "gone", ".chatnode-crown[aria-label*=emil], dialog dialog")
	call[string](ann, "says", ".chatnode-person:has([aria-label*=emil])", "Owner")
	call[bool](ann, "key", "dialog", "Escape")
	call[bool](ann, "fill", "textarea", "Half a thought")

	call[bool](ann, "press", ".chatnode-item", "Chess")
	call[string](ann, "says", ".chatnode-preview:has([data-draft])", "Half a thought")
	call[bool](ann, "press", "[aria-label=Members]", "")
	call[string](ann, "says", ".chatnode-person", "Owner")
	call[bool](ann, "gone", "dialog .chatnode-trash, .chatnode-crown, dialog .chatnode-button") // ann is only a writer here
	call[bool](ann, "key", "dialog", "Escape")
	choose("Mute")
	call[string](ann, "says", ".chatnode-item:has([aria-label=Muted])", "Chess")
	choose("Archive")
	call[bool](ann, "gone", ".chatnode-item[aria-current]")
	call[bool](ann, "press", ".chatnode-archived", "")
	call[string](ann, "says", ".chatnode-item[aria-current]", "Chess")
	choose("Leave")
	call[bool](ann, "press", "[type=submit]", "Leave")
	call[bool](ann, "gone", ".chatnode-archived, .chatnode-conversation")
}
