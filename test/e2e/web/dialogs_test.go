//go:build e2e

package web

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

const (
	dialogSubmit = "dialog form .btn.main"
	dialogError  = "dialog .note.bad"
)

// holdsResponse lets the page's next POST to a path reach the server, but keeps the response until [writer.losesResponse].
func (w writer) holdsResponse(suffix string) {
	w.t.Helper()
	run[bool](w.person, `(() => {
		const original = fetch;
		window.held = new Promise((arrived) => (window.fetch = async (url, init) => {
			if (init?.method !== "POST" || !url.endsWith("`+suffix+`")) return original(url, init);
			window.fetch = original;
			await original(url, init);
			return new Promise((answer) => arrived(() => answer(Response.json({ code: "timeout" }, { status: 504 }))));
		}));
		return true;
	})()`)
}

func (w writer) losesResponse() {
	w.t.Helper()
	run[bool](w.person, "held.then((lose) => !lose())")
	call[string](w.person, "says", dialogError, "")
}

// schedulingWithLostResponses cancels and retries after a lost response, and then edits the same message on two devices.
func schedulingWithLostResponses(laptop, phone writer) {
	const item = "dialog .scheduled-item"
	schedule := func() {
		laptop.holdsResponse("/v1/scheduled")
		call[bool](laptop.person, "press", `.composer [aria-label="Schedule message"]`, "")
		call[bool](laptop.person, "press", dialogSubmit, "")
	}
	laptop.types("Hello")
	call[bool](laptop.person, "holdTimers", 10_000) // lockFor in ui/request.js
	schedule()
	for range 2 {
		laptop.presses("Escape")
	}
	laptop.expects("dialog[open] :is(input, .row .btn)", `e.matches(":disabled")`, "true|true|true")
	call[bool](laptop.person, "releaseTimers")
	laptop.losesResponse()
	phone.expects(".scheduled-link", "text(e)", "Scheduled messages: 1")
	call[bool](laptop.person, "press", "dialog .btn", "Cancel")
	phone.expects(".scheduled-link", "wholeText(e)", "")
	laptop.expects(talkBox, "e.value", "Hello")

	schedule()
	laptop.losesResponse()
	call[bool](laptop.person, "press", ".schedule-presets .btn", "In 1 hour")
	call[bool](laptop.person, "press", dialogSubmit, "")
	laptop.expects(talkBox, "e.value", "")

	for _, w := range []writer{laptop, phone} {
		call[bool](w.person, "press", ".scheduled-link", "Scheduled messages: 1")
		call[bool](w.person, "press", item+" .btn", "Edit")
	}
	call[bool](laptop.person, "press", ".schedule-presets .btn", "Tomorrow")
	call[bool](phone.person, "fill", "#scheduled-text", "Hello again")
	for _, w := range []writer{phone, laptop} {
		call[bool](w.person, "press", dialogSubmit, "")
		w.expects(item+" .scheduled-text", "text(e)", "Hello again")
	}
	call[bool](phone.person, "press", item+" .btn", "Edit")
	call[bool](laptop.person, "press", item+" .btn", "Send now")
	phone.expects(dialogError, "text(e)", "This has already been sent, completed or deleted.")
	call[bool](phone.person, "press", "dialog .btn", "Cancel")
	for _, w := range []writer{laptop, phone} {
		call[bool](w.person, "press", "dialog .btn", "Close")
	}
}

// creatingWithLostResponses retries the creation of a group conversation and of its webhook.
func creatingWithLostResponses(w, _ writer) {
	// The server applies the request under another reference, and the page receives an error.
	run[bool](w.person, `(() => {
		const { send } = WebSocket.prototype;
		WebSocket.prototype.send = function (data) {
			if (data.includes('"type":"create"')) WebSocket.prototype.send = send;
			const split = (frame) => (frame.type === "create" ? [{ ...frame, ref: 1e9 }, { type: "lost", ref: frame.ref }] : frame);
			send.call(this, JSON.stringify([JSON.parse(data)].flat().flatMap(split)));
		};
		return true;
	})()`)
	call[bool](w.person, "press", `[aria-label="New conversation"]`, "")
	call[bool](w.person, "press", "dialog .seg button", "Group")
	call[bool](w.person, "fill", "#title", "Only once")
	call[bool](w.person, "press", dialogSubmit, "")
	call[string](w.person, "says", dialogError, "")
	call[string](w.person, "says", ".conv", "Only once")
	call[bool](w.person, "press", dialogSubmit, "")
	call[bool](w.person, "press", ".who", "Only once")
	w.expects(`.conv[href^="/c/g-"]`, `e.getAttribute("aria-current")`, "page")

	call[bool](w.person, "press", ".side .rowb", "Incoming webhooks")
	call[bool](w.person, "fill", "#webhook-name", "Builds")
	w.holdsResponse("/incoming")
	call[bool](w.person, "press", dialogSubmit, "")
	w.losesResponse()
	call[bool](w.person, "press", dialogSubmit, "")
	call[string](w.person, "filled", "#webhook-url")
	call[bool](w.person, "press", "dialog .btn", "Done")
	call[bool](w.person, "press", ".side .rowb", "Incoming webhooks")
	w.expects(".webhooks b", "text(e)", "Builds")
	call[bool](w.person, "press", "dialog .btn", "Done")
}

// changesFromElsewhere deletes a message that a reminder and a dialog show, and changes two fields of the profile on two devices.
func changesFromElsewhere(laptop, phone writer) {
	const quote = ".scheduled-alert .scheduled-quote p"
	show := func(w writer, path string) {
		run[bool](w.person, `(history.pushState(null, "", "`+path+`"), dispatchEvent(new PopStateEvent("popstate")))`)
	}
	ctx := laptop.t.Context()
	ann := program(laptop.t, laptop.cluster, "ann")
	defer func() { _ = ann.Close() }()
	ack, err := laptop.bob.Send(ctx, client.Message{Conv: laptop.conv, Text: "The code is 1234"})
	laptop.must(nil, err)
	laptop.must(ann.Schedule(ctx, chat.Scheduled{Kind: chat.ScheduledReminder, Conv: laptop.conv, Target: ack.Seq, DueMS: time.Now().UnixMilli()}))
	show(phone, "/")
	phone.reload()
	phone.expects(quote, "text(e)", "The code is 1234")
	phone.expects("title", `text(e).startsWith("🔔")`, "true")
	call[bool](laptop.person, "menu", "The code is")
	call[bool](laptop.person, "press", ".menu button", "Forward")
	laptop.must(laptop.bob.Erase(ctx, laptop.conv, ack.Seq))
	laptop.expects(dialogError, "text(e)", "This message has been deleted.")
	call[bool](laptop.person, "press", "dialog .btn", "Cancel")
	phone.expects(quote, "text(e)", "Message deleted")
	call[bool](phone.person, "press", ".scheduled-alert .btn", "Done")

	save := func(w writer, field, text string) {
		show(w, "/#settings/profile")
		call[bool](w.person, "fill", field, text)
		call[bool](w.person, "press", ".form .btn.main", "")
		call[string](w.person, "says", ".form .note.ok", "")
	}
	save(laptop, "#about", "Coffee")
	save(phone, "#about", "Tea")
	save(laptop, "#name", "Ann")
	laptop.expects("#about", "e.value", "Tea")
	for _, w := range []writer{laptop, phone} {
		show(w, "/")
	}
}
