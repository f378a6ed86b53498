//go:build e2e

package web

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// recordAnnouncements collects everything that a screen reader would announce.
const recordAnnouncements = `window.announced = [];
new MutationObserver((changes) => {
  for (const { target, addedNodes } of changes) if (target.matches?.("p.sr[aria-live]")) announced.push(...[...addedNodes].map(driver.wholeText));
}).observe(document.body, { childList: true, subtree: true }); 0`

// skipAMinute makes the next timer of almost a minute fire immediately, and advances the page's clocks by that time
// until restoreClocks is called. It hides the server's time in Date headers and frames, from which the SDK would correct the time.
const skipAMinute = `{
  const { setTimeout: later } = window, [wall, monotonic] = [Date.now, performance.now.bind(performance)];
  const { get } = Headers.prototype;
  Headers.prototype.get = function (name) { return /^date$/i.test(name) ? null : get.call(this, name); };
  const { parse } = JSON;
  JSON.parse = (text) => parse(text, (_, value) => (["pong", "welcome"].includes(value?.type) ? { ...value, time: 0 } : value));
  window.restoreClocks = () => void ([Date.now, performance.now] = [wall, monotonic]);
  window.setTimeout = (run, ms, ...rest) => {
    if (!(ms > 30000 && ms < 65000) || ms === 60000) return later(run, ms, ...rest);
    Object.assign(window, { setTimeout: later });
    Date.now = () => wall() + ms;
    performance.now = () => monotonic() + ms;
    return later(run, 0, ...rest);
  };
}; 0`

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestStreamedMessage(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	bot, conv := program(t, c, "bot"), chat.DirectID("ann", "bot")
	defer func() { _ = bot.Close() }()
	_, err := bot.Send(t.Context(), client.Message{To: "ann", Text: "Ask me anything."})
	noError(t, err)
	ann.visit(n.URL() + "/c/" + string(conv))
	call[string](ann, "says", ".msg", "Ask me anything.")
	call[bool](ann, "announces", "p.sr[aria-live]", "")
	run[any](ann, recordAnnouncements)
	update := func(seq chat.Seq, text string, more bool) {
		_, err := bot.EditMessage(t.Context(), conv, seq, client.Revision{Text: text, More: more, ContentType: "text/markdown"})
		noError(t, err)
	}

	ack, err := bot.Send(t.Context(), client.Message{Conv: conv, Text: "Green tea", More: true})
	noError(t, err)
	call[string](ann, "says", ".stream-status", "Writing…")
	text := "Green tea needs **cooler** water.\n" + strings.Repeat("Let it steep for two minutes.\n", 40)
	update(ack.Seq, text+"Then", true)
	call[string](ann, "says", ".msg .text:not(.long) :is(b, strong)", "cooler")
	accessible(ann)
	ann.shot("streaming")
	update(ack.Seq, text+"Then enjoy it.", false)
	call[bool](ann, "gone", ".stream-status")
	call[bool](ann, "announces", "p.sr[aria-live]", "Green tea needs")
	if got := run[[]string](ann, "announced"); len(got) != 1 {
		t.Errorf("a screen reader announces %q, want only the finished message", got)
	}
	ann.visit(n.URL() + "/c/" + string(conv))
	call[string](ann, "says", ".msg .text", "Then enjoy it.") // the cache may still have the unfinished message
	if meta := call[string](ann, "wholeText", ".msg:has(b, strong) .meta", ""); strings.Contains(meta, "edited") || strings.Contains(meta, "Writing") {
		t.Errorf("after a reload, the finished message is labeled %q", meta)
	}

	run[any](ann, skipAMinute)
	ack, err = bot.Send(t.Context(), client.Message{Conv: conv, Text: "Black tea", More: true})
	noError(t, err)
	call[string](ann, "says", ".stream-status", "Interrupted")
	ann.shot("interrupted")

	// After the time is corrected backward, the next render shows "Writing…" and must start a new timer.
	run[any](ann, "restoreClocks();"+skipAMinute)
	_, err = bot.React(t.Context(), conv, ack.Seq, "👍")
	noError(t, err)
	call[string](ann, "says", ".reactions", "👍")
	call[string](ann, "says", ".stream-status", "Interrupted")
}
