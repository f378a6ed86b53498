//go:build e2e

package clients

import (
	"context"
	_ "embed"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/page.js
var pageJS string

// TestPagesOfOtherSites opens pages of two sites in a browser: the node allows the
// first one, which reads answers, errors and their headers, and connects. The other
// one gets nothing.
func TestPagesOfOtherSites(t *testing.T) {
	t.Parallel()
	browser, _ := browsertest.NewTab(browsertest.Chromium(t), t, chromedp.WithNewBrowserContext())
	allowed, other := site(t), site(t)
	c := clustertest.Start(t, clustertest.Config{Args: []string{"--origins", strings.ToUpper(allowed) + "/"}})
	args, err := json.Marshal([]string{c.Nodes[0].URL(), c.Token(t, "ann")})
	if err != nil {
		t.Fatal(err)
	}
	for from, want := range map[string][]string{
		allowed: {"create 201 true", "send 201 true", "refused 404 not_found true", "unknown 401 unauthenticated true", "socket open"},
		other:   {"create TypeError", "send TypeError", "refused TypeError", "unknown TypeError", "socket closed"},
	} {
		got, err := visit(within(t), browser, from, pageJS+"\nvisit("+strings.Trim(string(args), "[]")+")")
		if err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("a page of %s (the node allows %s) saw:\n%s", from, allowed, d)
		}
	}
}

// site serves an empty page at an origin of its own.
func site(t *testing.T) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		_, _ = w.Write([]byte("<!doctype html><title>a page</title>"))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// visit opens a page and runs a script there.
func visit(ctx, browser context.Context, url, script string) ([]string, error) {
	type outcome struct {
		saw []string
		err error
	}
	run := make(chan outcome, 1)
	go func() {
		if err := chromedp.Do(browser, chromedp.Navigate(url)); err != nil {
			run <- outcome{err: err}
			return
		}
		saw, err := chromedp.Run(browser, chromedp.Evaluate[[]string](script, chromedp.EvalAwaitPromise))
		run <- outcome{saw, err}
	}()
	select {
	case o := <-run:
		return o.saw, o.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
