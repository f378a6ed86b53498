//go:build e2e

package web

import (
	"os"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/chromedp"
)

// afterPaintJS resolves when the page has painted three frames and is idle.
const afterPaintJS = `(async () => {
  for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
  return new Promise((done) => requestIdleCallback(() => done(true)));
})()`

// verifiedJS resolves when the history is verified. It does not poll, because that would be measured too.
const verifiedJS = `new Promise((done) => {
  const look = () => document.querySelector('[data-history="verified"]') && done(!observer.disconnect());
  const observer = new MutationObserver(look);
  observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ["data-history"] });
  look();
})`

// timeToShowJS opens the long conversation, and resolves to the milliseconds until its messages are painted.
const timeToShowJS = `(async () => {
  const start = performance.now();
  document.querySelector('.conv[href$="orders"]').click();
  do await new Promise(requestAnimationFrame);
  while (!driver.all(".log .msg", "order").length); // a check of visibility would force a layout
  await scheduler.postTask(() => {}, { priority: "user-blocking" });
  return performance.now() - start;
})()`

// scrollBackJS scrolls up by 1,000 messages.
const scrollBackJS = `(async () => {
  const log = document.querySelector(".log");
  const top = () => Number(log.querySelector("li[data-seq]").dataset.seq);
  for (const end = top() - 1000; top() > end; await new Promise(requestAnimationFrame)) log.scrollTop = 0;
  return true;
})()`

// TestTimesOnSlowDevice measures the main thread's CPU time for everyday actions, with the CPU throttled four times.
func TestTimesOnSlowDevice(t *testing.T) {
	if os.Getenv("CHATNODE_TIMES") == "" {
		t.Skip("SKIPPED: make web-times measures")
	}
	c, n, ann := withAnn(t)
	post(t, c, n, "ann", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "bob", "text": "Tea?"})
	fill(t, c, 2_000)
	call[string](ann, "says", ".conv", "999+")
	verified := func() { run[bool](ann, verifiedJS) }
	show := func(conv string) {
		run[any](ann, `document.querySelector('.conv[href$="`+conv+`"]').click()`)
		verified()
	}
	taskTime := func() float64 {
		run[bool](ann, afterPaintJS)
		return duration(ann, "TaskDuration") // the thread's time would include the throttle's busy waiting while the page is idle
	}
	costOf := func(action func()) float64 {
		before := taskTime()
		action()
		return taskTime() - before
	}
	show("orders")
	command(ann, performance.Enable, performance.EnableParams{TimeDomain: "threadTicks"})
	command(ann, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: 4})

	run[any](ann, `document.querySelector(".composer textarea").focus()`)
	logMedian(t, "a keystroke", 5, func() float64 {
		const word = "delivery "
		return costOf(func() {
			for _, letter := range word {
				writer{person: ann}.types(string(letter))
				run[bool](ann, `new Promise((done) => setTimeout(done, 150, true))`) // the pace of typing on a phone
			}
		}) / float64(len(word))
	})
	var waits []float64
	logMedian(t, "switching back", 5, func() float64 {
		show("bob")
		return costOf(func() {
			waits = append(waits, run[float64](ann, timeToShowJS))
			verified()
		})
	})
	slices.Sort(waits)
	t.Logf("%-16s %6.0f ms pass in the median until the messages are painted", "", waits[len(waits)/2])
	logMedian(t, "a warm start", 3, func() float64 {
		if err := chromedp.Do(ann.ctx, chromedp.Navigate(n.URL()+"/c/orders")); err != nil { // without the test's driver
			t.Fatal(err)
		}
		verified()
		return taskTime() // each document counts from 0
	})
	logMedian(t, "scrolling back", 1, func() float64 { return costOf(func() { run[bool](ann, scrollBackJS) }) })
}

// logMedian logs the median of the CPU times that measure returns.
func logMedian(t *testing.T, name string, turns int, measure func() float64) {
	t.Helper()
	costs := make([]float64, turns)
	for i := range costs {
		costs[i] = measure()
	}
	slices.Sort(costs)
	t.Logf("%-16s %6.0f ms of CPU time in the median, %.0f to %.0f", name, costs[turns/2], costs[0], costs[turns-1])
}
