package web

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var shared = sync.OnceValues(func() (*Pages, error) {
	return New(Site{Cluster: "c-1", Registration: "invite"})
})

func pages(t *testing.T) *Pages {
	t.Helper()
	p, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func get(p *Pages, path string, header ...string) *http.Response {
	r := httptest.NewRequest(http.MethodGet, path, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	p.ServeHTTP(w, r)
	return w.Result()
}

func text(t *testing.T, r *http.Response) string {
	t.Helper()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

var address = regexp.MustCompile(`(?:href|src)="(/assets/[^"]+)"`)

func TestPageNamesFilesThatAreServedOnce(t *testing.T) {
	p := pages(t)
	for _, path := range []string{"/", "/c/tea/17", "/c/d~ann~bob"} {
		r := get(p, path)
		if got, want := r.Header.Get("Content-Type"), "text/html; charset=utf-8"; r.StatusCode != http.StatusOK || got != want {
			t.Errorf("GET %s = %d %s, want 200 %s", path, r.StatusCode, got, want)
		}
	}
	files := address.FindAllStringSubmatch(text(t, get(p, "/")), -1)
	if len(files) < 3 || len(files) > 12 {
		t.Fatalf("the page names %d files: a browser asks for few at once", len(files))
	}
	for _, f := range files {
		r := get(p, f[1])
		if got := r.Header.Get("Cache-Control"); r.StatusCode != http.StatusOK || !strings.Contains(got, "immutable") {
			t.Errorf("GET %s = %d, Cache-Control %q, want 200 and immutable", f[1], r.StatusCode, got)
		}
	}
}

// TestOtherVersions: during an upgrade the page of one node asks another for its files.
func TestOtherVersions(t *testing.T) {
	p := pages(t)
	r := get(p, "/assets/000000000000/js/app.js")
	if got, want := r.Header.Get("Cache-Control"), "no-cache"; r.StatusCode != http.StatusOK || got != want {
		t.Errorf("a file of another version = %d, Cache-Control %q, want 200 %q", r.StatusCode, got, want)
	}
	if r := get(p, "/assets/"+p.version+"/js/none.js"); r.StatusCode != http.StatusNotFound {
		t.Errorf("a file that does not exist = %d, want 404", r.StatusCode)
	}
	if r := get(p, "/assets/"+p.version+"/../index.html"); r.StatusCode != http.StatusNotFound {
		t.Errorf("a path upwards = %d, want 404", r.StatusCode)
	}
}

func TestCompression(t *testing.T) {
	p := pages(t)
	path := "/assets/" + p.version + "/js/app.js"
	whole := get(p, path)
	packed := get(p, path, "Accept-Encoding", "br, gzip;q=0.5")
	unpacked, err := gzip.NewReader(packed.Body)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(text(t, whole), string(got)); d != "" {
		t.Errorf("the compressed file differs:\n%s", d)
	}
	for _, refuses := range []string{"", "br", "gzip;q=0", "gzip; q=0.0", "identity"} {
		if r := get(p, path, "Accept-Encoding", refuses); r.Header.Get("Content-Encoding") != "" {
			t.Errorf("Accept-Encoding %q got %s", refuses, r.Header.Get("Content-Encoding"))
		}
	}
	tag := packed.Header.Get("ETag")
	if r := get(p, path, "Accept-Encoding", "gzip", "If-None-Match", tag); r.StatusCode != http.StatusNotModified {
		t.Errorf("the same file again = %d, want 304", r.StatusCode)
	}
}

func TestPageSaysWhoMayRegister(t *testing.T) {
	p, err := New(Site{Cluster: "c-1", Registration: `"><script>`})
	if err != nil {
		t.Fatal(err)
	}
	page := text(t, get(p, "/"))
	if strings.Contains(page, `"><script>`) || strings.Contains(page, "c-1") || strings.Contains(page, "{{") {
		t.Errorf("the page has a value that is not escaped, the cluster's id, or a place that was not filled:\n%s", page)
	}
}

// TestBudget limits the compressed size of the code and styles that each page needs at first. What is loaded on demand does not count.
func TestBudget(t *testing.T) {
	p := pages(t)
	for path, budget := range map[string]int{"/": 100_000, consolePath: 80_000} {
		sum := 0
		for _, a := range address.FindAllStringSubmatch(text(t, get(p, path)), -1) {
			sum += len(text(t, get(p, a[1], "Accept-Encoding", "gzip")))
		}
		if sum > budget {
			t.Errorf("%s needs %d bytes compressed, more than %d", path, sum, budget)
		}
		t.Logf("%s: %d bytes compressed", path, sum)
	}
}

// The console has a page of its own at each of its addresses, and the client loads nothing of it.
func TestConsole(t *testing.T) {
	p := pages(t)
	for _, path := range []string{"/console", "/console/nodes/n1"} {
		if body := text(t, get(p, path)); !strings.Contains(body, "js/console/app.js") {
			t.Errorf("%s is not the console", path)
		}
	}
	if strings.Contains(text(t, get(p, "/c/console")), "js/console/app.js") {
		t.Error("the client loads modules of the console")
	}
}

// The console finds out when a node went silent by matching two log messages, so rewording them would break it unnoticed.
func TestConsoleMatchesExistingLogMessages(t *testing.T) {
	read := func(name string) string {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	logged := read("../shard/raftgroup/failover.go") + read("../shard/raftgroup/transport/peer.go")
	matched := regexp.MustCompile(`event\.text !== ("[^"]+")`).FindAllStringSubmatch(read("static/js/console/health.js"), -1)
	if len(matched) == 0 {
		t.Fatal("found no log message in health.js")
	}
	for _, m := range matched {
		if !strings.Contains(logged, m[1]+`, "peer"`) {
			t.Errorf("the console matches the log message %s, which the node does not write with the attribute peer", m[1])
		}
	}
}
