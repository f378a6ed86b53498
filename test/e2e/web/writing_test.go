//go:build e2e

package web

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestWriting: what someone types arrives in the box, is kept, and is shown as it was written.
func TestWriting(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	writer{person: ann, cluster: c}.chooseList()
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	for user, name := range map[string]string{"bob": "Bob", "staff:7": "Аня Иванова", "eve": "B0b", "sara": "שרה", "ali": "علي"} {
		giveName(t, c, user, name)
	}
	for _, tt := range []struct {
		conv string
		run  func(writer)
	}{
		{"typing", typingGoesToTheBox},
		{"layouts", layoutsAndInputMethods},
		{"mentions", mentionsByIDAndName},
		{"shortcuts", shortcutsInEveryLanguage},
		{"picking", enterTakesWhatIsShown},
		{"shown", shownAsWritten},
		{"drafts", draftsAreKept},
		{"removed", rightsEndWhileTyping},
		{"growing", boxGrowsByScript},
		{"large", mentionsBeyondTheRoster},
		{"warnings", mentionsNotifyOrWarn}, // after "picking", because the server reports only a few users as unknown
	} {
		t.Run(tt.conv, func(t *testing.T) {
			w := writer{within(t, ann), c, bob, chat.ConvID(tt.conv)}
			members := []chat.Change{{User: "ann", Role: chat.Admin}, {User: "staff:7", Role: chat.Writer}}
			w.must(bob.Create(t.Context(), client.Conversation{Conv: w.conv, Kind: chat.Channel, Title: tt.conv, Members: members}))
			w.receives("Which tea?")
			w.load("")
			w.clicks(talkBox)
			tt.run(w)
			w.shot("writing " + tt.conv)
		})
	}
}

func typingGoesToTheBox(w writer) {
	w.clicks(".msg")
	w.types("Perhaps the teapot")
	w.expects(talkBox, "e.value", "Perhaps the teapot")
	w.expects(".side, .pinned, .context", "e.className", "")

	w.clicks(`.acts [aria-label="More"]`)
	call[string](w.person, "says", ".menu", "Reply")
	w.presses("Escape")
	command(w.person, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: "mouseMoved", X: 100, Y: 500})
	w.expects(".acts", "e.className", "")

	w.load("/thread/2")
	w.clicks(".side .msg")
	w.types("pure")
	w.expects(threadBox, "e.value", "pure")
}

func layoutsAndInputMethods(w writer) {
	w.clicks(".log")
	w.presses("ArrowUp")
	w.stroke(input.DispatchKeyEventParams{Key: "к", Code: "KeyR", Text: "к"})
	w.expects(".context b", "text(e)", "Reply to Bob")
	w.expects(talkBox, "e.matches(':focus') + e.value", "true")

	const ctrl, composing = 2, 229
	w.stroke(input.DispatchKeyEventParams{Key: "л", Code: "KeyK", Modifiers: ctrl})
	w.types("lay")
	w.expects(".finder .conv b", "text(e)", "layouts")
	w.stroke(input.DispatchKeyEventParams{Key: "Enter", WindowsVirtualKeyCode: composing})
	w.expects(".seek input", "e.value", "lay")
}

func mentionsByIDAndName(w writer) {
	w.types("(@ива")
	w.expects("#offers small", "text(e)", "staff:7")
	w.shot("writing offers")
	w.presses("Enter")
	w.expects(talkBox, "e.value", "(@Аня Иванова ")
	w.stroke(input.DispatchKeyEventParams{Commands: []string{"Undo"}})
	w.expects(talkBox, "e.value.includes('Аня')", "false")

	const text = "@Аня, not `@bob` or @nobody."
	call[bool](w.person, "write", text)
	w.sent(text, "staff:7")
	w.expects(".msg[data-seq] .at", "text(e)", "@Аня Иванова")
	w.presses("ArrowUp")
	call[bool](w.person, "fill", talkBox, text+" @bob.")
	call[string](w.person, "says", ".composer .left", "will find this under Mentions")
	w.presses("Enter")
	w.sent(text+" @bob.", "staff:7", "bob")
}

func mentionsBeyondTheRoster(w writer) {
	members := []chat.Change{{User: "zoe@example.org", Role: chat.Writer}}
	for i := range 500 {
		members = append(members, chat.Change{User: chat.UserID(fmt.Sprint("m", i)), Role: chat.Writer})
	}
	for some := range slices.Chunk(members, 100) {
		w.must(w.bob.ChangeMembers(w.t.Context(), w.conv, some...))
	}
	call[string](w.person, "says", ".who", "504 members")
	call[bool](w.person, "write", "@zoe@example.org: look")
	w.sent("@zoe@example.org: look", "zoe@example.org")
	w.expects(".at", "text(e)", "@zoe@example.org")
	call[bool](w.person, "write", "@zoe@example.org @m99 @eve.")
	call[string](w.person, "says", ".composer .left", "Not notified: @eve.")
}

func enterTakesWhatIsShown(w writer) {
	w.expects(".msg .name", "text(e)", "Bob")
	w.clicks(`[aria-label="New conversation"]`)
	w.clicks("#people")
	w.types("bo")
	w.presses("Enter")
	w.types("dan")
	w.expects("#people", "e.validity.valid", "false")
	w.presses("Enter")
	for _, kind := range []input.DispatchMouseEventType{"mousePressed", "mouseReleased"} { // outside the dialog
		command(w.person, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: kind, X: 100, Y: 400, Button: "left", ClickCount: 1})
	}
	w.expects(".pills bdi, dialog [aria-pressed=true]", "text(e)", "Direct message|Bob|dan")
	call[string](w.person, "says", "dialog .error", "No one has signed in as dan")
	call[bool](w.person, "fill", "#people", "st")
	accessible(w.person)
}

