//go:build e2e

package web

import "github.com/chromedp/cdproto/emulation"

// keyboard: ann uses no mouse.
func keyboard(s scene) {
	ann := s.ann
	const box = ".talk .composer textarea"
	ctrl, none := map[string]bool{"ctrlKey": true}, map[string]bool{}
	call[bool](ann, "key", box, "Escape", none)
	call[bool](ann, "gone", ".side")
	for _, step := range []struct {
		at, key string
		with    map[string]bool
		focus   string // after it
	}{
		{box, "k", ctrl, "Search conversations"},
		{".list .seek input", "ArrowDown", none, ""},
		{"", "Escape", none, "Message to Tea at four"},
		{box, "f", ctrl, "Search messages"},
		{"", "Escape", none, "Message to Tea at four"},
		{box, "g", ctrl, "Date"},
	} {
		call[bool](ann, "key", step.at, step.key, step.with)
		if step.focus != "" {
			call[string](ann, "focused", step.focus)
		}
	}
	call[bool](ann, "press", "dialog button", "Cancel")
	call[string](ann, "focused", "Message to Tea at four")

	call[bool](ann, "write", "This is the plan")
	call[string](ann, "says", ".msg[data-seq]", "This is the plan")
	call[bool](ann, "key", ".log", "ArrowUp", none)
	call[string](ann, "focused", "This is the plan")
	call[bool](ann, "key", "", "r", none)
	call[string](ann, "says", ".context", "Reply to yourself")
	call[bool](ann, "key", box, "Escape", none)
	call[bool](ann, "key", box, "ArrowUp", none)
	call[string](ann, "says", ".context", "Edit message")
	call[bool](ann, "key", box, "Escape", none)
	call[bool](ann, "key", ".log", "?", none)
	call[string](ann, "says", "dialog", "Keyboard shortcuts")
	accessible(ann)
	call[bool](ann, "press", "dialog button", "Done")
	if stops := run[int](ann, `document.querySelectorAll(".log :is(a, button):not([tabindex])").length`); stops > 0 {
		ann.t.Errorf("the Tab key stops %d times among the messages, want once, at all of them", stops)
	}
}

// zoomed looks at a page whose letters are twice as large, and at one in the colours of the system.
func zoomed(p *person) {
	p.t.Helper()
	p.resize(window{width: 640, height: 400})
	if wide := run[int](p, `document.documentElement.scrollWidth - innerWidth`); wide > 0 {
		p.t.Errorf("at 200 %% the page is %d pixels too wide", wide)
	}
	call[bool](p, "write", "with large letters")
	call[[]string](p, "sees", 1, "with large")
	p.resize(laptop())
	command(p, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "forced-colors", Value: "active"}}})
	p.shot("forced colours")
	const borderless = `[...document.querySelectorAll(".btn, .bubble, .input, .box, .seek, .seg button")]
		.filter((e) => getComputedStyle(e).borderTopStyle === "none").map((e) => e.outerHTML.slice(0, 80))`
	if bare := run[[]string](p, borderless); len(bare) > 0 {
		p.t.Errorf("in the colours of the system these have no border: %q", bare)
	}
	p.resize(laptop())
}
