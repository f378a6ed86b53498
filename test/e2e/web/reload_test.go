//go:build e2e

package web

import (
	_ "embed"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/client/ts"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// What a program of the SDK does in a page, as functions of the object program.
//
//go:embed testdata/program.js
var programJS string

// A page that sends is reloaded: what the browser has stored is sent by the next page, each text
// once and in order.
func TestReloadWhileSending(t *testing.T) {
	t.Parallel()
	browser := chromium(t)
	site := httptest.NewServer(http.FileServerFS(ts.Modules())) // lists them, which is a page
	t.Cleanup(site.Close)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--origins", site.URL}})
	ann := open(browser, t, site.URL, laptop())
	const texts = 200
	begin := fmt.Sprintf(`program.begin(%q, %q)`, c.Nodes[0].URL(), c.Token(t, "ann"))
	run[any](ann, programJS)
	run[int](ann, begin)
	run[int](ann, fmt.Sprintf(`program.send(%d)`, texts))
	ann.visit(site.URL)
	run[any](ann, programJS)
	left := run[int](ann, begin)
	got := run[[]string](ann, `program.texts()`)
	want := make([]string, texts)
	for i := range want {
		want[i] = fmt.Sprint(i)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%d texts arrived, %d of them from the storage: %v", len(got), left, got)
	}
}
