//go:build e2e

package web

import (
	_ "embed"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/heapprofiler"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/arrival.js
var arrivalJS string

//go:embed testdata/times.js
var timesJS string

// ask sends a command of the browser's protocol to the page, and gives the answer.
func ask[P, R any](p *person, c cdp.Command[P, R], params P) R {
	p.t.Helper()
	answer, err := chromedp.Call(p.ctx, c, params)
	if err != nil {
		p.t.Fatal(err)
	}
	return answer
}

// slowNetwork is known to browsers by this name, and to cdproto by a newer one.
var slowNetwork = cdp.Command[map[string]any, cdp.Empty]{Method: "Network.emulateNetworkConditions"}

func (p *person) slowDownNetwork() {
	p.t.Helper()
	command(p, network.Enable, network.EnableParams{})
	command(p, slowNetwork, map[string]any{"offline": false, "latency": 50, "downloadThroughput": 1 << 20, "uploadThroughput": 1 << 19})
}

// duration returns one of the page's performance metrics, in ms.
func duration(p *person, metric string) float64 {
	p.t.Helper()
	for _, m := range ask(p, performance.GetMetrics, cdp.Empty{}).Metrics {
		if m.Name == metric {
			return m.Value * 1000
		}
	}
	p.t.Fatalf("the browser has no metric %s", metric)
	return 0
}

// TestTimes measures what depends on the machine, in a conversation of 100,000 messages, and says
// what it should be at most.
func TestTimes(t *testing.T) {
	if os.Getenv("CHATNODE_TIMES") == "" {
		t.Skip("SKIPPED: make web-times measures")
	}
	c, n, ann := withAnn(t)
	post(t, c, n, "ann", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "bob", "text": "Tea?"})
	fill(t, c, 100_000)
	measure(t, ann, n.URL())
}

// TestTimesOfPrivate compares a page of 60 private messages with one of an open conversation, on a phone that has neither yet.
func TestTimesOfPrivate(t *testing.T) {
	if os.Getenv("CHATNODE_TIMES") == "" {
		t.Skip("SKIPPED: make web-times measures")
	}
	url := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()}).Nodes[0].URL()
	p := open(fullChromium(t), t, "about:blank", laptop())
	ann, bob := inChromium(p, url).registered("ann"), newDevice(t, url).registered("bob")
	bob.do("planPrivate", "", "ann")
	bob.do("confirm", "Start encrypted chat")
	for _, conv := range []string{"d~~ann~bob", "d~ann~bob"} {
		bob.do("goTo", "/c/"+conv)
		for i := range 120 {
			bob.do("write", fmt.Sprintf("Order %d: two pots of tea, and a scone for each of us", i))
		}
		bob.do("sees", 60, "Order")
	}
	bob.load("about:blank")
	ann.do("says", ".conv:has([aria-label=Encrypted])", "Order 119")
	p.resize(phone())
	command(p, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: 4})
	p.slowDownNetwork()
	ask(p, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: arrivalJS})
	const turns = 21 // single times differ by more than the goal
	anew := func(path string) {
		ann.load(url + "/healthz")
		ann.do("forgetPages")
		ann.load(url + path)
	}
	for _, way := range []struct {
		name string
		time func(conv string) float64
	}{
		{"by its address", func(conv string) float64 {
			anew("/c/" + conv)
			return run[float64](p, `person.until(() => arrival.message)`)
		}},
		{"from the list", func(conv string) float64 { anew("/"); return call[float64](p, "timeToOpen", conv) }},
	} {
		var opens, more []float64
		for range turns {
			took := way.time("d~ann~bob")
			opens, more = append(opens, took), append(more, way.time("d~~ann~bob")-took)
		}
		slices.Sort(opens)
		slices.Sort(more)
		t.Logf("%-16s open %4.0f ms on a phone, private %+4.0f, at most +100; the middle half of the turns %+.0f to %+.0f",
			way.name, opens[turns/2], more[turns/2], more[turns/4], more[turns-1-turns/4])
	}
}

func measure(t *testing.T, ann *person, url string) {
	t.Helper()
	ann.visit(url + "/c/orders")
	call[[]string](ann, "sees", 30, "order")

	times := run[map[string][2]float64](ann, timesJS+"person.times()")
	for _, what := range slices.Sorted(maps.Keys(times)) {
		limit := map[string]int{"key to letter": 16, "send to bubble": 16, "switch conversation": 100}[what]
		t.Logf("%-24s %7.1f ms in the median, %.1f at worst, at most %d", what, times[what][0], times[what][1], limit)
	}

	call[bool](ann, "open", "Every order")
	call[bool](ann, "newest")
	command(ann, performance.Enable, performance.EnableParams{})
	const pageEntries = 48
	before := duration(ann, "ScriptDuration")
	scrolled := call[struct{ Worst, Pixels, Messages, Elements, Entries float64 }](ann, "scrollUp", 100_000)
	t.Logf("%-24s %7.1f ms of script, at most 16", "a page added", (duration(ann, "ScriptDuration")-before)/(scrolled.Entries/pageEntries))
	t.Logf("%-24s %7.2f px at the worst of all steps of %.0f px, less than 1", "place", scrolled.Worst, scrolled.Pixels)
	t.Logf("%-24s %7.0f messages, at most 240, and %.0f elements, at most 6000", "in the page", scrolled.Messages, scrolled.Elements)
	command(ann, heapprofiler.CollectGarbage, cdp.Empty{})
	t.Logf("%-24s %7.1f MiB, at most 20", "heap", ask(ann, runtime.GetHeapUsage, cdp.Empty{}).UsedSize/(1<<20))

	// A phone of the middle range, 50 ms away.
	call[bool](ann, "newest")
	ann.resize(phone())
	command(ann, emulation.SetCPUThrottlingRate, emulation.SetCPUThrottlingRateParams{Rate: 4})
	ann.slowDownNetwork()
	ask(ann, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: arrivalJS})
	ann.visit(url + "/c/orders")
	arrival := run[map[string]float64](ann, `person.until(() => "live" in arrival && arrival)`)
	for what, limit := range map[string]int{"paint": 300, "list": 500, "message": 500, "live": 1000} {
		t.Logf("%-24s %7.0f ms on a phone, at most %d", "first "+what, arrival[what], limit)
	}
}
