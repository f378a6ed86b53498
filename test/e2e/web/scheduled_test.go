//go:build e2e

package web

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// scheduleAndRemind schedules on the laptop, and manages the items on the phone.
func scheduleAndRemind(laptop, phone writer) {
	const item, submit = "dialog .scheduled-item", "dialog form .btn.main"
	laptop.types("Good morning")
	laptop.clicks(`.composer [aria-label="Schedule message"]`)
	call[bool](laptop.person, "fill", "#scheduled-time", "2001-01-01T09:00")
	laptop.expects("dialog .error", "text(e)", "Choose a time in the future, within a year.")
	call[bool](laptop.person, "press", ".schedule-presets .btn", "Tomorrow")
	laptop.shot("schedule a message")
	accessible(laptop.person)
	laptop.clicks(submit)
	laptop.expects(talkBox, "e.value", "")

	call[bool](phone.person, "press", ".scheduled-link", "Scheduled messages: 1")
	call[bool](phone.person, "press", item+" .btn", "Edit")
	call[bool](phone.person, "fill", "#scheduled-text", "Good morning, @bob")
	phone.clicks(submit)
	phone.expects(item+" .scheduled-text", "text(e)", "Good morning, @bob")
	phone.shot("scheduled list")
	accessible(phone.person)
	call[bool](phone.person, "press", item+" .btn", "Send now")
	phone.sent("Good morning, @bob", "bob")
	phone.expects(item, "wholeText(e)", "")
	call[bool](phone.person, "press", "dialog .btn", "Close")

	ann := program(laptop.t, laptop.cluster, "ann")
	defer func() { _ = ann.Close() }()
	remindAndFail(laptop, phone, ann)
}

func remindAndFail(laptop, phone writer, ann *client.Client) {
	const alert = ".scheduled-alert"
	ctx := laptop.t.Context()
	call[bool](laptop.person, "menu", "Which tea?")
	call[bool](laptop.person, "press", ".menu button", "Remind me")
	call[bool](laptop.person, "fill", "#scheduled-text", "Answer this")
	laptop.clicks("dialog form .btn.main")
	laptop.expects(".scheduled-entry .badge", "text(e)", "1")
	items, err := ann.ListScheduled(ctx)
	laptop.must(nil, err)
	items[0].DueMS = time.Now().UnixMilli()
	laptop.must(ann.Schedule(ctx, items[0]))
	laptop.expects(alert+" b, "+alert+" a", "text(e)", "Reminder|Message in later")
	laptop.shot("reminder")
	accessible(laptop.person)
	call[bool](laptop.person, "press", alert+" .btn", "Done")
	phone.expects(alert, "wholeText(e)", "")

	laptop.becomes(chat.Reader)
	laptop.must(ann.Schedule(ctx, chat.Scheduled{Kind: chat.ScheduledMessage, Conv: laptop.conv, Text: "Too late", DueMS: time.Now().UnixMilli()}))
	phone.expects(alert+" .scheduled-problem", "text(e)", "You have read-only access to this conversation.")
	phone.shot("scheduled message failed")
	call[bool](phone.person, "press", alert+" .btn", "Delete")
	phone.clicks("dialog .btn.stop")
	laptop.expects(alert+", .scheduled-entry", "wholeText(e)", "")
}
