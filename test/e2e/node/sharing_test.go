//go:build e2e

package nodetest

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestPreviewsAndSavedMessagesAreErased: a preview leaves the disk with its message, and saved messages with their user. A
// forward stays, and its retry is recognized after the node was killed and the source deleted.
func TestPreviewsAndSavedMessagesAreErased(t *testing.T) {
	t.Parallel()
	title, note := rand.Text(), rand.Text()
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "<title>%s</title>", title) }))
	defer site.Close()
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{
		"--storage-erase-within", "5s", "--previews-enabled", "--previews-allow", "127.0.0.1",
	}})
	r, n := newRoom(t, c), c.Nodes[0]
	r.create("tea", "ann", "bob")
	const tea, key = "/v1/conversations/tea/messages", "00000000-0000-4000-8000-000000000001"
	r.send(r.running, "tea", "ann", "forward me")
	forward := func(want int) {
		t.Helper()
		body := map[string]any{"forward": map[string]any{"conv": "tea", "seq": 2}}
		clustertest.Until(t, "the forward is answered", func() error {
			status, answer, err := r.try(http.MethodPost, n, tea, "bob", key, body)
			if err != nil || status > want || !strings.Contains(string(answer), `"seq":3,`) {
				return fmt.Errorf("got %d %s (%w), want the entry 3", status, answer, err)
			}
			return nil
		})
	}
	forward(http.StatusCreated)
	var preview struct{ Title string }
	r.must(http.MethodPost, r.running, "/v1/previews", "ann", map[string]any{"url": site.URL}, &preview)
	if preview.Title != title {
		t.Fatalf("the preview has the title %q, want %q", preview.Title, title)
	}
	r.must(http.MethodPost, r.running, tea, "ann", map[string]any{"text": site.URL, "preview": site.URL}, nil)
	r.must(http.MethodPost, r.running, "/v1/conversations/d~ann~ann/messages", "ann", map[string]any{"to": "ann", "text": note}, nil)
	n.Kill(t)
	n.Start(t)
	if len(filesWith(t, c, title)) == 0 || len(filesWith(t, c, note)) == 0 {
		t.Fatal("the preview or the note is in no file")
	}
	for _, seq := range []string{"/2", "/4"} {
		r.must(http.MethodDelete, r.running, tea+seq, "ann", struct{}{}, nil)
	}
	forward(http.StatusOK)
	if _, stderr, code := clustertest.Run(t, "user", "delete", "ann", "--yes", "--addr", n.URL(), "--auth-secret-file", c.SecretFile()); code != 0 {
		t.Fatal(stderr)
	}
	clustertest.Until(t, "the texts are in no file", func() error {
		if files := filesWith(t, c, title, note); len(files) > 0 {
			return fmt.Errorf("they are in %q", files)
		}
		return nil
	})
}
