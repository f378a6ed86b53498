package api

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/geotag"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/service/files/gateway"
)

func (f *fileAPI) find(c *call, preview bool) (ref gateway.Ref, found *gateway.Found, err error) {
	if ref, err = c.ref(); err == nil {
		found, err = f.files.Find(c.ctx(), ref, preview)
	}
	return ref, found, err
}

// setFileHeaders sets the response headers that make an untrusted file safe to serve. A browser never executes the file, and
// displays it inline only if package sniff considers its type safe. Any other file is served as a download.
func setFileHeaders(c *call, mediaType, tag string) {
	h, disposition, policy := c.Response().Header(), "inline", "same-origin"
	if !sniff.Inline(mediaType) {
		mediaType, disposition = sniff.Opaque, "attachment"
	}
	if name := c.query.Get("name"); name != "" {
		disposition = dispositionOf(disposition, name)
	}
	if c.query.Has("link") { // a signed link uses no cookie, so embedding it on another site is harmless
		policy = "cross-origin"
	}
	h.Set(echo.HeaderContentType, mediaType)
	h.Set(echo.HeaderContentDisposition, disposition)
	h.Set(echo.HeaderContentSecurityPolicy, "default-src 'none'; sandbox")
	h.Set("Cross-Origin-Resource-Policy", policy)
	h.Set(echo.HeaderCacheControl, "private, max-age=604800, immutable")
	h.Set("ETag", tag)
}

// dispositionOf builds a Content-Disposition header. It gives a non-ASCII name in both forms of RFC 6266, because some clients,
// such as curl, read only the plain form.
func dispositionOf(kind, name string) string {
	format := func(name string) string { return mime.FormatMediaType(kind, map[string]string{"filename": name}) }
	plain := strings.Map(func(r rune) rune {
		if r > '~' {
			return '_'
		}
		return r
	}, name)
	if plain == name {
		return format(name)
	}
	return format(plain) + strings.TrimPrefix(format(name), kind)
}

func (f *fileAPI) checkName(c *call) error {
	if !c.query.Has("name") {
		return nil
	}
	code, _ := (&chat.Attachment{Name: c.query.Get("name"), Reference: "-"}).Check()
	return require(code == chat.OK, "the name parameter must be a file name of at most 255 bytes, without directories or control characters")
}

func (f *fileAPI) preview(c *call) error {
	if err := f.checkName(c); err != nil {
		return err
	}
	_, found, err := f.find(c, true)
	if err != nil {
		return err
	}
	picture, err := found.ReadAll(c.ctx())
	if err != nil {
		return err
	}
	picture = geotag.Stripped(picture) // releases up to 0.9.0 stored the location
	return f.sending(c, func() error {
		setFileHeaders(c, sniff.At(bytes.NewReader(picture)).Type, `"`+hex.EncodeToString(found.Sum[:])+`-preview"`)
		http.ServeContent(c.Response(), c.Request(), "", time.Time{}, bytes.NewReader(picture))
		return nil
	})
}

// sending runs fn, which writes a file to the client. While fn runs, the request counts against the limit on
// concurrent downloads instead of the general limit on concurrent requests.
func (f *fileAPI) sending(c *call, fn func() error) error {
	select {
	case f.downloads <- struct{}{}:
		defer func() { <-f.downloads }()
	default:
		return busy(cap(f.downloads), "downloads")
	}
	c.releaseSlot()
	return fn()
}

