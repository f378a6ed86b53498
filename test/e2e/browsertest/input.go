//go:build e2e

package browsertest

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// inputBinding is the function with which driver.js requests input.
const inputBinding = "requestInput"

// serveInput sends the input that a page has requested, and reports the outcome to that page.
func serveInput(tab context.Context, request *runtime.EventBindingCalled) {
	var inputs []Input
	err := json.Unmarshal([]byte(request.Payload), &inputs)
	for i := 0; err == nil && i < len(inputs); i++ {
		err = dispatch(tab, inputs[i])
	}
	answer := "driver.inputSent()"
	if err != nil {
		answer = fmt.Sprintf("driver.inputSent(%q)", err)
	}
	// This fails if the input has replaced the document, and then nobody is waiting.
	_, _ = chromedp.Call(tab, runtime.Evaluate, runtime.EvaluateParams{Expression: answer, ContextID: request.ExecutionContextID})
}

func dispatch(tab context.Context, in Input) (err error) {
	switch in.Type {
	case "mouseMoved", "mousePressed", "mouseReleased":
		_, err = chromedp.Call(tab, input.DispatchMouseEvent, input.DispatchMouseEventParams{
			Type: input.DispatchMouseEventType(in.Type), X: in.X, Y: in.Y, Button: input.MouseButton(in.Button), ClickCount: in.ClickCount,
		})
	case "touchStart", "touchMove":
		_, err = chromedp.Call(tab, input.DispatchTouchEvent, input.DispatchTouchEventParams{
			Type: input.DispatchTouchEventType(in.Type), TouchPoints: []*input.TouchPoint{{X: in.X, Y: in.Y}},
		})
	case "touchEnd":
		_, err = chromedp.Call(tab, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchEnd", TouchPoints: []*input.TouchPoint{}})
	case "text":
		_, err = chromedp.Call(tab, input.InsertText, input.InsertTextParams{Text: in.Text})
	case "key":
		err = pressKey(tab, in)
	default:
		err = fmt.Errorf("unknown input type %q", in.Type)
	}
	return err
}

// pressKey presses and releases a key of a US keyboard.
func pressKey(tab context.Context, in Input) error {
	var key *kb.Key
	for _, candidate := range kb.Keys {
		if candidate.Key == in.Key {
			key = candidate
		}
	}
	if key == nil {
		return fmt.Errorf("the keyboard has no key %q", in.Key)
	}
	event := input.DispatchKeyEventParams{Type: "keyDown", Key: key.Key, Code: key.Code, WindowsVirtualKeyCode: key.Windows}
	for modifier, held := range map[kb.Modifier]bool{kb.ModifierAlt: in.AltKey, kb.ModifierCtrl: in.CtrlKey, kb.ModifierShift: in.ShiftKey || key.Shift} {
		if held {
			event.Modifiers |= int64(modifier)
		}
	}
	if key.Print && !in.AltKey && !in.CtrlKey {
		event.Text = key.Text
	}
	if _, err := chromedp.Call(tab, input.DispatchKeyEvent, event); err != nil {
		return err
	}
	event.Type = "keyUp"
	event.Text = ""
	_, err := chromedp.Call(tab, input.DispatchKeyEvent, event)
	return err
}
