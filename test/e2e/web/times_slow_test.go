//go:build e2e

package web

import (
	"os"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/performance"
)

// afterPaintJS resolves when the page has painted a frame and is idle.
const afterPaintJS = `new Promise((done) => requestAnimationFrame(() => requestIdleCallback(() => done(true))))`

// TestTimesOnSlowDevice measures the main thread's CPU time for everyday actions, with the CPU throttled four times.
func TestTimesOnSlowDevice(t *testing.T) {
	if os.Getenv("CHATNODE_TIMES") == "" {
		t.Skip("SKIPPED: make web-times measures")
	}
	c, n, ann := withAnn(t)
	post(t, c, n, "ann", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "bob", "text": "Tea?"})
	fill(t, c, 2_000)
	call[string](ann, "says", ".conv", "999+")
	verified := func() { ann.once("the verification", `document.querySelector('[data-history="verified"]')`) }
	show := func(conv string) {
		run[any](ann, `document.querySelector('.conv[href$="`+conv+`"]').click()`)
		verified()
	}
	show("orders")
	command(ann, performance.Enable, performance.EnableParams{TimeDomain: "threadTicks"})
	command(ann, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: 4})

	run[any](ann, `document.querySelector(".composer textarea").focus()`)
	logCost(ann, "a keystroke", 31, func() {}, func() { writer{person: ann}.stroke(input.DispatchKeyEventParams{Key: "a", Code: "KeyA", Text: "a"}) })
	logCost(ann, "switching back", 7, func() { show("bob") }, func() { show("orders") })
	logCost(ann, "a warm start", 5, func() { ann.visit(n.URL() + "/healthz") }, func() {
		ann.visit(n.URL() + "/c/orders")
		verified()
	})
}

// logCost logs the median CPU time of an action. Each turn begins with prepare, which is not measured.
func logCost(p *person, name string, turns int, prepare, action func()) {
	p.t.Helper()
	var costs []float64
	for range turns {
		prepare()
		run[bool](p, afterPaintJS)
		before := duration(p, "ThreadTime")
		action()
		run[bool](p, afterPaintJS)
		costs = append(costs, duration(p, "ThreadTime")-before)
	}
	slices.Sort(costs)
	p.t.Logf("%-16s %6.1f ms of CPU time in the median, %.1f to %.1f", name, costs[turns/2], costs[0], costs[turns-1])
}
