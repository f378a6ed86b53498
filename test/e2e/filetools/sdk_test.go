//go:build e2e

package filetools

import (
	"bytes"
	"context"
	"image"
	"image/png"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// proxy passes requests on to a node. Those for files go through meddle, which may call next.
func proxy(t *testing.T, n *clustertest.Node, meddle func(w http.ResponseWriter, r *http.Request, next http.Handler)) string {
	t.Helper()
	node, err := url.Parse(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	next := httputil.NewSingleHostReverseProxy(node)
	next.Transport, next.ErrorLog = &http.Transport{DisableKeepAlives: true}, log.New(io.Discard, "", 0)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/files/") {
			meddle(w, r, next)
		} else {
			next.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// answering lets change see the node's whole answer, and sends what it returns under the same headers.
func answering(change func(body []byte) []byte) func(http.ResponseWriter, *http.Request, http.Handler) {
	return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		whole := httptest.NewRecorder()
		next.ServeHTTP(whole, r)
		for whole.Code >= 500 && r.Context().Err() == nil { // an election would send the client past this proxy
			whole = httptest.NewRecorder()
			next.ServeHTTP(whole, r)
		}
		maps.Copy(w.Header(), whole.Header())
		w.WriteHeader(whole.Code)
		_, _ = w.Write(change(whole.Body.Bytes()))
	}
}

func picture(t *testing.T) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, image.NewGray(image.Rect(0, 0, 40, 30))); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestSDK(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	ann := begin(t, c)
	for _, step := range []struct {
		name string
		run  func(*testing.T, *clustertest.Cluster, *client.Client)
	}{
		{"a picture and an empty file", pictureAndEmptyFile}, {"refusals", refusals}, {"a proxy with a limit", proxyWithLimit},
		{"bytes change on the way", bytesChange}, {"downloads go on", downloadsGoOn}, {"a node is silent", silentNode},
		{"the token ends", tokenEnds}, {"another process goes on", anotherProcess}, {"the node is killed", nodeKilled},
	} {
		t.Run(step.name, func(t *testing.T) { step.run(t, c, ann) })
	}
}

func pictureAndEmptyFile(t *testing.T, c *clustertest.Cluster, ann *client.Client) {
	t.Helper()
	u := uploadOf(picture(t))
	u.Name, u.Preview = "a b&c.png", picture(t)
	s := share(t, ann, u, picture(t))
	if s.Type != "image/png" || s.Width != 40 || s.Height != 30 {
		t.Errorf("the attachment is %+v", s.Attachment)
	}
	s.mustDownload(t, ann)
	if got, err := ann.FilePreview(t.Context(), tea, s.Attachment); err != nil || !bytes.Equal(got, u.Preview) {
		t.Errorf("the preview has %d bytes: %v", len(got), err)
	}
	link, expires, err := ann.FileLink(t.Context(), tea, s.Attachment)
	if err != nil || !expires.After(time.Now()) {
		t.Fatalf("the link ends at %v: %v", expires, err)
	}
	if got, err := c.Get(link, ""); err != nil || !bytes.Equal(got, s.data) {
		t.Errorf("the link gives %d bytes: %v", len(got), err)
	}
	share(t, ann, uploadOf(nil), nil).mustDownload(t, ann)
}

func refusals(t *testing.T, c *clustertest.Cluster, ann *client.Client) {
	t.Helper()
	data := noise(t.Name(), 1000)
	first := uploadOf(data)
	first.ID = client.NewID()
	s := share(t, ann, first, data)
	eve := dialWith(t, client.StaticToken(c.Token(t, "eve")), patientConfig(), c.Addrs()...)
	if err := s.download(t, eve); chat.CodeOf(err) != chat.NotFound {
		t.Errorf("a stranger's download: %v", err)
	}
	for name, tt := range map[string]struct {
		by     *client.Client
		change func(*client.Upload)
		want   chat.Code
	}{
		"a stranger":         {eve, func(*client.Upload) {}, chat.NotFound},
		"a path as the name": {ann, func(u *client.Upload) { u.Name = "../x" }, chat.Invalid},
		"too large":          {ann, func(u *client.Upload) { u.Size = 1 << 50 }, chat.TooLarge},
		"shorter than said":  {ann, func(u *client.Upload) { u.Size++ }, chat.Invalid},
		"the id of another":  {ann, func(u *client.Upload) { u.ID = first.ID }, chat.Conflict},
	} {
		u := uploadOf(noise(name, len(data)))
		tt.change(&u)
		if _, err := tt.by.Upload(t.Context(), u); chat.CodeOf(err) != tt.want {
			t.Errorf("%s: got %v, want %s", name, err, tt.want)
		}
	}
	given := uploadOf(data)
	given.ID = client.NewID()
	a, err := ann.Upload(t.Context(), given)
	if err != nil || ann.CancelUpload(t.Context(), tea, given.ID) != nil {
		t.Fatalf("an upload cannot be made and given up: %v", err)
	}
	if _, err := ann.Send(t.Context(), client.Message{Conv: tea, Attachments: []chat.Attachment{a}}); chat.CodeOf(err) != chat.Invalid {
		t.Errorf("a file that was given up: %v", err)
	}
}

func proxyWithLimit(t *testing.T, c *clustertest.Cluster, _ *client.Client) {
	t.Helper()
	for limit, refuse := range map[int64]func(http.ResponseWriter){
		300 << 10: func(w http.ResponseWriter) { http.Error(w, "<h1>413</h1>", http.StatusRequestEntityTooLarge) },
		1 << 20:   func(http.ResponseWriter) { panic(http.ErrAbortHandler) },
	} {
		ann := dial(t, c, proxy(t, c.Nodes[0], func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if r.ContentLength > limit {
				_, _ = io.Copy(io.Discard, r.Body)
				refuse(w)
				return
			}
			next.ServeHTTP(w, r)
		}))
		data := noise(t.Name(), 1500<<10)
		share(t, ann, uploadOf(data), data).mustDownload(t, ann)
	}
}

