//go:build e2e

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"image"
	"image/jpeg"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// desk is a user's machine: a home directory, and the address of a node.
type desk struct {
	t          *testing.T
	c          *clustertest.Cluster
	home, addr string
}

func (d desk) try(ctx context.Context, stdin string, args ...string) (said string, code int) {
	var out, errs bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &errs, Environ: []string{
		"CHATNODE_ADDR=" + d.addr, "CHATNODE_AUTH_SECRET_FILE=" + d.c.SecretFile(), "CHATNODE_USER=ann", "HOME=" + d.home,
	}}
	code = run(ctx, a, append(args, "--timeout", clustertest.Patience.String()))
	return out.String() + withoutWaitNotes(errs.String()), code
}

func (d desk) run(stdin string, args ...string) string {
	d.t.Helper()
	said, code := d.try(d.t.Context(), stdin, args...)
	if code != cli.ExitOK {
		d.t.Fatalf("%q: exit code %d: %s", args, code, said)
	}
	return said
}

func (d desk) write(name string, data []byte) string {
	d.t.Helper()
	path := filepath.Join(d.home, name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		d.t.Fatal(err)
	}
	return path
}

func (d desk) wantFile(name string, want []byte) {
	d.t.Helper()
	if got, err := os.ReadFile(filepath.Join(d.home, name)); err != nil || !bytes.Equal(got, want) {
		d.t.Errorf("%s has %d bytes, want the %d that are expected: %v", name, len(got), len(want), err)
	}
}

func TestVideoIsMeasuredAndLosesItsLocation(t *testing.T) {
	const samples = "../../client/testdata/location/"
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	d := desk{t, c, t.TempDir(), c.Nodes[0].URL()}
	if said := d.run("", "send", "tea", "--create", "--file", samples+"video.webm"); !strings.Contains(said, "without its GPS location") {
		t.Errorf("the command printed %q", said)
	}
	var video chat.Attachment
	if err := json.Unmarshal([]byte(d.run("", "conversation", "files", "tea", "--json")), &video); err != nil {
		t.Fatal(err)
	}
	if video.Type != "video/webm" || video.Width != 32 || video.Height != 16 || video.DurationMS != 1000 {
		t.Errorf("the video is %+v", video)
	}
	d.run("", "conversation", "files", "tea", "--save", d.home)
	if got, err := os.ReadFile(filepath.Join(d.home, "video.webm")); err != nil || bytes.Contains(got, []byte("+48.1234")) {
		t.Errorf("the saved video has its location, or cannot be read: %v", err)
	}
	said, code := d.try(t.Context(), "", "send", "tea", "--file", samples+"gps-track.mp4")
	if code == cli.ExitOK || !strings.Contains(said, "--keep-location") || strings.Contains(d.run("", "conversation", "files", "tea"), "gps-track") {
		t.Errorf("a video with a GPS track: exit code %d: %s", code, said)
	}
	d.run("", "send", "tea", "--file", samples+"gps-track.mp4", "--keep-location")
}

