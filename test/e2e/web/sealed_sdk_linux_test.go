//go:build e2e

package web

import (
	"fmt"
	"os"
	"testing"
)

func TestSealedSDKInOtherEngines(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: too slow for CI, which runs the SDK in Node.js and in the page; set CHATNODE_SLOW=1")
	}
	for name, start := range map[string]func(*testing.T) webDriver{"Firefox": firefox, "WebKit": webKit} {
		t.Run(name, func(t *testing.T) {
			v := visitor{t, start(t)}
			visit := func(url string) { drive[any](v, navigate, object{"url": url}) }
			// Firefox runs a driver's script beside the page, where modules have another global object.
			sealedSDKHolds(t, visit, func(expression string) []string {
				return evaluate[[]string](v, fmt.Sprintf("return window.eval(%q)", expression))
			})
		})
	}
}
