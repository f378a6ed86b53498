//go:build e2e

package web

import (
	"fmt"
	"strings"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// These are steps of [TestChannels]. They use channels of their own, whose names sort after those of the other steps.

func headerAndReferences(w writer) {
	w.conv = "wiki"
	ann := []chat.Change{{User: "ann", Role: chat.Writer}}
	w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: w.conv, Kind: chat.Channel, Title: "Wiki", Members: ann}))
	w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: "unjoined", Kind: chat.Channel, Title: "Yoga club", Listed: true}))
	w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: "hidden", Kind: chat.Channel, Title: "hidden"}))
	w.receives("#hidden #wiki, #yoga-club. x#wiki https://example.org/#wiki")
	w.load("")
	w.expects(".log a.at", "text(e) + e.pathname", "#wiki/c/wiki|#yoga-club/c/unjoined")
	visibility := func(want string) {
		w.t.Helper()
		w.expects(`.conv[href="/c/wiki"] > svg`, "e.ariaLabel", want)
		call[string](w.person, "says", ".who", want)
	}
	visibility("Private channel")
	members := new(chat.PermitMembers)
	w.must(w.bob.Alter(w.t.Context(), w.conv, client.Changes{Open: new(true), PinMessages: members, SetTopic: members}))
	visibility("Public channel")

	call[bool](w.person, "press", ".who", "")
	call[bool](w.person, "press", ".hero button", "Edit description")
	call[bool](w.person, "fill", "#topic", "<b>See</b> https://example.org/a")
	call[bool](w.person, "press", "dialog button", "Save")
	w.expects(".topic p", "text(e) + e.querySelector('a').href", "<b>See</b> example.org/ahttps://example.org/a")
	call[bool](w.person, "menu", "#hidden")
	call[bool](w.person, "press", ".menu button", "Pin")
	call[string](w.person, "says", ".system", "You pinned a message")
}

func resizableThread(w writer) {
	w.conv = "wiki"
	w.load("")
	w.clicks(".talk .msg .meta")
	w.expects(".acts button", "text(e) || e.ariaLabel", "👍|❤️|😂|React|Reply in thread|Reply|More")
	w.clicks(`.acts [aria-label="React with 😂"]`)
	w.expects(".reactions [aria-pressed=true]", "text(e)", "😂 1")
	w.clicks(`.acts [aria-label="Reply in thread"]`)
	w.expects(".side", "e.offsetWidth", "440")
	w.expects(".side textarea", "e === document.activeElement", "true") // or it would take the focus from the resizer later
	x := run[float64](w.person, `document.querySelector(".resizer").getBoundingClientRect().x + 4`)
	for _, event := range []input.DispatchMouseEventParams{{Type: "mousePressed", X: x}, {Type: "mouseMoved", X: x - 100}, {Type: "mouseReleased", X: x - 100}} {
		event.Y, event.Button = 300, "left"
		command(w.person, input.DispatchMouseEvent, event)
	}
	w.expects(".side", "e.offsetWidth", "540")
	call[bool](w.person, "focus", ".resizer")
	w.presses("ArrowRight")
	w.expects(".side", "e.offsetWidth", "508")
	w.load("/thread/2")
	w.expects(".side", "e.offsetWidth", "508")

	// The thread never covers a part of its channel, and code wraps in both.
	code := "```go\n" + strings.Repeat(`tag := "<b>bold</b>"; `, 6) + "\n```"
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Target: 2, Text: code, ContentType: "text/markdown"}))
	w.resize(window{width: 1024, height: 768})
	w.expects(".talk", `e.getBoundingClientRect().right <= person.find(".side").getBoundingClientRect().left`, "true")
	w.expects(".code:has([data-token])", `e.scrollWidth <= e.clientWidth && !e.querySelector("b")`, "true|true")
	w.resize(window{width: 800, height: 768})
	w.expects(".talk", "getComputedStyle(e).visibility", "hidden (hidden)")
	w.resize(laptop())
}

func messageToSeveral(w writer) {
	giveName(w.t, w.cluster, "cas", "Cas")
	var first string
	for range 2 { // the second time continues the same group
		w.load("")
		if first != "" {
			call[string](w.person, "says", ".conv", "bob, Cas") // the cached list may lack the group
		}
		call[bool](w.person, "press", `[aria-label="New conversation"]`, "")
		for _, user := range []string{"bob", "cas"} {
			call[bool](w.person, "fill", "#people", user)
			w.clicks("#people")
			w.presses("Enter")
			call[string](w.person, "says", ".pills", user[1:])
		}
		call[bool](w.person, "press", "dialog .btn.main:enabled", "")
		w.expects(".who b, .conv[aria-current] .cut", "text(e)", "bob, Cas|bob, Cas")
		path := run[string](w.person, "location.pathname")
		if first != "" && path != first {
			w.t.Errorf("the same people got the group %s, want %s", path, first)
		}
		first = path
	}
}

