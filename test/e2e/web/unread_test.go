//go:build e2e

package web

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// nothingIsLost checks that a search, a thread's draft, a message that was marked as unread and a mention in an archived conversation
// can all be found again, also after a reload.
func nothingIsLost(ann *subscriber, say func(client.Message) chat.Seq) {
	w, home := writer{person: ann.person}, ann.n.URL()+"/"
	ann.visit(home)
	w.expects(".hits mark", "text(e)", "needle") // of the previous step
	call[bool](ann.person, "fill", ".seek input", "needle from:Nobody")
	call[string](ann.person, "says", ".finder [role=status]", "No one named")
	call[bool](ann.person, "fill", ".seek input", "")

	root := say(client.Message{Text: "Please sign this"})
	say(client.Message{Text: "And that"})
	ann.visit(fmt.Sprintf("%sc/tea/thread/%d", home, root))
	call[bool](ann.person, "writeIn", ".side", "Which page?")
	call[string](ann.person, "says", ".side .msg[data-seq]", "Which page?")
	say(client.Message{Text: "The last page", Target: root, ThreadOnly: true})
	call[bool](ann.person, "announces", ".side [aria-live=polite]", "The last page")
	w.clicks(".side textarea")
	w.presses("ArrowUp")
	w.expects(".side textarea", "e.value", "Which page?")
	w.presses("Escape")
	w.types("Signed")
	call[string](ann.person, "says", ".replies .draft", "Draft")

	call[bool](ann.person, "press", ".side .shut", "")
	call[bool](ann.person, "write", "Later") // which marks everything as read
	call[string](ann.person, "says", ".talk .msg[data-seq]", "Later")
	call[bool](ann.person, "keeps", fmt.Sprintf(`"read":%d,"read_no"`, ann.seqOf("Later"))) // a pending read position would clear the flag
	call[bool](ann.person, "choose", "Please sign this", "Mark as unread")
	call[bool](ann.person, "gone", ".log")
	ann.visit(home)
	call[string](ann.person, "says", ".conv", "Draft reply")
	call[string](ann.person, "says", `.conv .badge[aria-label*="unread"]`, "")
	ann.visit(home + "c/tea") // the conversation opens before the current list arrives
	w.expects(".log .unread + .msg .text", "text(e)", "Please sign this")

	ann.visit(home + "#threads") // where no conversation opens by itself
	ann.rowMenu("tea", "Archive")
	call[bool](ann.person, "gone", `.conv[href="/c/tea"]`)
	say(client.Message{Text: "@ann now", Mentions: []chat.UserID{"ann"}})
	call[string](ann.person, "says", `.conv[href="/c/tea"] .badge[aria-label*="You were mentioned"]`, "")
}
