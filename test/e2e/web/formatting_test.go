//go:build e2e

package web

import (
	"strings"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/client"
)

// formattedMessages checks headings, tables, the colors and Copy button of code blocks and the formatting shortcuts.
func formattedMessages(w writer) {
	report := "## Build report\n| Package | Tests | Notes |\n| --- | ---: | --- |\n| `chat` | 120 | " + strings.Repeat("W", 90) + " |\n| **wire** | 7 | ok |\n" +
		"```sh\n# run them again\nmake test\n```"
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Text: report, ContentType: "text/markdown"}))
	w.expects(".text h2", "text(e)", "Build report")
	w.expects(".md-table td:nth-child(2)", "text(e) + getComputedStyle(e).textAlign", "120end|7end")
	w.expects(".md-table", "e.scrollWidth > e.clientWidth && e.closest('.text').scrollWidth <= e.closest('.text').clientWidth", "true")

	run[any](w.person, `Object.defineProperty(navigator, "clipboard", { value: { writeText: async (text) => void (globalThis.copied = text) } }); 0`)
	w.expects(".code-block button", "e.ariaLabel", "Copy code")
	w.clicks(".code-block button")
	w.expects(".code-block button", "globalThis.copied", "# run them again\nmake test")
	w.expects(".code [data-token]", "e.dataset.token + text(e)", "comment# run them again")
	accessible(w.person)
	w.shots("formatting")

	w.clicks(talkBox)
	w.types("see ")
	const control = 2
	w.stroke(input.DispatchKeyEventParams{Key: "b", Code: "KeyB", Modifiers: control})
	w.types("this")
	w.expects(talkBox, "e.value", "see **this**")
	w.presses("Enter")
	w.expects(".mine .text strong", "text(e)", "this")

	// An edit can add formatting to a plain message.
	w.types("plain")
	w.presses("Enter")
	w.sent("plain")
	w.expects("body", "document.querySelectorAll('.mine[data-seq]').length", "2")
	w.presses("ArrowUp")
	w.expects(talkBox, "e.value", "plain")
	w.types(" _text_")
	w.presses("Enter")
	w.expects(".mine .text em", "text(e)", "text")
}
