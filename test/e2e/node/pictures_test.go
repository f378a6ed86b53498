//go:build e2e

package nodetest

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// pictureWith returns a PNG that ends with a text.
func pictureWith(t *testing.T, side int, text string) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, image.NewGray(image.Rect(0, 0, side, side))); err != nil {
		t.Fatal(err)
	}
	return append(b.Bytes(), text...)
}

// picture makes a request with bytes as its body, and fails unless the answer has the status.
func (r *room) picture(want int, method, path, user string, body []byte) (http.Header, []byte) {
	r.t.Helper()
	req, err := http.NewRequestWithContext(r.t.Context(), method, r.c.Nodes[0].URL()+path, bytes.NewReader(body))
	if err != nil {
		r.t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+r.tokenOf(user))
	req.Header.Set("Idempotency-Key", uuid.NewV4().String())
	resp, err := r.http.Do(req)
	if err != nil {
		r.t.Fatal(err)
	}
	defer resp.Body.Close()
	out, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != want {
		r.t.Fatalf("%s %s by %s: %d %.200q, %v; want %d", method, path, user, resp.StatusCode, out, err, want)
	}
	return resp.Header, out
}

// setPicture returns the avatar that the picture gets.
func (r *room) setPicture(path, user, text string) string {
	r.t.Helper()
	var answer struct{ Avatar string }
	_, out := r.picture(http.StatusOK, http.MethodPut, path, user, pictureWith(r.t, 8, text))
	if err := json.Unmarshal(out, &answer); err != nil {
		r.t.Fatal(err)
	}
	return answer.Avatar
}

// TestPictures: who may set and see them, what is refused, and that each way to end one takes it off the disk.
func TestPictures(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--storage-erase-within", "2s"}})
	r, n := newRoom(t, c), on(c.Nodes[0])
	const own, tea = "/v1/profile/picture", "/v1/conversations/tea/picture"
	r.create("tea", "ann", "bob")
	r.create("gone", "ann")
	for _, path := range []string{own, tea} {
		r.picture(http.StatusBadRequest, http.MethodPut, path, "ann", []byte(`<svg xmlns="http://www.w3.org/2000/svg"/>`))
		r.picture(http.StatusBadRequest, http.MethodPut, path, "ann", nil)
		r.picture(http.StatusRequestEntityTooLarge, http.MethodPut, path, "ann", pictureWith(t, chat.PictureSideMax+1, ""))
		r.picture(http.StatusRequestEntityTooLarge, http.MethodPut, path, "ann", pictureWith(t, 8, strings.Repeat(" ", chat.PictureBytesMax)))
	}
	r.picture(http.StatusForbidden, http.MethodPut, tea, "bob", pictureWith(t, 8, ""))

	ended, kept := rand.Text(), rand.Text()
	for _, path := range []string{own, tea} {
		old, avatar := r.setPicture(path, "ann", ended), r.setPicture(path, "ann", kept)
		h, got := r.picture(http.StatusOK, http.MethodGet, avatar, "bob", nil)
		harmless := h.Get("Content-Type") == "image/png" && strings.Contains(h.Get("Content-Security-Policy"), "sandbox")
		if !bytes.Equal(got, pictureWith(t, 8, kept)) || !harmless || !strings.Contains(h.Get("Cache-Control"), "immutable") {
			t.Errorf("%s is %q with %v", avatar, got, h)
		}
		if h, _ := r.picture(http.StatusOK, http.MethodGet, old, "bob", nil); strings.Contains(h.Get("Cache-Control"), "immutable") {
			t.Errorf("the new picture may be cached as %s", old)
		}
		if path == own { // as a client does that knows only avatars, and has read the profile a while ago
			r.must(http.MethodPut, n, "/v1/profile", "ann", map[string]any{"name": "Ann", "avatar": old}, nil)
			r.picture(http.StatusOK, http.MethodGet, avatar, "bob", nil)
		}
	}
	r.picture(http.StatusNotFound, http.MethodGet, tea, "eve", nil)

	r.setPicture("/v1/conversations/gone/picture", "ann", ended)
	r.setPicture(own, "bob", ended)
	r.setPicture(own, "eve", ended)
	if len(filesWith(t, c, ended)) == 0 {
		t.Fatal("the pictures are in no file even before they end")
	}
	r.must(http.MethodDelete, n, "/v1/conversations/gone", "ann", struct{}{}, nil)
	r.picture(http.StatusOK, http.MethodDelete, own, "bob", nil)
	r.token["admin"] = c.AdminToken(t)
	r.must(http.MethodPost, n, "/v1/admin/users/delete", "admin", map[string]any{"user": "eve"}, nil)
	clustertest.Until(t, "the pictures that have ended are in no file", func() error {
		if files := filesWith(t, c, ended); len(files) > 0 {
			return fmt.Errorf("they are in %q", files)
		}
		return nil
	})
	r.picture(http.StatusOK, http.MethodDelete, tea, "ann", nil)
	r.picture(http.StatusNotFound, http.MethodGet, tea, "ann", nil)
}
