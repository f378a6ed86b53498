package importer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

func TestDownload(t *testing.T) {
	failing, cancel := context.WithCancel(t.Context())
	defer cancel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "/file", http.StatusFound)
		case "/file":
			io.WriteString(w, "content"+r.Referer())
		case "/expired":
			http.Redirect(w, r, "/sign-in", http.StatusFound)
		case "/sign-in":
			io.WriteString(w, "<html>Sign in")
		case "/down":
			cancel() // ends the retries
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	link := func(path string) *source.File {
		return &source.File{Name: "a.txt", URL: server.URL + path + "?t=secret"}
	}

	strict, err := NewDownloader(nil)
	must(t, err)
	if _, omitted, err := download(t.Context(), strict, link("/file")); omitted != blockedFile || err != nil {
		t.Errorf("a link to loopback: %v, %v", omitted, err)
	}
	c, err := NewDownloader([]string{"127.0.0.1"})
	must(t, err)
	defer c.CloseIdleConnections()
	d, _, err := download(t.Context(), c, link("/moved"))
	must(t, err)
	defer d.Close()
	if got, _ := io.ReadAll(d); string(got) != "content" {
		t.Errorf("downloaded %q", got)
	}
	for path, want := range map[string]source.Reason{"/expired": deniedFile, "/gone": goneFile} {
		if d, omitted, err := download(t.Context(), c, link(path)); d != nil || omitted != want || err != nil {
			t.Errorf("%s: %v, %v, want %v", path, omitted, err, want)
		}
	}
	if _, _, err := download(failing, c, link("/down")); !errors.Is(err, errDownload) || strings.Contains(err.Error(), "secret") {
		t.Errorf("an unavailable server: %v", err)
	}
}