func shownAsWritten(w writer) {
	const table = "\tQ1\t**Q2**\n    2*x + 3*y\t"
	w.pastes("\n" + table + "\n")
	w.presses("Enter")
	w.sent(table)
	w.expects(".mine[data-seq] .text", "text(e) && e.innerText", "\tQ1\tQ2\n    2*x + 3*y") // only innerText shows collapsed spaces
	w.presses("ArrowUp")
	const edited = "  a**b tins\n3. green\n17. black"
	call[bool](w.person, "write", edited)
	w.sent(edited)
	w.expects(".md li", "e.value", "3|17")
	call[bool](w.person, "fill", ".seek input", "tins")
	call[string](w.person, "says", ".hits", "a**b tins")

	w.receives("z" + strings.Repeat("\u0301\u0323", 60) + " " + w.cluster.Nodes[0].URL() + "/c/shown/2")
	w.expects(".text:has(a)", "getComputedStyle(e).overflowY", "clip")
	w.clicks(".text a")
	w.expects(".msg:focus", "location.pathname", "/c/shown/2")
	w.types("thanks")
	w.expects(talkBox, "e.value", "thanks")

	w.must(w.bob.ChangeMembers(w.t.Context(), w.conv,
		chat.Change{User: "ali", Role: chat.Writer}, chat.Change{User: "eve", Role: chat.Writer}, chat.Change{User: "sara", Role: chat.Writer}))
	// Whether a comma precedes "and" depends on the browser's region.
	w.expects(".system:last-child", `text(e).replace(", and", " and")`, "Bob (bob) added \u2068علي\u2069, B0b (eve) and \u2068שרה\u2069")
}

func draftsAreKept(w writer) {
	for path, box := range map[string]string{"": talkBox, "/thread/2": threadBox} {
		w.load(path)
		w.clicks(box)
		// As if the page went away before IndexedDB had written anything.
		run[any](w.person, `IDBObjectStore.prototype.put = () => { throw new DOMException("", "AbortError"); }; 0`)
		w.types("no pause")
		w.load(path)
		w.expects(box, "e.value", "no pause")
	}
	w.load("")
	call[bool](w.person, "keepsKey", "agreed/draft/drafts") // the broken storage has lost the record of the upload, so the draft would return
	w.clicks(talkBox)
	w.presses("Enter")
	w.expects(".mine[data-seq] .text", "text(e)", "no pause")
	w.presses("ArrowUp")
	call[string](w.person, "holds", "no pause")
	call[bool](w.person, "fill", talkBox, "half an edit")
	call[bool](w.person, "choose", "Which tea?", "Reply")
	call[bool](w.person, "choose", "no pause", "Edit")
	w.load("")
	w.expects(talkBox, "e.value", "half an edit")
	w.clicks(`.context [aria-label="Cancel"]`)

	w.clicks(talkBox)
	w.pastes("one tab")
	other := w.tab(w.cluster.Nodes[0].URL() + "/c/drafts")
	call[string](other, "holds", "one tab")
	call[bool](other, "fill", talkBox, "one more tab")
	w.expects(talkBox, "e.value", "one more tab")
	other.close()
	w.stroke(input.DispatchKeyEventParams{Commands: []string{"Undo"}})
	w.expects(talkBox, "e.value", "one tab")
}

func rightsEndWhileTyping(w writer) {
	call[bool](w.person, "write", "first", "second")
	w.sent("second")
	w.types("unsent")
	w.becomes(chat.Reader)
	call[string](w.person, "says", ".closed", "read-only access")
	w.expects(talkBox+"[readonly]", "e.value", "unsent")
	call[bool](w.person, "menu", "first")
	w.expects(".menu kbd", "text(e)", "F|S|U|C|L|Delete")
	call[bool](w.person, "press", ".menu button", "Delete for everyone")
	call[bool](w.person, "press", "dialog .btn.stop", "Delete")
	w.shot("writing unsent")
	w.expects(".mine .text", "text(e)", "second")

	w.becomes(chat.NoRole)
	call[string](w.person, "says", ".closed", "no longer")
	w.expects(talkBox+"[readonly]", "e.value", "unsent")
	w.expects(".msg .text", "text(e)", "") // a former member can read no message
}

// boxGrowsByScript: as in browsers without field-sizing.
func boxGrowsByScript(w writer) {
	run[any](w.person, `CSS.supports = () => false; document.querySelector("textarea").style.fieldSizing = "fixed"`)
	for range 4 {
		w.receives(strings.Repeat("line\n", 10) + "end")
	}
	call[[]string](w.person, "sees", 4, "line")
	call[bool](w.person, "newest")
	w.clicks(talkBox)
	w.pastes(strings.Repeat("draft\n", 8))
	w.expects(talkBox, "e.clientHeight > 180", "true")
	w.types("more")
	w.receives("newest")
	call[[]string](w.person, "sees", 1, "newest")
	w.expects(".log", "e.scrollHeight - e.scrollTop - e.clientHeight < 2", "true")
}
