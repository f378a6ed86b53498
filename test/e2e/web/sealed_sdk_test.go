//go:build e2e

package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/performance"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// sdkSite serves the TypeScript SDK with its tests and the vectors of package sealed, and starts a node that its pages may call.
func sdkSite(t *testing.T) (string, *clustertest.Cluster) {
	t.Helper()
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServer(http.Dir("../../../client/ts"))) // lists its files, which is a page
	mux.Handle("/vectors.json", http.FileServer(http.Dir("../../../sealed/testdata")))
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	return site.URL, clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--origins", site.URL, "--private-allow", "yes"}})
}

// sdkCall is the expression that calls a function of client/ts/test/sealed/browser.js.
func sdkCall(name string, args ...any) string {
	list, _ := json.Marshal(append([]any{}, args...))
	return fmt.Sprintf(`import("/test/sealed/browser.js").then((all) => all.%s(...%s))`, name, list)
}

// sealedSDKHolds runs the SDK on the WebCrypto and IndexedDB of a browser, over a reload.
func sealedSDKHolds(t *testing.T, visit func(url string), faults func(expression string) []string) {
	t.Helper()
	site, c := sdkSite(t)
	node, token := c.Nodes[0].URL(), c.Token(t, "ann")
	for _, step := range []string{sdkCall("vectors"), sdkCall("begin", node, token), sdkCall("goOn", node, token, "ann")} {
		visit(site)
		for _, fault := range faults(step) {
			t.Error(fault)
		}
	}
}

func TestSealedSDK(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: too slow for CI, which runs the SDK in Node.js and in the page; set CHATNODE_SLOW=1")
	}
	t.Parallel()
	p := open(chromium(t), t, "about:blank", laptop())
	sealedSDKHolds(t, p.visit, func(expression string) []string { return run[[]string](p, expression) })
}

// TestTimesSealedSDK measures, and asserts nothing.
func TestTimesSealedSDK(t *testing.T) {
	if os.Getenv("CHATNODE_TIMES") == "" {
		t.Skip("SKIPPED: it measures times; run make web-times")
	}
	site, c := sdkSite(t)
	node, tokens := c.Nodes[0].URL(), map[string]string{"ann": c.Token(t, "ann"), "bob": c.Token(t, "bob"), "cy": c.Token(t, "cy")}
	p := open(chromium(t), t, site, phone())
	run[any](p, sdkCall("fill", node, tokens))
	command(p, performance.Enable, performance.EnableParams{})
	spent := func(conv string, messages int) float64 {
		before := threadTime(p)
		run[any](p, sdkCall("page", conv, messages))
		return threadTime(p) - before
	}
	for what, listed := range map[string]bool{"as the first thing": false, "after the list has read 20 of them": true} {
		var more []float64
		for range 5 {
			p.visit(site)
			run[any](p, sdkCall("enter", node, tokens["ann"]))
			plain := spent("times", 60)
			if listed {
				run[any](p, sdkCall("list"))
			}
			more = append(more, spent("d~~times", 60)-plain)
		}
		slices.Sort(more)
		t.Logf("60 private messages, %s: %.1f ms more than open ones (%.1f to %.1f); at most 25, a quarter of a phone's 100", what, more[2], more[0], more[4])
	}
}

// threadTime is the processor time of a page's main thread in ms, which other programs on the machine change little.
func threadTime(p *person) float64 {
	for _, m := range ask(p, performance.GetMetrics, cdp.Empty{}).Metrics {
		if m.Name == "ThreadTime" {
			return m.Value * 1000
		}
	}
	return 0
}