func TestFileCommands(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	d := desk{t, c, t.TempDir(), c.Nodes[0].URL()}
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 2304, 1215)), nil); err != nil {
		t.Fatal(err)
	}
	pot, profile := d.write("a pot.jpg", photo.Bytes()), d.write(".profile", []byte("theirs"))
	d.run("", "send", "tea", "two files", "--create", "--file", pot, "--file", profile)
	d.run("", "send", "tea", "--file", pot, "--shrink")

	lines := strings.Split(strings.TrimSpace(d.run("", "conversation", "files", "tea", "--json")), "\n")
	var shrunk struct {
		Seq chat.Seq
		chat.Attachment
	}
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &shrunk); err != nil || len(lines) != 3 {
		t.Fatalf("want three files: %q, %v", lines, err)
	}
	if shrunk.Seq != 3 || shrunk.Width != 2048 || shrunk.Height != 1080 || shrunk.Blur == "" || shrunk.Preview == 0 || shrunk.Type != "image/jpeg" {
		t.Errorf("the shrunk photo is %+v", shrunk)
	}

	d.write(".profile", []byte("mine"))
	d.write("a pot.jpg", []byte("mine"))
	for range 2 { // the second time all is there already
		d.run("", "conversation", "files", "tea", "2", "--save", d.home)
	}
	d.wantFile(".profile", []byte("mine"))
	d.wantFile("_.profile", []byte("theirs"))
	d.wantFile("a pot.jpg", []byte("mine"))
	d.wantFile("a pot (2).jpg", photo.Bytes())
	if more, _ := filepath.Glob(filepath.Join(d.home, "*(3)*")); len(more) > 0 {
		t.Errorf("saved twice: %q", more)
	}

	said := d.run("/attach '~/a pot.jpg' look\n/download ~/newest\n/open 2\n/download 1\n/attach ~/nothing\n/attach ~\n", "chat", "tea")
	for _, want := range []string{"/v1/files/tea/", "message #1 does not exist or has no uploaded file", "nothing does not exist", "not a regular file"} {
		if !strings.Contains(said, want) {
			t.Errorf("no %q in:\n%s", want, said)
		}
	}
	d.wantFile("newest/a pot.jpg", []byte("mine"))
	if said := d.run("", "tail", "tea"); !strings.Contains(said, "[a pot.jpg] 4 B, /download 4") {
		t.Errorf("tail does not say how to get the file:\n%s", said)
	}
	interruptedTransfers(t, d)
}

// interruptedTransfers stops an upload before its second body and a download in the middle, as Ctrl-C would.
func interruptedTransfers(t *testing.T, d desk) {
	t.Helper()
	node, err := url.Parse(d.addr)
	if err != nil {
		t.Fatal(err)
	}
	data := bytes.Repeat([]byte("tea "), 9<<18)
	next := httputil.NewSingleHostReverseProxy(node)
	next.Transport = &http.Transport{DisableKeepAlives: true}
	var interrupt atomic.Pointer[context.CancelFunc]
	var uploaded atomic.Int64
	var asked atomic.Value
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		download := r.Method == http.MethodGet && strings.HasPrefix(r.URL.Path, "/v1/files/")
		switch stop := interrupt.Load(); {
		case stop != nil && download && r.Header.Get("Range") == "":
			_, _ = w.Write(data[:1000])
		case stop != nil && (download || r.Method == http.MethodPatch && r.Header.Get("Upload-Offset") != "0"):
			_, _ = io.Copy(io.Discard, r.Body)
			(*stop)()
			<-r.Context().Done()
		default:
			uploaded.Add(r.ContentLength)
			if download {
				asked.Store(r.Header.Get("Range"))
			}
			next.ServeHTTP(w, r)
		}
	}))
	defer proxy.Close()
	d.addr = proxy.URL
	for _, args := range [][]string{
		{"send", "tea", "--file", d.write("film", data)}, {"conversation", "files", "tea", "5", "--save", filepath.Join(d.home, "films")},
	} {
		ctx, stop := context.WithCancel(t.Context())
		interrupt.Store(&stop)
		if said, code := d.try(ctx, "", args...); code != cli.ExitFailure || !strings.Contains(said, "run the same command again to resume") {
			t.Fatalf("%q: exit code %d: %s", args, code, said)
		}
		interrupt.Store(nil)
		uploaded.Store(0)
		d.run("", args...)
		if uploaded.Load() > int64(len(data))-8<<20+1000 {
			t.Errorf("%q has sent %d bytes the second time", args, uploaded.Load())
		}
	}
	d.wantFile("films/film", data)
	if asked.Load() != "bytes=1000-" {
		t.Errorf("the second download asked for %q", asked.Load())
	}
	if said := d.run("", "send", "tea", "--file", filepath.Join(d.home, "film")); !strings.HasPrefix(said, "6\n") {
		t.Errorf("the same command after its success printed %q, want a new message", said)
	}
}
