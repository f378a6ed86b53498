//go:build e2e

package web

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/chatnode/chatnode/node/admin/admintest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The console of the largest cluster, which has lost a zone, shows few rows, puts the faults first, and can find any node or Raft group.
func TestConsoleOfTheLargestCluster(t *testing.T) {
	t.Parallel()
	browser, c := chromium(t), clustertest.Start(t, clustertest.Config{Groups: 1})
	largest := admintest.Largest(t, "c")
	largest.Nodes["n2046"].DiskFull = true
	largest.Nodes["n1998"].Groups[0].Applied -= 5000
	status, err := json.Marshal(largest.ReportNow())
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: c.Nodes[0].Client}))
	mux.HandleFunc("/v1/admin/status", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(status) })
	proxy := httptest.NewServer(mux)
	t.Cleanup(proxy.Close)

	ops := open(browser, t, proxy.URL+"/console", laptop())
	signInWithToken(ops, c.AdminToken(t))
	call[string](ops, "says", ".todo", "682 of 2,048 nodes are unreachable")
	call[string](ops, "says", ".todo", "n2046 rejects writes")
	accessible(ops)
	const nodesTable = ".card:nth-child(1 of :has(.seek))" // the front-ends follow
	for _, page := range []struct{ path, table, first, filter, found string }{
		{"/groups", "main", "666", "n1234", "411"},
		{"/files", "main", "n2046", "n1234", "n1234"},
		{"/email", "main", "n0000", "f4999", "f4999"},
		{"", nodesTable, "n2046", "c", "n0002"},
	} {
		const firstRow = ".lookup + .wide tbody tr:first-child th"
		call[bool](ops, "press", `nav a[href="/console`+page.path+`"]`, "")
		call[string](ops, "says", firstRow, page.first)
		if size := run[int](ops, `document.querySelectorAll("main *").length + driver.wholeText(document.querySelector("main")).length`); size > 4000 {
			t.Errorf("/console%s has %d elements and characters", page.path, size)
		}
		fitsLongValues(ops, "/console"+page.path)
		call[bool](ops, "fill", page.table+" .seek input", page.filter)
		call[string](ops, "says", firstRow, page.found)
	}
	call[bool](ops, "press", nodesTable+" .pager button", "Next")
	call[string](ops, "says", ".lookup + .wide", "n0032")
}
