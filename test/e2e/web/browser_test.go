//go:build e2e

package web

import (
	"context"
	_ "embed"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/css"
	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// What the tests do in a page, as functions of the object person.
//
//go:embed testdata/person.js
var personJS string

func TestMain(m *testing.M) { goleak.VerifyTestMain(browsertest.Suite{M: m}) }

// chromium returns the browser that most tests share. Each person gets a profile of their own in it.
func chromium(t *testing.T) context.Context {
	t.Helper()
	return browsertest.HeadlessShell(t)
}

// fullChromium is for measurements, and for tests of what the browser does outside the page: notifications, installation, downloads and cookies.
func fullChromium(t *testing.T) context.Context {
	t.Helper()
	return browsertest.Chromium(t)
}

// undecidedNotifications makes the headless shell, which has no `chrome` object, report the permission of a new profile instead of "denied".
// Otherwise, the page would not offer notifications, and the checks of layout, translation and accessibility would miss that card.
const undecidedNotifications = `if (isSecureContext && !globalThis.chrome) Object.defineProperty(Notification, "permission", { value: "default" })`

// withAnn starts a node where everybody may register, and has ann do so on a laptop.
func withAnn(t *testing.T) (*clustertest.Cluster, *clustertest.Node, *person) {
	t.Helper()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	ann := open(chromium(t), t, c.Nodes[0].URL()+"/", laptop())
	call[bool](ann, "register", "ann")
	return c, c.Nodes[0], ann
}

// window is how a page is shown.
type window struct {
	width, height int64
	dark          bool
}

func laptop() window { return window{width: 1280, height: 800} }
func phone() window  { return window{width: 360, height: 740} }

// person is somebody with a browser of his own, and one tab of it.
type person struct {
	t      *testing.T
	ctx    context.Context
	close  func() // the tab
	window window
}

// open opens a page in a browser that knows nothing of the others.
func open(browser context.Context, t *testing.T, url string, w window) *person {
	t.Helper()
	return openTab(browser, t, url, w, chromedp.WithNewBrowserContext())
}

// tab opens another tab of the same browser.
func (p *person) tab(url string) *person {
	p.t.Helper()
	return openTab(p.ctx, p.t, url, laptop())
}

func openTab(parent context.Context, t *testing.T, url string, w window, options ...chromedp.ContextOption) *person {
	t.Helper()
	ctx, cancel := browsertest.NewTab(parent, t, options...)
	p := &person{t, ctx, cancel, w}
	// chromedp turns these on, so the browser would report every stylesheet, request and WebSocket frame.
	command(p, css.Disable, cdp.Empty{})
	command(p, dom.Disable, cdp.Empty{})
	command(p, network.Disable, cdp.Empty{})
	command(p, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: undecidedNotifications})
	p.resize(w)
	// Without it a page that is not in front reads nothing.
	command(p, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	p.visit(url)
	return p
}

// within is the same person in a part of the test.
func within(t *testing.T, p *person) *person {
	t.Helper()
	browsertest.ShowOnFailure(p.ctx, t) // the next part changes the page
	return &person{t, p.ctx, p.close, p.window}
}

// command sends a command of the browser's protocol to the page.
func command[P, R any](p *person, c cdp.Command[P, R], params P) {
	p.t.Helper()
	err := chromedp.Do(p.ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, c, params)
		return err
	}))
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *person) resize(w window) {
	p.t.Helper()
	theme := "light"
	if w.dark {
		theme = "dark"
	}
	command(p, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: w.width, Height: w.height, DeviceScaleFactor: 1})
	command(p, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}}})
}

func (p *person) visit(url string) {
	p.t.Helper()
	if err := chromedp.Do(p.ctx, chromedp.Navigate(url)); err != nil {
		p.t.Fatal(err)
	}
	if url != "about:blank" {
		p.attach()
	}
}

// attach adds the driver and testdata/person.js to a new document, and waits until the page has settled.
func (p *person) attach() {
	p.t.Helper()
	run[any](p, browsertest.Driver(p.t)+personJS+";settled()")
}

// call runs a function of testdata/person.js in the page, waits for it and gives its result.
func call[T any](p *person, function string, args ...any) T {
	p.t.Helper()
	list, err := json.Marshal(args)
	if err != nil {
		p.t.Fatal(err)
	}
	return run[T](p, "person."+function+"("+strings.TrimSuffix(strings.TrimPrefix(string(list), "["), "]")+")")
}

// run evaluates a script in the page, and waits for its result.
func run[T any](p *person, script string) T {
	p.t.Helper()
	type outcome struct {
		value T
		err   error
	}
	done := make(chan outcome, 1)
	go func() {
		value, err := chromedp.Run(p.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
		done <- outcome{value, err}
	}()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(p.ctx), clustertest.Patience) // cleanups run scripts too
	defer cancel()
	for look := time.Tick(stallAfter); ; {
		select {
		case o := <-done:
			if o.err != nil {
				p.t.Fatalf("%.300s: %v", script, o.err)
			}
			return o.value
		case <-look:
			p.resumePainting(ctx)
		case <-ctx.Done():
			text, _ := chromedp.Run(p.ctx, chromedp.Evaluate[string]("person.report()", chromedp.EvalAwaitPromise))
			p.t.Fatalf("%.300s takes too long\n%s", script, text)
		}
	}
}

const stallAfter = 15 * time.Second

// resumePainting makes the browser draw a page that gets no animation frames, and thus no scroll events. That is the
// browser's fault and not the page's, so it is only logged.
func (p *person) resumePainting(patience context.Context) {
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	defer context.AfterFunc(patience, cancel)()
	if paints, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("person.paints()", chromedp.EvalAwaitPromise)); paints || err != nil {
		return
	}
	err := chromedp.Do(ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, page.CaptureScreenshot, page.CaptureScreenshotParams{})
		return err
	}))
	p.t.Logf("the browser had stopped painting; forcing a frame: %v", err)
}
