//go:build e2e

package site

import (
	"context"
	_ "embed"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/test/e2e/browsertest"
)

func TestMain(m *testing.M) { os.Exit(browsertest.Suite{M: m}.Run()) }

//go:embed testdata/reader.js
var readerJS string

// patience limits the tab's whole life, so that a page that never shows its results fails the test.
const patience = 5 * time.Minute

// browser is a Chromium tab that shows the site at base.
type browser struct {
	ctx  context.Context
	base string
}

// startBrowser opens a tab. The test fails if a page logs an error or requests anything outside base.
func startBrowser(t *testing.T, base string) browser {
	t.Helper()
	tab, _ := browsertest.NewTab(browsertest.Chromium(t), t)
	ctx, cancel := context.WithTimeout(tab, patience)
	t.Cleanup(cancel)
	err := chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *network.EventRequestWillBeSent:
			if url := e.Request.URL; !strings.HasPrefix(url, base) && !strings.HasPrefix(url, "data:") {
				t.Errorf("%s requested %s, which is outside the site", e.DocumentURL, url)
			}
		case *log.EventEntryAdded:
			if e.Entry.Level == "error" {
				t.Errorf("the browser logged an error: %s %s", e.Entry.Text, e.Entry.URL)
			}
		case *runtime.EventConsoleAPICalled, *runtime.EventExceptionThrown:
			details, _ := json.Marshal(e)
			t.Errorf("a page wrote to the console: %s", details)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return browser{ctx, base}
}

func (b browser) visit(t *testing.T, path string) {
	t.Helper()
	if err := chromedp.Do(b.ctx, chromedp.Navigate(b.base+path)); err != nil {
		t.Fatal(err)
	}
	evaluate[any](t, b, browsertest.Driver(t)+readerJS+"null")
}

func (b browser) resize(t *testing.T, width int64, theme string) {
	t.Helper()
	command(t, b, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: width, Height: 800, DeviceScaleFactor: 1})
	command(t, b, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}}})
}

// shot saves a screenshot if CHATNODE_TEST_SHOTS names a directory.
func (b browser) shot(t *testing.T, name string) {
	t.Helper()
	dir := os.Getenv("CHATNODE_TEST_SHOTS")
	if dir == "" {
		return
	}
	image := command(t, b, page.CaptureScreenshot, page.CaptureScreenshotParams{}).Data
	if err := os.WriteFile(filepath.Join(dir, "site-"+name+".png"), image, 0o644); err != nil {
		t.Fatal(err)
	}
}

func evaluate[T any](t *testing.T, b browser, script string) T {
	t.Helper()
	value, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatalf("%.60s: %v", script, err)
	}
	return value
}

func command[P, R any](t *testing.T, b browser, c cdp.Command[P, R], params P) R {
	t.Helper()
	var result R
	err := chromedp.Do(b.ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) (err error) {
		result, err = cdp.Call(ctx, tab, c, params)
		return err
	}))
	if err != nil {
		t.Fatal(err)
	}
	return result
}
