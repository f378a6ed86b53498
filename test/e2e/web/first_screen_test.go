//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

const (
	liftedRows = `[data-section="unread"] .conv`
	// onScreen is an expression for [writer.expects]. It is true if nothing covers the element, and no scrolling is needed to see it.
	onScreen = `(({ x, y, width, height }) => e.contains(document.elementFromPoint(x + width / 2, y + height / 2)))(e.getBoundingClientRect())`
)

func rowOf(conv string) string { return fmt.Sprintf(`.conv[href="/c/%s"]`, conv) }

// busyWorkspace gives ann 40 channels. What needs her is at the end of the alphabet: three direct messages, a mention in row38, and one in
// a thread of row39. The channel row37 has a message for nobody in particular.
func busyWorkspace(t *testing.T) writer {
	t.Helper()
	c, _, ann := withAnn(t)
	ann.visit("about:blank")
	w := writer{person: ann, cluster: c, bob: program(t, c, "bob")}
	t.Cleanup(func() { _ = w.bob.Close() })
	w.createRows("ann", 0, 40)
	for _, user := range []string{"xia", "yan", "zoe"} {
		post(t, c, c.Nodes[0], user, "/v1/conversations/d~ann~"+user+"/messages", id(1), map[string]any{"to": "ann", "text": "Got a minute?"})
	}
	toAnn := []chat.UserID{"ann"}
	sendAs(t, w.bob, client.Message{Conv: "row37", Text: "Lunch is here"})
	sendAs(t, w.bob, client.Message{Conv: "row38", Text: "@ann please review", Mentions: toAnn})
	root := sendAs(t, w.bob, client.Message{Conv: "row39", Text: "Can we ship?"})
	sendAs(t, w.bob, client.Message{Conv: "row39", Text: "@ann is it tested?", Target: root, ThreadOnly: true, Mentions: toAnn})
	sendAs(t, w.bob, client.Message{Conv: "row39", Text: "I think so", Target: root, ThreadOnly: true})
	return w
}

// TestFirstScreen signs in to a busy workspace on a new device. Everything that needs the user is in view, and working through it from the
// top leaves every count at zero.
func TestFirstScreen(t *testing.T) {
	t.Parallel()
	for name, size := range map[string]window{"laptop": laptop(), "phone": phone()} {
		t.Run(name, func(t *testing.T) {
			w := busyWorkspace(t)
			w.person = open(chromium(t), t, "about:blank", size)
			command(w.person, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: size == phone()})
			w.visit(w.cluster.Nodes[0].URL())
			call[bool](w.person, "fill", "#user", "ann")
			call[bool](w.person, "fill", "#password", "correct horse")
			call[bool](w.person, "press", "form .btn.main", "")
			if size == laptop() {
				call[string](w.person, "says", ".who", "row")
			} else {
				w.expects(".tabs a", "e.hash + "+onScreen, "true|#unreadtrue|#threadstrue|#mentionstrue")
			}
			w.expects(liftedRows, "text(e).replace(/\\s/g, '')", "row381|row391|Xxia1|Yyan1|Zzoe1|row37")
			w.expects(liftedRows, onScreen, "true|true|true|true|true|true")
			w.expects(threadsLink+" .badge, "+mentionsLink+" .badge", "text(e)", "1|2")
			accessibleIn(w.person, size, dark(size))
			w.shot("first screen on a " + name)
			workThrough(w)
		})
	}
}

func workThrough(w writer) {
	for _, conv := range []string{"row38", "row39", "d~ann~xia", "d~ann~yan", "d~ann~zoe", "row37"} {
		call[bool](w.person, "press", rowOf(conv))
		switch conv {
		case "row38":
			w.expects(".msg.mentioned .text", "text(e)", "@ann please review")
		case "row39":
			w.expects(".replies .badge", "text(e)", "@|2 new")
			call[string](w.person, "says", ".replies", "Last reply")
			w.expects(rowOf(conv)+" .badge", `e.ariaLabel.includes("unread") || ""`, "") // on a phone, the thread will hide the channel
			call[bool](w.person, "press", ".replies")
			call[bool](w.person, "gone", ".replies .badge")
		}
		call[bool](w.person, "gone", rowOf(conv)+".fresh")
		call[bool](w.person, "showList")
	}
	call[bool](w.person, "gone", ".badge, .news, .fresh")
	w.expects("title", `text(e).startsWith("(")`, "false")
}

