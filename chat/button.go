package chat

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Button is a choice that a message offers. A click is a reply in the message's thread, with the label as its text and the value in
// [Structure.Click].
type Button struct {
	Label string `json:"label"`           // the text on the button
	Value string `json:"value"`           // identifies the button to the message's author; every reader can see it
	Style string `json:"style,omitempty"` // "primary", "danger", or empty for an ordinary button
}

// Limits on the buttons of a message. All replicas must agree on them.
const (
	ButtonsMax          = 10
	ButtonLabelRunesMax = 80
	ButtonValueBytesMax = 256
	ButtonsBytesMax     = 4096 // of all buttons together, as JSON
)

// CheckButtons returns [OK] if a message may have these buttons. Otherwise it returns an error code and a message that describes the problem.
// All replicas must agree on the result.
func CheckButtons(buttons []Button) (Code, string) {
	if len(buttons) > ButtonsMax {
		return TooLarge, fmt.Sprintf("a message can have at most %d buttons", ButtonsMax)
	}
	for i, b := range buttons {
		switch {
		case !isLine(b.Label, ButtonLabelRunesMax):
			return Invalid, fmt.Sprintf("the label of button %d must be one line of 1 to %d characters", i+1, ButtonLabelRunesMax)
		case !isLine(b.Value, ButtonValueBytesMax) || len(b.Value) > ButtonValueBytesMax:
			return Invalid, fmt.Sprintf("the value of button %d must be one line of 1 to %d bytes", i+1, ButtonValueBytesMax)
		case b.Style != "" && b.Style != "primary" && b.Style != "danger":
			return Invalid, fmt.Sprintf("the style of button %d must be primary or danger, or be omitted", i+1)
		case slices.ContainsFunc(buttons[:i], func(other Button) bool { return other.Value == b.Value }):
			return Invalid, fmt.Sprintf("button %d has the same value as an earlier one; give each button its own", i+1)
		}
	}
	if ButtonsSize(buttons) > ButtonsBytesMax {
		return TooLarge, fmt.Sprintf("the buttons exceed %d bytes together; shorten their values", ButtonsBytesMax)
	}
	return OK, ""
}

// ButtonsSize returns an upper bound of the size of valid buttons as JSON.
func ButtonsSize(buttons []Button) (size int) {
	for _, b := range buttons {
		text := b.Label + b.Value + b.Style
		size += len(`{"label":"","value":"","style":""},`) + len(text) + strings.Count(text, `"`) + strings.Count(text, `\`)
	}
	return size
}

// isLine reports whether s is a text that is not blank, and that can neither break a line nor reorder the text around it. It uses no
// Unicode tables, which change between releases of Go.
func isLine(s string, runesMax int) bool {
	disturbs := func(r rune) bool {
		return unicode.IsControl(r) || r >= '\u2028' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
	}
	return strings.Trim(s, " ") != "" && utf8.ValidString(s) && utf8.RuneCountInString(s) <= runesMax && !strings.ContainsFunc(s, disturbs)
}

// Buttons returns the current buttons of the message e. note is the message's [Note], and may be nil.
func (e *Entry) Buttons(note *Note) []Button {
	switch {
	case e.Erased() || note != nil && note.Erased:
		return nil
	case note != nil && note.Buttons != nil:
		return note.Buttons
	}
	return e.Structure().Buttons
}
