package s3

import (
	"bytes"
	"io"
	"net/http"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/chatnode/chatnode/internal/net/stall"
)

const (
	pageBytesMax  = 8 << 20 // one page of a listing: 1,000 URL-encoded keys of at most 1,024 bytes
	errorBytesMax = 64 << 10
)

// checkedTransport reports the progress of each request to its [call], and corrects or rejects the responses that the library would misinterpret.
type checkedTransport struct{ next http.RoundTripper }

// RoundTrip implements [http.RoundTripper].
func (t checkedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	c, ok := req.Context().Value(callKey{}).(*call)
	if !ok {
		return t.next.RoundTrip(req)
	}
	c.watchdog.Progress()
	if req.Body != nil {
		req = req.WithContext(req.Context()) // a RoundTripper must not modify the caller's request
		req.Body = progressReader{req.Body, c.watchdog}
	}
	resp, err := t.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	resp.Body = progressReader{resp.Body, c.watchdog}
	if resp.Header.Get("Last-Modified") == "" { // the library requires this header, which some servers and proxies omit
		resp.Header.Set("Last-Modified", time.Unix(0, 0).UTC().Format(http.TimeFormat))
	}
	c.date, _ = http.ParseTime(resp.Header.Get("Date"))
	succeeded := resp.StatusCode < http.StatusMultipleChoices
	isListing := c.pages != nil && req.URL.Query().Has("prefix")
	readsObject := req.Method == http.MethodGet && !isListing && !req.URL.Query().Has("retention")
	if succeeded && readsObject {
		return resp, nil
	}
	body, err := peek(resp)
	if err != nil {
		return nil, err
	}
	if succeeded && isListing {
		if err := c.checkPage(req.URL.RawQuery, body); err != nil {
			return nil, err
		}
		return resp, nil
	}
	code := errorCodeIn(body)
	if code == "" && resp.StatusCode == http.StatusConflict {
		code = minio.Conflict
	}
	switch {
	case resp.StatusCode == http.StatusInsufficientStorage: // see [ErrFull]
	case isTemporary(resp.StatusCode, code):
		resp.StatusCode = http.StatusServiceUnavailable // the library retries by status, and knows only some of the codes
	case succeeded && code != "":
		resp.StatusCode = http.StatusBadRequest // a server that has sent its header early can report an error only in the body
	case resp.StatusCode == http.StatusNotFound && req.Method != http.MethodHead && code == "":
		// This may come from a misconfigured proxy. The library would report a missing object, and callers would conclude that data is lost.
		return nil, rejection("the response has status 404 and no S3 error code: check endpoint=")
	}
	return resp, nil
}

// peek reads the body of a response, and replaces it with a copy.
func peek(resp *http.Response) ([]byte, error) {
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, pageBytesMax))
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return body, err
}

// progressReader restarts the stall timeout whenever data has been transferred.
type progressReader struct {
	io.ReadCloser
	watchdog *stall.Watchdog
}

// Read implements [io.Reader].
func (r progressReader) Read(p []byte) (int, error) {
	defer r.watchdog.Progress()
	return r.ReadCloser.Read(p)
}
