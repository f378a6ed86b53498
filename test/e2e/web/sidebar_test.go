//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestSidebar checks the default layout, the keyboard and the rendering of rows. Each step builds on the previous ones.
func TestSidebar(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	for _, step := range []struct {
		name string
		run  func(writer)
	}{
		{"default", sidebarByDefault}, {"arrow keys", sidebarArrowKeys}, {"shortcuts", shortcutsFollowTheScreen}, {"focus", focusIsKept},
		{"rendered rows", messageRendersOneRow}, {"chosen list", chosenListStays}, {"rendered rows of the list", messageRendersOneRow},
	} {
		t.Run(step.name, func(t *testing.T) { step.run(writer{within(t, ann), c, bob, "row0"}) })
	}
}

// createRows adds a user to the channels row<from> to row<to-1>.
func (w writer) createRows(user chat.UserID, from, to int) {
	w.t.Helper()
	for i := from; i < to; i++ {
		title, members := fmt.Sprint("row", i), []chat.Change{{User: user, Role: chat.Writer}}
		w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: chat.ConvID(title), Kind: chat.Channel, Title: title, Members: members}))
	}
}

// requestAs changes something as another device of a user would.
func (w writer) requestAs(user, method, path, body string) {
	w.t.Helper()
	r, err := http.NewRequestWithContext(w.t.Context(), method, w.cluster.Nodes[0].URL()+path, strings.NewReader(body))
	w.must(nil, err)
	r.Header.Set("Authorization", "Bearer "+w.cluster.Token(w.t, user))
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	w.must(nil, err)
	_ = response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		w.t.Fatalf("%s %s: %s", method, path, response.Status)
	}
}

// chooseList gives ann the layout that previews messages, although she is in a channel.
func (w writer) chooseList() {
	w.t.Helper()
	w.requestAs("ann", http.MethodPut, "/v1/settings/sidebar", `{"layout":"list"}`)
	run[bool](w.person, `dispatchEvent(new Event("focus"))`) // the page reads the setting again
	w.expects(".list", "e.className", "list")
}

// newDeviceShows signs ann in on a new device, and checks that its rows appear in no other layout first.
func (w writer) newDeviceShows(class string) {
	w.t.Helper()
	other := writer{person: open(chromium(w.t), w.t, w.cluster.Nodes[0].URL()+"/", laptop())}
	run[any](other.person, `window.layouts = new Set();
		new MutationObserver(() => layouts.add(document.querySelector(".list:has(.conv)")?.className)).observe(document, { childList: true, subtree: true }); 0`)
	call[bool](other.person, "fill", "#user", "ann")
	call[bool](other.person, "fill", "#password", "correct horse")
	call[bool](other.person, "press", "form .btn.main", "")
	other.expects(".list:has(.list-footer)", "[...layouts].filter(Boolean)", class)
}

func sidebarByDefault(w writer) {
	w.expects(".list", "e.className", "list")
	w.createRows("ann", 0, 6)
	w.expects(".list:not(.sidebar)", `e.querySelectorAll(".conv").length`, "6")
	w.reload()
	w.expects(".sidebar .conv", "text(e)", "row0|row1|row2|row3|row4|row5")
	w.newDeviceShows("list sidebar")

	w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: "lobby", Kind: chat.Channel, Title: "Lobby", Listed: true}))
	newcomer := writer{person: open(chromium(w.t), w.t, w.cluster.Nodes[0].URL()+"/", laptop())}
	// The directory responds after the conversation list has loaded.
	run[any](newcomer.person, `{ const prompt = fetch, late = () => new Promise((done) => setTimeout(done, 500));
		window.fetch = async (url, init) => (await Promise.all([prompt(url, init), String(url).includes("/v1/channels") && late()]))[0]; } 0`)
	call[bool](newcomer.person, "register", "cas")
	newcomer.expects(".list", "e.className", "list sidebar")
	newcomer.expects(".list-footer", "e.children.length", "0 (hidden)") // a member gets no link to the console
}

func sidebarArrowKeys(w writer) {
	const tabStops = `.conversations :is(a, button):not([tabindex="-1"])`
	w.receives("the question")
	w.load("")
	w.expects(tabStops, "text(e)", "row0")
	w.clicks(".list .seek input")
	for _, step := range [][2]string{
		{"ArrowDown", "Channels"}, {"ArrowRight", "Options for the section Channels"}, {"ArrowDown", "row0"}, {"End", "row5"},
		{"ArrowRight", "Options for row5"}, {"ArrowLeft", "row5"}, {"ArrowUp", "row4"}, {"Home", "Channels"},
	} {
		w.presses(step[0])
		w.expects(":focus, "+tabStops, "e.ariaLabel ?? text(e.querySelector('.cut'))", step[1])
	}
	accessible(w.person)
}

