//go:build e2e

package web

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestSSOInOtherEngines: they have rules of their own for the cookie that has to come back from the provider's site.
func TestSSOInOtherEngines(t *testing.T) {
	require.Extended(t)
	f := newSSOCluster(t, 2, true)
	for name, start := range map[string]func(*testing.T) webDriver{"Firefox": firefox, "WebKit": webKit} {
		t.Run(name, func(t *testing.T) {
			v := visitor{t, start(t)}
			v.visit(f.url + "/")
			v.await(`person.says(".providers", "Continue with Kettle & Leaf")`)
			saveShot(t, "company in "+name, func() []byte { return drive[[]byte](v, takeScreenshot, object{"full": false}) })
			v.await(`person.hover(".providers a")`)
			// The driver cannot await input that replaces its document.
			v.send(browsertest.Input{Type: "mousePressed", Button: "left"}, browsertest.Input{Type: "mouseReleased"})
			v.arrivesAt("#username")
			v.attach()
			v.click("#username", "")
			v.keys("ann" + enter)
			v.arrivesAt(".list")
		})
	}
}

// arrivesAt waits until redirects have led to a loaded page with this element. If the document is replaced while a script is
// on its way, WebKit reports an error, but Firefox reports success with the value null. So only the value true counts.
func (v visitor) arrivesAt(selector string) {
	v.t.Helper()
	script := fmt.Sprintf(`return (document.readyState === "complete" && !!document.querySelector(%q)) || location.href`, selector)
	clustertest.Until(v.t, selector, func() error {
		var answer any
		if err := v.driver.script(script, &answer); err != nil {
			return err
		}
		if arrived, _ := answer.(bool); !arrived {
			return fmt.Errorf("the page is %v", answer)
		}
		return nil
	})
}
