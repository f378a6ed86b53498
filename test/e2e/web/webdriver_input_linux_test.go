//go:build e2e

package web

import "github.com/chatnode/chatnode/test/e2e/browsertest"

// WebDriver's codes of keys that have no character.
const tabKey, enter, shiftKey, escape = "\ue004", "\ue007", "\ue008", "\ue00c"

var keyCodes = map[string]string{"Enter": enter, "Escape": escape, "End": "\ue010", "Delete": "\ue017"}

// send performs the input that the driver has requested. It supports the left mouse button, text and some keys without modifiers.
func (v visitor) send(inputs ...browsertest.Input) {
	v.t.Helper()
	var mouse []object
	for _, in := range inputs {
		switch {
		case in.Type == "mouseMoved":
			mouse = append(mouse, object{"type": "pointerMove", "x": in.X, "y": in.Y})
		case in.Type == "mousePressed" && in.Button == "left":
			mouse = append(mouse, object{"type": "pointerDown", "button": 0})
		case in.Type == "mouseReleased":
			mouse = append(mouse, object{"type": "pointerUp", "button": 0})
		case in.Type == "text":
			v.keys(in.Text)
		case keyCodes[in.Key] != "" && !in.AltKey && !in.CtrlKey && !in.ShiftKey:
			v.keys(keyCodes[in.Key])
		default:
			v.t.Fatalf("only Chromium supports the input %+v", in)
		}
	}
	if len(mouse) > 0 {
		drive[any](v, performActions, object{"actions": []object{{"type": "pointer", "id": "mouse", "actions": mouse}}})
	}
}

// keys types a text. A line break is Shift+Enter, because Enter would send a message.
func (v visitor) keys(text string) {
	v.t.Helper()
	down := func(key string) object { return object{"type": "keyDown", "value": key} }
	up := func(key string) object { return object{"type": "keyUp", "value": key} }
	var strokes []object
	for _, key := range text {
		if key == '\n' {
			strokes = append(strokes, down(shiftKey), down(enter), up(enter), up(shiftKey))
		} else {
			strokes = append(strokes, down(string(key)), up(string(key)))
		}
	}
	drive[any](v, performActions, object{"actions": []object{{"type": "key", "id": "keyboard", "actions": strokes}}})
}