func shortcutsFollowTheScreen(w writer) {
	leads := func(key string, unread bool, want string) {
		w.t.Helper()
		call[bool](w.person, "key", "", key, map[string]bool{"altKey": true, "shiftKey": unread})
		w.expects(".conv[aria-current]", "e.pathname", "/c/"+want)
	}
	w.clicks(talkBox) // rows keep their sections while the pointer or the focus is among them
	for conv, settings := range map[string]string{
		"row1": `{"archived":true}`, "row2": `{"notify":"none"}`, "row3": `{"marked_unread":true}`, "row5": `{"pinned":true}`,
	} {
		w.requestAs("ann", http.MethodPatch, "/v1/feed/"+conv, settings)
	}
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: "row2", Text: "noise"}))
	w.expects(".conv", "e.pathname.slice(3) + (/unread/.test(e.lastElementChild.ariaLabel ?? wholeText(e)) ? '*' : '')", "row3*|row5|row0|row2*|row4")
	leads("ArrowDown", true, "row3")
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: "row5", Text: "news"}))
	w.expects(".conv.fresh", "e.pathname", "/c/row5")
	leads("ArrowUp", true, "row5")
	w.expects(".conv", "e.pathname.slice(3)", "row5|row0|row2|row3|row4")
	leads("ArrowDown", false, "row0")
	leads("ArrowDown", false, "row2")
	call[bool](w.person, "press", ".list-footer button", "Archived")
	w.expects(".conv", "e.pathname", "/c/row1")
	leads("ArrowUp", false, "row1")
}

func focusIsKept(w writer) {
	enter := func(selector, text string) {
		w.t.Helper()
		call[bool](w.person, "focus", selector, text)
		w.presses("Enter")
	}
	onQuestion := func() { w.t.Helper(); w.expects(".talk .msg:focus .text", "text(e)", "the question") }
	w.load("")
	call[bool](w.person, "write", "mine")
	call[string](w.person, "says", ".msg[data-seq]", "mine")
	call[bool](w.person, "key", ".log", "ArrowUp", map[string]bool{})
	w.presses("Delete")
	enter("dialog[open] .btn.stop", "")
	w.expects(".log:focus-within:not(:has(dialog))", "wholeText(e).includes('mine')", "false")
	w.presses("ArrowUp")
	onQuestion()
	for range 2 { // the message's keys work again afterward
		w.types("t")
		w.expects(threadBox, "e.matches(':focus')", "true")
		w.presses("Escape")
		onQuestion()
	}

	enter(".who", "")
	enter(".side .shut", "")
	w.expects(".who", "e.matches(':focus')", "true")

	enter(`[href="/c/row3"] + .tool`, "")
	enter(".menu button", "Archive")
	w.expects(".conv:focus", "e.pathname", "/c/row4")
	w.requestAs("ann", http.MethodPatch, "/v1/feed/row4", `{"pinned":true}`)
	w.expects(`[data-section="favorites"] .conv:focus`, "e.pathname", "/c/row4")
}

// messageRendersOneRow relies on the fact that rendering a row encodes its ID for the link. The page's own background work renders all rows
// now and then, so one clean round is enough.
func messageRendersOneRow(w writer) {
	w.visit(w.cluster.Nodes[0].URL() + "/#threads") // the row of an open conversation is not cached
	run[any](w.person, `{ const encode = encodeURIComponent; window.encoded = new Set(); encodeURIComponent = (id) => encoded.add(id) && encode(id); } 0`)
	w.conv = "row4"
	const badge = `driver.all('.conv[href="/c/row4"] > .sr, .conv[href="/c/row4"] .line2 > .sr').map(driver.wholeText).join()`
	var rendered string
	for round := 0; round < 20 && rendered != "row4"; round++ {
		run[any](w.person, "encoded.clear(); window.before = "+badge+"; 0")
		w.receives("news")
		rendered = run[string](w.person, "person.until(() => "+badge+` !== before).then(() => [...encoded].filter((id) => /^row/.test(id)).join())`)
	}
	if rendered != "row4" {
		w.t.Errorf("a message in row4 renders the rows %q", rendered)
	}
}

func chosenListStays(w writer) {
	w.requestAs("ann", http.MethodPut, "/v1/settings/sidebar", `{}`) // as release 0.6.0 stores that choice
	w.newDeviceShows("list")
	w.load("")
	w.expects(`.conversations a:not([tabindex="-1"]) b`, "text(e)", "row0")
}