// download serves the content of a file. It does not use [http.ServeContent], which sends the status before it reads any
// content. The content may be on another node, and a failure to fetch it should produce an error response.
func (f *fileAPI) download(c *call) error {
	if err := f.checkName(c); err != nil {
		return err
	}
	_, found, err := f.find(c, false)
	if err != nil {
		return err
	}
	r, h, tag := c.Request(), c.Response().Header(), `"`+hex.EncodeToString(found.Sum[:])+`"`
	if strings.Contains(r.Header.Get("If-None-Match"), tag) {
		setFileHeaders(c, found.Type, tag)
		return c.NoContent(http.StatusNotModified)
	}
	part := byteRange{http.StatusOK, 0, found.Size}
	if same := r.Header.Get("If-Range"); same == "" || same == tag {
		part = rangeOf(r.Header.Get("Range"), found.Size)
	}
	if part.status == http.StatusRequestedRangeNotSatisfiable {
		h.Set("Content-Range", fmt.Sprintf("bytes */%d", found.Size))
		return refuseWith(c, part.status, fmt.Sprintf("the requested range is outside the file, which has %d bytes", found.Size))
	}
	return f.sending(c, func() error {
		length := part.length
		if r.Method == http.MethodHead {
			length = 0
		}
		body, err := found.Open(c.ctx(), part.offset, length)
		if err != nil {
			return err
		}
		defer body.Close()
		setFileHeaders(c, found.Type, tag)
		h.Set("Accept-Ranges", "bytes")
		h.Set(headerDigest, "sha-256=:"+base64.StdEncoding.EncodeToString(found.Sum[:])+":")
		h.Set(echo.HeaderContentLength, strconv.FormatInt(part.length, 10))
		if part.status == http.StatusPartialContent {
			h.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", part.offset, part.offset+part.length-1, found.Size))
		}
		c.Response().WriteHeader(part.status)
		f.send(c, body, length)
		return nil
	})
}

// stepBytes is the number of bytes of a download that a client must read within [stallWait].
const stepBytes = 256 << 10

// send copies a file to the underlying ResponseWriter, which supports sendfile, unlike echo's wrapper. If the copy stops early,
// net/http closes the connection, and the client detects the truncation from Content-Length.
func (f *fileAPI) send(c *call, body io.Reader, length int64) {
	w := c.Response().Writer
	control, interrupted := http.NewResponseController(w), c.interrupted()
	_ = control.SetReadDeadline(time.Time{}) // the read deadline would cancel the request
	copyN := io.CopyN
	if _, local := body.(*os.File); !local {
		buf := f.buffers.Get()
		defer f.buffers.Put(buf)
		copyN = func(w io.Writer, r io.Reader, n int64) (int64, error) { return relay(w, r, n, buf[:]) }
	}
	for length > 0 && interrupted() == nil {
		step, wait := min(length, stepBytes), stallWait
		if length > stepBytes && length < 2*stepBytes { // send a typical photo in one step
			step, wait = length, 2*stallWait
		}
		_ = control.SetWriteDeadline(time.Now().Add(wait))
		if _, err := copyN(w, body, step); err != nil {
			return
		}
		length -= step
	}
}

// relay is like [io.CopyN], but fills the buffer before each write. TLS delivers 16 KiB per read, and each write would wake the
// client.
func relay(w io.Writer, r io.Reader, n int64, buf []byte) (written int64, err error) {
	for written < n && err == nil {
		got, readErr := io.ReadFull(r, buf[:min(n-written, int64(len(buf)))])
		got, err = w.Write(buf[:got])
		written, err = written+int64(got), cmp.Or(err, readErr)
	}
	return written, err
}

// byteRange is the part of a file to send, and the HTTP status of the response.
type byteRange struct {
	status         int
	offset, length int64
}

// rangeOf parses a Range header. It ignores a header that is malformed or has several ranges, as RFC 9110 allows.
func rangeOf(header string, size int64) byteRange {
	whole := byteRange{http.StatusOK, 0, size}
	spec, ok := strings.CutPrefix(header, "bytes=")
	from, to, both := strings.Cut(strings.TrimSpace(spec), "-")
	first, badFirst := strconv.ParseUint(from, 10, 63)
	last, badLast := strconv.ParseUint(to, 10, 63)
	start, end := int64(first), size
	switch {
	case !ok || !both || size == 0:
		return whole
	case from == "" && badLast == nil:
		start = max(size-int64(last), 0)
	case badFirst == nil && to == "":
	case badFirst == nil && badLast == nil && first <= last:
		end = min(int64(last), size-1) + 1
	default:
		return whole
	}
	if start >= size {
		return byteRange{status: http.StatusRequestedRangeNotSatisfiable}
	}
	return byteRange{http.StatusPartialContent, start, end - start}
}
