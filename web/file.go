package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"path"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/net/httpgzip"
)

const gzipLeast = 512 // smallest file to compress, in bytes; gzip gains nothing below it

// contentTypes is used instead of package mime, which is slow to load the system's tables. Some of those tables also have the
// wrong type for scripts.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8", ".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml",
	".png": "image/png", ".webmanifest": "application/manifest+json", ".txt": "text/plain; charset=utf-8", ".json": "application/json",
}

// file is the response for one URL.
type file struct {
	kind, tag string
	plain     []byte
	gzip      func() []byte // returns the compressed content, computed on first use
}

func newFile(name string, body []byte) *file {
	sum := sha256.Sum256(body)
	return &file{plain: body, kind: contentTypes[path.Ext(name)], tag: hex.EncodeToString(sum[:8]), gzip: sync.OnceValue(func() []byte {
		var packed bytes.Buffer
		w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // cannot fail for a valid level and a buffer
		_, _ = w.Write(body)
		_ = w.Close()
		return packed.Bytes()
	})}
}

func (f *file) serve(w http.ResponseWriter, r *http.Request) {
	h, body, tag := w.Header(), f.plain, f.tag
	h.Set("Content-Type", f.kind)
	h.Set("Vary", "Accept-Encoding")
	if len(body) >= gzipLeast && httpgzip.Accepted(r) {
		h.Set("Content-Encoding", "gzip")
		body, tag = f.gzip(), tag+"-gzip"
	}
	h.Set("ETag", `"`+tag+`"`)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}
