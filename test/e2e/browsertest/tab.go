//go:build e2e

package browsertest

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// screenshotTimeout is short, because the page of a failed test may hang.
const screenshotTimeout = 20 * time.Second

// NewTab opens a tab of Chromium, which stays open until the test ends or calls the returned function.
// The test fails if the page throws an exception that nobody catches.
func NewTab(parent context.Context, tb testing.TB, options ...chromedp.ContextOption) (context.Context, context.CancelFunc) {
	tb.Helper()
	console := NewConsole(tb, "chromium")
	ctx, cancel := chromedp.NewContext(parent, options...)
	var mu sync.Mutex
	var ended bool // a late event must not fail a test that has ended
	var inputs sync.WaitGroup
	tb.Cleanup(func() {
		cancel()
		mu.Lock()
		ended = true
		mu.Unlock()
		inputs.Wait()
	})
	err := chromedp.Listen(ctx, func(event any) {
		mu.Lock()
		defer mu.Unlock()
		if request, ok := event.(*runtime.EventBindingCalled); ok && request.Name == inputBinding && !ended {
			inputs.Go(func() { serveInput(ctx, request) }) // a listener must not send commands
		}
		line := consoleLine(event)
		if line == "" {
			return
		}
		fmt.Fprintln(console, time.Now().Format("15:04:05.000"), line)
		if _, thrown := event.(*runtime.EventExceptionThrown); thrown && !ended {
			tb.Errorf("the page threw: %s", line) // at once, so that the cleanups of all pages and nodes see the failure
		}
	})
	if err == nil {
		_, err = chromedp.Call(ctx, runtime.AddBinding, runtime.AddBindingParams{Name: inputBinding})
	}
	if err == nil {
		_, err = chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: settledJS})
	}
	if err != nil {
		tb.Fatal(err)
	}
	ShowOnFailure(ctx, tb)
	return ctx, cancel
}

// ShowOnFailure saves a screenshot of a tab if the test fails. A subtest calls it for a tab that its parent has opened.
func ShowOnFailure(tab context.Context, tb testing.TB) {
	tb.Helper()
	ScreenshotOnFailure(tb, "chromium", func() ([]byte, error) {
		ctx, cancel := context.WithTimeout(tab, screenshotTimeout)
		defer cancel()
		shot, err := chromedp.Call(ctx, page.CaptureScreenshot, page.CaptureScreenshotParams{})
		return shot.Data, err
	})
}

// consoleLine returns what the developer tools would show for an event, or "".
func consoleLine(event any) string {
	switch e := event.(type) {
	case *page.EventFrameNavigated:
		return "navigated to " + e.Frame.URL
	case *log.EventEntryAdded: // the browser's own messages, such as failed requests
		return fmt.Sprintf("%s: %s %s", e.Entry.Level, e.Entry.Text, e.Entry.URL)
	case *runtime.EventConsoleAPICalled:
		words := []string{"console." + string(e.Type) + ":"}
		for _, arg := range e.Args {
			words = append(words, describe(arg))
		}
		return strings.Join(words, " ")
	case *runtime.EventExceptionThrown:
		return e.ExceptionDetails.Text + " " + describe(e.ExceptionDetails.Exception)
	}
	return ""
}

func describe(value *runtime.RemoteObject) string {
	if value == nil {
		return ""
	}
	return cmp.Or(value.Description, string(value.Value), string(value.Type))
}
