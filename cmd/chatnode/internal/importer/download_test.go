package importer

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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

func TestDownloadResponses(t *testing.T) {
	const page, good = "200 OK\nContent-Type: text/html\n\n <html>Sign in", "200 OK\n\ncontent"
	for name, tt := range map[string]struct {
		file      source.File
		responses []string // the last one repeats
		want      string
		wait      time.Duration
	}{
		"gone":           {responses: []string{"410 Gone\n\n"}, want: goneFile.Why},
		"bad request":    {responses: []string{"400 Bad Request\n\n"}, want: deniedFile.Why},
		"redirect loop":  {responses: []string{"302 Found\nLocation: /\n\n"}, want: deniedFile.Why},
		"bad redirect":   {responses: []string{"302 Found\nLocation: /%zz?t=secret\n\n"}, want: "Location header"},
		"sign-in page":   {responses: []string{page}, want: deniedFile.Why},
		"HTML file":      {file: source.File{Name: "a.HTML"}, responses: []string{page}, want: "<html>"},
		"another page":   {file: source.File{Type: "text/html", Size: 5}, responses: []string{page}, want: deniedFile.Why},
		"mislabeled":     {responses: []string{"200 OK\nContent-Type: text/html\n\n%PDF"}, want: "%PDF"},
		"rate limit":     {responses: []string{"429 Busy\nRetry-After: 120\n\n", good}, want: "content", wait: 2 * time.Minute},
		"cut once":       {responses: []string{"200 OK\nContent-Length: 7\n\ncon", good}, want: "content"},
		"cut, no length": {file: source.File{Size: 9}, responses: []string{good}, want: "after 7 of 9 bytes"},
		"smaller image":  {file: source.File{Size: 9}, responses: []string{"200 OK\nContent-Length: 7\n\ncontent"}, want: "content"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, err := NewDownloader(nil)
			must(t, err)
			requests := 0
			c.Transport = &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
				client, server := net.Pipe()
				response := tt.responses[min(requests, len(tt.responses)-1)]
				requests++
				go func() {
					defer server.Close()
					http.ReadRequest(bufio.NewReader(server))
					io.WriteString(server, "HTTP/1.0 "+response)
				}()
				return client, nil
			}}
			tt.file.URL = "http://files.test/a?t=secret"
			start := time.Now()
			d, omitted, err := download(t.Context(), c, &tt.file)
			got := omitted.Why
			if errors.Is(err, errDownload) {
				got = err.Error()
			} else if d != nil {
				defer d.Close()
				content, _ := io.ReadAll(d)
				got = string(content)
			}
			if !strings.Contains(got, tt.want) || strings.Contains(got, "secret") || time.Since(start) < tt.wait {
				t.Errorf("%s: got %q after %v, want %q", name, got, time.Since(start), tt.want)
			}
		})
	}
}
