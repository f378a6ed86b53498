package push

import (
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

// A visitor shares a ticket with the agents ann and bob, of whom bob has an address too.
func TestEmailBringsAVisitorTheWholeAnswer(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		const page = "https://shop.example/help"
		w.create("ticket", "ann", "bob", "visitor")
		w.must("ticket", conv.EmailAll{Conv: "ticket", User: "visitor"})
		w.must("visitor", user.SetVisitorAddress{User: "visitor", To: user.VisitorAddress{Address: "visitor@example.org", Page: page, Language: "de"}})
		answer := strings.Repeat("x", 2*textRunes)
		w.tell("ticket", conv.Append{Text: answer})
		m := w.expect(noticeTime, "visitor> "+answer)[0]
		leadsElsewhere := func(link string) bool { return link != page && !strings.Contains(link, UnsubscribePath) }
		if !strings.Contains(m.Text, "Zum Chat") || slices.ContainsFunc(m.Links, leadsElsewhere) {
			w.Errorf("the email is not in the visitor's language, or links to the web client:\n%s", m.Text)
		}
		w.expect(noticeTime)

		w.must("visitor", user.SetEmailNotices{User: "visitor", Off: true})
		w.tell("ticket", conv.Append{Text: "Anything else?"})
		w.expect(noticeTime)
	})
}

// The visitor ann writes in her ticket, which then goes to bob, and later to cy.
func TestEmailBringsATicketToItsAgent(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		create := fsmtest.Group("ticket", "ann", w.id())
		create.Title, create.Policy = "", chat.AllHistory
		w.must("ticket", create)
		assign := func(agent chat.UserID) {
			add := fsmtest.Change("ticket", "ann", w.id(), chat.Admin, agent)
			add.Unread = true
			w.must("ticket", add)
		}
		w.tell("ticket", conv.Append{Text: "Where is my parcel?"})
		w.expect(noticeTime)
		assign("bob")
		w.expect(noticeTime, "bob> Where is my parcel?")

		w.tell("ticket", conv.Append{Text: "Hello?"})
		w.tell("tea", conv.Append{Text: "This is no ticket"})
		w.expect(noticeTime, "bob> Hello?")
		assign("cy")
		w.expect(noticeTime, "cy> Where is my parcel?> Hello?")
	})
}
