package wire

import (
	"cmp"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// HasControls reports whether the message has buttons, clicks one, or is a poll.
func (v *SendRequest) HasControls() bool { return len(v.Buttons) > 0 || v.Click != "" || v.Poll != nil }

// CheckControls validates the fields buttons, click and poll.
func (v *SendRequest) CheckControls() error {
	switch {
	case !v.HasControls():
		return nil
	case v.Forwards():
		return invalid("forward cannot be combined with buttons, click or poll; send those in a separate message")
	case v.Click != "":
		plain := len(v.Buttons) == 0 && v.Poll == nil && !v.More && len(v.Attachments) == 0 && len(v.Mentions) == 0 && v.Everyone == ""
		return cmp.Or(
			require(v.Target != 0, "click requires the target field, which identifies the message with the button"),
			require(len(v.Click) <= chat.ButtonValueBytesMax, "click must be the value of one of the message's buttons"),
			require(plain, "click cannot be combined with buttons, poll, more, attachments, mentions or everyone"),
		)
	case v.Poll != nil:
		return cmp.Or(
			require(strings.TrimSpace(v.Text) != "", "a poll needs its question in the text field"),
			require(len(v.Buttons) == 0 && !v.More, "poll cannot be combined with buttons or more"),
			faultUnlessOK(v.Poll.Check()),
		)
	}
	return checkButtons(v.Buttons)
}

// noteAnonymous records an unknown field that asks for secret votes, in a poll or next to it. Ignoring it would publish them.
func (d *Decoder) noteAnonymous(key string) {
	if (key == "anonymous" || key == "is_anonymous") && d.p.peek() == 't' {
		d.anonymous = true
	}
}

func checkButtons(buttons []chat.Button) error { return faultUnlessOK(chat.CheckButtons(buttons)) }

func faultUnlessOK(code chat.Code, msg string) error {
	if code == chat.OK {
		return nil
	}
	return chat.E("decode", code, msg, nil)
}

// Check implements [Request].
func (v *ClosePollRequest) Check() error { return v.checkAct(v.Target) }

// AppendButtons appends a comma to dst, followed by the "buttons" JSON field of a message or an edit. It appends nothing if buttons is nil.
// The output is stored and hashed in the log, so it must never change.
func AppendButtons(dst []byte, buttons []chat.Button) []byte {
	if buttons == nil {
		return dst
	}
	dst = append(dst, `,"buttons":[`...)
	for i := range buttons {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = braces(appendButton(dst, &buttons[i]), len(dst))
	}
	return append(dst, ']')
}
