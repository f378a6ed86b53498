//go:build e2e

package web

import (
	"time"

	"github.com/chatnode/chatnode/chat"
)

// statusAndDoNotDisturb sets both in the web client and with the Go SDK, and reads them on the other side.
func statusAndDoNotDisturb(w writer) {
	ctx := w.t.Context()
	pause := chat.DoNotDisturb{UntilMS: time.Now().Add(time.Hour).UnixMilli()}
	w.must(nil, w.bob.SetDoNotDisturb(ctx, pause))
	if got, err := w.bob.DoNotDisturb(ctx); err != nil || got != pause {
		w.t.Errorf("DoNotDisturb = %v, %v; want %v", got, err, pause)
	}
	if err := w.bob.SetStatus(ctx, chat.CustomStatus{Emoji: ":tea:"}); chat.CodeOf(err) != chat.Invalid {
		w.t.Errorf("a shortcode as the emoji: got %v, want invalid", err)
	}
	w.must(nil, w.bob.SetStatus(ctx, chat.CustomStatus{Emoji: "🌴", Text: "<b>Away</b>"}))
	w.load("")
	call[bool](w.person, "press", ".msg .name", "")
	w.expects(".custom-status", "text(e)", "🌴 <b>Away</b>")
	const shown = `[!!e.querySelector(".dot.dnd"), text(e).includes("Do not disturb")]`
	w.expects(".hero", shown, "true,true")
	w.must(nil, w.bob.SetDoNotDisturb(ctx, chat.DoNotDisturb{}))
	w.expects(".hero", shown, "false,false")

	w.load("")
	w.clicks(".own-status")
	w.expects(".do-not-disturb p", "text(e)", "Pause notifications on all your devices.")
	call[bool](w.person, "fill", "#text", "In a meeting")
	w.presses("Enter")
	w.expects(".note.ok", "text(e)", "Your status is saved.")
	if all, err := w.bob.Profiles(ctx, "ann"); err != nil || all[0].Status.Text != "In a meeting" {
		w.t.Errorf("ann's profile is %+v, %v", all, err)
	}
	w.clicks(".do-not-disturb button:first-of-type")
	w.expects(".do-not-disturb button", "text(e)", "Resume notifications")
	w.clicks(".switch")
	w.expects("#start", "e.value", "22:00")
	accessible(w.person)
	run[any](w.person, `document.querySelector("#end").scrollIntoView(); 0`)
	w.shots("status")
	w.presses("Escape")
	w.expects(".own-status", "e.title", "In a meeting")
	w.visit(run[string](w.person, "location.origin") + "/")
}