func bytesChange(t *testing.T, c *clustertest.Cluster, ann *client.Client) {
	t.Helper()
	data := noise(t.Name(), 1000)
	up := dial(t, c, proxy(t, c.Nodes[0], func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.ContentLength > 0 {
			r.Body = io.NopCloser(bytes.NewReader(noise("other", len(data))))
		}
		next.ServeHTTP(w, r)
	}))
	if _, err := up.Upload(t.Context(), uploadOf(data)); chat.CodeOf(err) != chat.Invalid {
		t.Errorf("an upload that changed: got %v, want the node's refusal", err)
	}
	s := share(t, ann, uploadOf(data), data)
	down := dial(t, c, proxy(t, c.Nodes[0], answering(func(b []byte) []byte { return noise("other", len(b)) })), c.Nodes[1].URL())
	if err := s.download(t, down); chat.CodeOf(err) != chat.Corrupt {
		t.Errorf("a download that changed: got %v, want corrupt", err)
	}
	s.mustDownload(t, down) // from the next node
}

func downloadsGoOn(t *testing.T, c *clustertest.Cluster, ann *client.Client) {
	t.Helper()
	data := noise(t.Name(), 100_000)
	s := share(t, ann, uploadOf(data), data)
	breaks := proxy(t, c.Nodes[0], answering(func(b []byte) []byte { return b[:min(len(b), 30_000)] }))
	s.mustDownload(t, dial(t, c, breaks))
	ignoresRange := proxy(t, c.Nodes[1], func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		r.Header.Del("Range")
		next.ServeHTTP(w, r)
	})
	s.mustDownload(t, dial(t, c, breaks, ignoresRange))
	var rest bytes.Buffer
	err := ann.Download(t.Context(), client.Download{Conv: tea, Attachment: s.Attachment, Have: bytes.NewReader(data[:777]), To: &rest})
	if err != nil || !bytes.Equal(rest.Bytes(), data[777:]) {
		t.Errorf("got %d more bytes: %v", rest.Len(), err)
	}
}

func silentNode(t *testing.T, c *clustertest.Cluster, ann *client.Client) {
	t.Helper()
	data := noise(t.Name(), 1000)
	s := share(t, ann, uploadOf(data), data)
	cfg := patientConfig()
	cfg.AnswerTimeout = time.Second // if the second node is slower than that, it is asked again
	silent := proxy(t, c.Nodes[0], func(_ http.ResponseWriter, r *http.Request, _ http.Handler) { <-r.Context().Done() })
	s.mustDownload(t, dialWith(t, client.StaticToken(c.Token(t, "ann")), cfg, silent, c.Nodes[1].URL()))
}

func tokenEnds(t *testing.T, c *clustertest.Cluster, _ *client.Client) {
	t.Helper()
	var ended atomic.Bool
	token := c.Token(t, "ann")
	ann := dialWith(t, func(context.Context) (string, error) {
		if ended.Swap(false) {
			return "one that has ended", nil
		}
		return token, nil
	}, patientConfig(), c.Addrs()...)
	ended.Store(true)
	data := noise(t.Name(), 1000)
	share(t, ann, uploadOf(data), data)
}

// afterFirstBody calls do once, when the second body of an upload is under way.
func afterFirstBody(do func()) func(int64) {
	once := sync.OnceFunc(do)
	return func(sent int64) {
		if sent > 8<<20 {
			once()
		}
	}
}

func anotherProcess(t *testing.T, c *clustertest.Cluster, ann *client.Client) {
	t.Helper()
	data := noise(t.Name(), 10<<20)
	u := uploadOf(data)
	first := dial(t, c, c.Nodes[1].URL())
	ctx, interrupt := context.WithCancel(t.Context())
	u.ID, u.Progress = client.NewID(), afterFirstBody(interrupt)
	if _, err := first.Upload(ctx, u); chat.CodeOf(err) != chat.Canceled {
		t.Fatalf("got %v, want canceled", err)
	}
	least := u.Size
	u.Progress = func(sent int64) { least = min(least, sent) }
	share(t, ann, u, data).mustDownload(t, ann)
	if least < 7<<20 {
		t.Errorf("the upload went on at byte %d, after more than 8 MiB were sent", least)
	}
}

func nodeKilled(t *testing.T, c *clustertest.Cluster, _ *client.Client) {
	t.Helper()
	data := noise(t.Name(), 10<<20)
	ann, u := dial(t, c, c.Addrs()...), uploadOf(data)
	u.Progress = afterFirstBody(func() { c.Nodes[0].Kill(t) })
	share(t, ann, u, data).mustDownload(t, ann)
}