// TestRowsStayInPlace checks that the section "Unread" waits for the pointer and the keyboard focus to leave the sidebar.
func TestRowsStayInPlace(t *testing.T) {
	t.Parallel()
	w := busyWorkspace(t)
	w.conv = "row37"
	w.load("")
	lifted := func(want string) { w.t.Helper(); w.expects(liftedRows, "e.pathname.slice(-3)", want) }
	mention := func(conv string) {
		w.t.Helper()
		sendAs(t, w.bob, client.Message{Conv: chat.ConvID(conv), Text: "@ann", Mentions: []chat.UserID{"ann"}})
		call[string](w.person, "says", rowOf(conv)+" .badge", "1")
	}
	// Timers hold the rows for two seconds after each movement. They fire at once here, as if the pointer or the focus had been resting.
	run[any](w.person, `{ const start = setTimeout; window.setTimeout = (run, ms, ...args) => start(run, ms === 2000 ? 0 : ms, ...args); } 0`)
	call[bool](w.person, "gone", rowOf("row37")+".fresh")
	call[bool](w.person, "press", rowOf("row38"))
	call[bool](w.person, "gone", rowOf("row38")+".fresh")
	call[bool](w.person, "hover", ".talk .log")
	lifted("w38|w39|xia|yan|zoe")

	call[bool](w.person, "press", rowOf("d~ann~xia"))
	call[bool](w.person, "gone", rowOf("d~ann~xia")+".fresh")
	mention("row10")
	lifted("w38|w39|xia|yan|zoe")
	w.clicks(talkBox)
	lifted("w10|w39|xia|yan|zoe") // the open conversation stays, although it has been read

	w.presses("Shift")
	call[bool](w.person, "focus", rowOf("d~ann~zoe"))
	mention("row11")
	lifted("w10|w39|xia|yan|zoe")
	call[bool](w.person, "focus", talkBox)
	lifted("w10|w11|w39|xia|yan|zoe")
}

// TestResume checks which conversation opens at the start.
func TestResume(t *testing.T) {
	t.Parallel()
	w := busyWorkspace(t)
	home := w.cluster.Nodes[0].URL() + "/"
	w.must(w.bob.ChangeMembers(t.Context(), "row5", chat.Change{User: "cas", Role: chat.Writer})) // which makes it the largest channel
	starts := func(want string) {
		t.Helper()
		w.visit("about:blank")
		w.visit(home)
		w.expects(".who b", "text(e)", want)
	}
	remembers := func(conv chat.ConvID) {
		t.Helper()
		w.conv = conv
		w.load("")
		call[bool](w.person, "gone", rowOf(string(conv))+".fresh")
	}
	starts("row5")
	remembers("row37")
	starts("row37")
	w.expects(liftedRows+"[data-addressed]", onScreen, "true|true|true|true|true")
	call[bool](w.person, "press", ".meb")
	call[bool](w.person, "press", `[aria-label="Back to conversations"]`)
	w.expects(".who b", "text(e)", "row37")

	w.visit("about:blank")
	w.requestAs("ann", http.MethodPatch, "/v1/feed/row37", `{"marked_unread":true}`)
	starts("row5")
	w.expects(rowOf("row37")+" .badge", "e.ariaLabel", "Marked as unread")

	remembers("row38")
	w.visit("about:blank")
	w.becomes(chat.NoRole)
	starts("row5")

	// A phone starts with the list, and Back leads from a conversation to the list.
	w.resize(phone())
	w.visit(home)
	call[bool](w.person, "press", rowOf("d~ann~zoe"))
	call[string](w.person, "says", ".who", "zoe")
	run[bool](w.person, "history.back(), true")
	w.expects(".tabs [aria-current]", "e.pathname + location.pathname", "//")
}
