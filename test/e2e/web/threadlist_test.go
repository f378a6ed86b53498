//go:build e2e

package web

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func threadsView(w writer) {
	reply := func(root chat.Seq, text string) {
		w.must(w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Text: text, Target: root, ThreadOnly: true, Mentions: []chat.UserID{"ann"}}))
	}
	listed := func(want string) {
		w.t.Helper()
		w.expects(".threads li", `e.className + text(e.querySelector(".latest")).split(":")[1]`, want)
	}
	w.receives("Lunch?")
	call[bool](w.person, "press", threadsLink, "")
	call[string](w.person, "says", ".main-page", "No threads yet")
	reply(2, "thanks")
	reply(3, "pizza")
	listed("fresh pizza|fresh thanks")
	w.expects(threadsLink+" .badge", "text(e)", "2")
	accessible(w.person)

	w.clicks(`.threads li:first-child [aria-label="Mark as read"]`)
	listed("fresh thanks| pizza")
	w.clicks(".threads .fresh .summary")
	call[string](w.person, "says", ".side .msg", "thanks")
	w.expects(threadsLink+" .badge", "text(e)", "")
	w.clicks(".side .shut")
	listed(" pizza| thanks")

	w.clicks(`.threads li:last-child [aria-label="Unfollow thread"]`)
	listed(" pizza")
	w.load("/thread/2")
	w.expects(".also button", "text(e).trim()", "Follow")
	w.clicks(".also button")
	w.expects(".also button", "text(e).trim()", "Following")
	w.clicks(threadsLink)
	listed(" pizza| thanks")
	w.becomes(chat.NoRole)
	listed("")
}
