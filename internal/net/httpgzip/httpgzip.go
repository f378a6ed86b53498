// Package httpgzip compresses complete HTTP response bodies for clients that accept gzip.
//
// It is not a middleware, so streamed responses are unaffected and a slow client does not hold a compressor. Do not use it for
// responses that contain a secret, because the compressed length can leak the secret.
package httpgzip

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

// bytesMin is the smallest body to compress. The size is about one network packet, and compressing a smaller body saves
// no time.
const bytesMin = 1024

var writers = sync.Pool{New: func() any {
	w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // cannot fail for a valid level
	return w
}}

// Body returns the response body to send for r, compressed if appropriate, and sets the matching headers. It compresses only
// responses to GET and HEAD, because other responses are short or contain tokens.
func Body(h http.Header, r *http.Request, body []byte) []byte {
	if len(body) < bytesMin || r.Method != http.MethodGet && r.Method != http.MethodHead {
		return body
	}
	h.Add("Vary", "Accept-Encoding")
	if !Accepted(r) {
		return body
	}
	var packed bytes.Buffer
	w := writers.Get().(*gzip.Writer)
	defer writers.Put(w)
	w.Reset(&packed)
	_, _ = w.Write(body) // writing to a buffer cannot fail
	_ = w.Close()
	h.Set("Content-Encoding", "gzip")
	h.Set("Content-Length", strconv.Itoa(packed.Len()))
	return packed.Bytes()
}

// Accepted reports whether the client accepts gzip (RFC 9110, section 12.5.3).
func Accepted(r *http.Request) bool {
	wildcard := false
	for part := range strings.SplitSeq(strings.ToLower(strings.Join(r.Header.Values("Accept-Encoding"), ",")), ",") {
		name, weight, weighted := strings.Cut(part, ";")
		q, _ := strconv.ParseFloat(strings.TrimPrefix(strings.TrimSpace(weight), "q="), 64) // 0 if malformed
		switch strings.TrimSpace(name) {
		case "gzip", "x-gzip":
			return !weighted || q > 0
		case "*":
			wildcard = !weighted || q > 0
		}
	}
	return wildcard
}