// awaitSetting waits until the server has a change of ann's settings. A navigation right after the change could cancel the request.
func (w writer) awaitSetting(text string) {
	w.t.Helper()
	wait.True(w.t, "the setting "+text, func() bool {
		settings, err := w.cluster.Get(w.cluster.Nodes[0].URL()+"/v1/settings", w.cluster.Token(w.t, "ann"))
		return err == nil && strings.Contains(string(settings), text)
	})
}

func sidebarSections(w writer) {
	for i := range 25 {
		id := fmt.Sprint("z", i)
		w.must(w.bob.Create(w.t.Context(), client.Conversation{
			Conv: chat.ConvID(id), Kind: chat.Channel, Title: id, Members: []chat.Change{{User: "ann", Role: chat.Writer}},
		}))
	}
	w.visit(w.cluster.Nodes[0].URL() + "/#settings/look")
	call[bool](w.person, "press", ".seg button", "Sections")
	w.awaitSetting(`"layout":"sidebar"`)
	w.conv = "wiki"
	w.load("")
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: "z0", Text: "news"}))
	call[string](w.person, "says", ".conv.fresh", "z0")
	call[bool](w.person, "press", ".list-footer button", "Mark all as read") // so that every row is in its own section
	call[bool](w.person, "press", "dialog button", "Mark all as read")
	call[bool](w.person, "gone", `[data-section="unread"]`)
	call[bool](w.person, "press", `[href="/c/z1"] + .tool`, "")
	call[bool](w.person, "press", ".menu button", "Move to")
	call[bool](w.person, "press", ".menu button", "New section")
	call[bool](w.person, "fill", "#section", "Work")
	call[bool](w.person, "press", "dialog button", "Save")
	call[bool](w.person, "press", `[href="/c/wiki"] + .tool`, "")
	call[bool](w.person, "press", ".menu button", "Move to")
	call[bool](w.person, "press", ".menu button", "Favorites")
	w.expects(".fold", "text(e)", "Favorites|Work|Channels|Direct messages")
	w.expects(".conv:focus", "text(e)", "Wiki")
	for _, section := range []string{"channels", "favorites"} { // the focus also follows a change that arrives through the list
		run[any](w.person, fmt.Sprintf(`void fetch("/v1/feed/wiki", { method: "PATCH", headers: { authorization: "Bearer %s" }, body: '{"pinned":%t}' })`,
			w.cluster.Token(w.t, "ann"), section == "favorites"))
		w.expects(`[data-section="`+section+`"] .conv:focus`, "text(e)", "Wiki")
	}
	w.expects(".sections", `e.querySelectorAll(".conv")[24].getBoundingClientRect().bottom <= 768`, "true")

	w.presses("ArrowDown", "ArrowDown", "ArrowDown")
	w.expects(".fold:focus", "text(e)", "Channels")
	w.presses("Enter")
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: "z2", Text: "news"}))
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: "z3", Text: "@ann", Mentions: []chat.UserID{"ann"}}))
	w.expects(`[data-section="channels"] .conv`, "e.className + e.pathname", "conv fresh/c/z3") // the focus keeps it in its section

	run[any](w.person, `document.querySelector(".sections").style.maxHeight = "60px"`)
	w.clicks(".more-unread.down button")
	w.expects(".conv:focus", "e.pathname", "/c/z3")
	run[any](w.person, `document.querySelector(".sections").style.maxHeight = ""`)
	accessible(w.person) // only now, because a phone's width hides the sidebar, which then loses the focus
	w.shots("sidebar")

	// A device that has stored nothing gets the same sidebar.
	w.awaitSetting(`"closed/channels":true`)
	other := writer{open(chromium(w.t), w.t, w.cluster.Nodes[0].URL()+"/", laptop()), w.cluster, w.bob, w.conv}
	call[bool](other.person, "fill", "#user", "ann")
	call[bool](other.person, "fill", "#password", "correct horse")
	call[bool](other.person, "press", "form .btn.main", "")
	other.expects(".fold", "text(e) + e.ariaExpanded", "Unreadtrue|Favoritestrue|Worktrue|Channelsfalse|Direct messagestrue")
}

func workspaceNameAndLogo(w writer) {
	w.visit(w.cluster.Nodes[0].URL() + "/")
	run[any](w.person, fmt.Sprintf(`void fetch("/v1/admin/workspace", { method: "POST", headers: { authorization: "Bearer %s" },
		body: JSON.stringify({ name: "<i>Acme</i>", logo: document.createElement("canvas").toDataURL().split(",")[1] }),
	}).then(() => document.body.classList.add("named"))`, w.cluster.AdminToken(w.t)))
	w.expects("body", "e.className", "named")
	w.conv = "wiki"
	w.load("")
	w.expects(".list .bar h2, title", `text(e).replace(/^\(\d+\) /, "")`, "Wiki · <i>Acme</i>|<i>Acme</i>")
	w.expects(".list .logo", "e.naturalWidth", "300")
	w.signOut()
	w.expects(".door .workspace, title", "text(e)", "<i>Acme</i>|<i>Acme</i>")
	w.expects(".door .logo", "e.naturalWidth", "300")
}
