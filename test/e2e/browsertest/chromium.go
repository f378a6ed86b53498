//go:build e2e

package browsertest

import (
	"context"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// sharedBrowser is a browser that starts when a test first needs it.
type sharedBrowser struct {
	once sync.Once
	ctx  context.Context
	err  error
	stop func() // nil unless it has started
}

var fullBrowser, headlessShell sharedBrowser

// Suite runs the tests of a package and then closes the shared browsers, before goleak looks for what still runs.
type Suite struct{ *testing.M }

// Run implements goleak.TestingM.
func (s Suite) Run() int {
	defer fullBrowser.close()
	defer headlessShell.close()
	return s.M.Run()
}

// Installed returns the path of the first of these programs that this machine has, or "".
func Installed(names ...string) string {
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

func (b *sharedBrowser) start(path string) {
	options := []chromedp.ExecAllocatorOption{
		chromedp.ExecPath(path), chromedp.WSURLReadTimeout(clustertest.Patience),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.*, EXCLUDE localhost, EXCLUDE *.localhost"),
		chromedp.Flag("use-fake-device-for-media-stream", "fps=4"), // video is expensive without a GPU
		// Each of these starts another process for every window.
		chromedp.Flag("disable-features", "SpareRendererForSitePerProcess,PreloadTopChromeWebUI,InitialWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"+
			"WebRtcHideLocalIpsWithMdns"), // and this one sends multicast during calls
	}
	for flag := range strings.FieldsSeq(`headless no-sandbox disable-gpu no-first-run disable-dev-shm-usage disable-extensions
		disable-background-networking disable-component-update disable-sync no-proxy-server allow-loopback-in-peer-connection
		disable-background-timer-throttling disable-backgrounding-occluded-windows disable-renderer-backgrounding`) {
		options = append(options, chromedp.Flag(flag, true))
	}
	alloc, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, cancel := chromedp.NewContext(alloc)
	b.stop = func() {
		_ = chromedp.Cancel(ctx) // waits for the browser's end
		cancel()
		stop()
	}
	b.ctx = ctx
	b.err = chromedp.Do(ctx, chromedp.Navigate("about:blank"))
}

func (b *sharedBrowser) get(t *testing.T, path string) context.Context {
	t.Helper()
	b.once.Do(func() { b.start(path) })
	if b.err != nil {
		t.Fatalf("%s does not start: %v", path, b.err)
	}
	return b.ctx
}

func (b *sharedBrowser) close() {
	if b.stop != nil {
		b.stop()
	}
}

// Chromium returns the browser that all tests of a package share. The package's TestMain must use [Suite].
func Chromium(t *testing.T) context.Context {
	t.Helper()
	path := Installed("chromium", "chromium-browser", "google-chrome")
	if path == "" {
		require.Missing(t, "Chromium")
	}
	return fullBrowser.get(t, path)
}

// HeadlessShell is like [Chromium], but prefers Chromium's headless shell if that is installed. The shell has the same engine, and needs
// less CPU time because it draws no window around a page. It lacks notifications, the installation of apps and the PDF viewer.
func HeadlessShell(t *testing.T) context.Context {
	t.Helper()
	path := Installed("chromium-headless-shell")
	if path == "" {
		return Chromium(t)
	}
	return headlessShell.get(t, path)
}
