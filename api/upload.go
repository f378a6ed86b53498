package api

import (
	"cmp"
	"encoding/base64"
	"errors"
	"io"
	"mime"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
	"uuid"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/service/guest"
)

// Uploads use the tus 1.0 protocol (https://tus.io/protocols/resumable-upload). A POST that contains the whole file needs no
// tus headers.
const (
	tusVersion    = "1.0.0"
	tusExtensions = "creation,creation-with-upload,expiration,termination"
	tusBodyType   = "application/offset+octet-stream"

	headerTus      = "Tus-Resumable"
	headerLength   = "Upload-Length"
	headerOffset   = "Upload-Offset"
	headerMetadata = "Upload-Metadata"
	headerExpires  = "Upload-Expires"
	headerDigest   = "Repr-Digest"
	headerCopy     = "Chatnode-Copy"
)

// fileHeaders returns the response headers that the file routes expose to cross-origin requests.
func fileHeaders() []string {
	return []string{
		headerTus, headerLength, headerOffset, headerMetadata, headerExpires, "Tus-Version", "Tus-Extension", "Tus-Max-Size", echo.HeaderLocation,
		"Content-Range", "Accept-Ranges", "ETag", headerDigest, echo.HeaderContentDisposition,
	}
}

// unreadBytesMax is how much of a rejected request body is read and discarded. A browser that is cut off while sending reports
// a network error instead of the response.
const unreadBytesMax = 16 << 20

// tus is middleware that checks the protocol version, and sets the headers that all tus responses share.
func tus(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		h := c.Response().Header()
		h.Set(headerTus, tusVersion)
		h.Set(echo.HeaderCacheControl, "no-store")
		if v := c.Request().Header.Get(headerTus); v != "" && v != tusVersion && c.Request().Method != http.MethodOptions {
			h.Set("Tus-Version", tusVersion)
			return refuseWith(c, http.StatusPreconditionFailed, "unsupported version of the tus upload protocol; set Tus-Resumable to "+tusVersion)
		}
		return next(c)
	}
}

func (f *fileAPI) options(c echo.Context) error {
	h := c.Response().Header()
	h.Set("Tus-Version", tusVersion)
	h.Set("Tus-Extension", tusExtensions)
	h.Set("Tus-Max-Size", strconv.FormatInt(f.files.Config().MaxBytes, 10))
	return c.NoContent(http.StatusNoContent)
}

// upload reads a request body. It has no overall deadline, but fails if it stalls.
type upload struct {
	body        io.Reader
	control     *http.ResponseController
	interrupted func() error
	err         error // the error that ended reading
}

// Read implements [io.Reader].
func (u *upload) Read(b []byte) (n int, err error) {
	if u.err = cmp.Or(u.err, u.interrupted()); u.err != nil {
		return 0, u.err
	}
	_ = u.control.SetReadDeadline(time.Now().Add(stallWait)) // fails only if the connection does not support deadlines
	switch n, err = u.body.Read(b); {
	case err == nil:
	case errors.Is(err, io.EOF):
		u.err = err
		_ = u.control.SetReadDeadline(time.Time{}) // net/http keeps reading, and would cancel the request at the deadline
	case errors.Is(err, os.ErrDeadlineExceeded):
		u.err = chat.E("http", chat.Timeout, "no upload data was received for one minute; get the current offset with HEAD and resume the upload", err)
	default:
		u.err = chat.E("http", chat.Canceled, "the upload was interrupted; get the current offset with HEAD and resume the upload", err)
	}
	return n, u.err
}

// receive calls fn with the request body, and sets the upload headers from the progress that fn returns.
func (f *fileAPI) receive(c *call, fn func(gateway.Body) (gateway.Progress, error)) (gateway.Progress, error) {
	r := c.Request()
	digest, err := digestOf(r.Header.Get(headerDigest))
	if err != nil {
		return gateway.Progress{}, err
	}
	c.releaseSlot() // the file service has its own concurrency limit
	u := &upload{body: r.Body, control: http.NewResponseController(c.Response().Writer), interrupted: c.interrupted()}
	if r.ContentLength == 0 { // a server-side copy may take longer than the read deadline
		_ = u.control.SetReadDeadline(time.Time{})
	}
	p, err := fn(gateway.Body{Reader: u, Bytes: r.ContentLength, Digest: digest, Metadata: r.Header.Get(headerMetadata)})
	if r.ContentLength <= unreadBytesMax && r.Header.Get("Expect") == "" {
		_, _ = io.CopyN(io.Discard, u, unreadBytesMax)
	}
	_ = u.control.SetWriteDeadline(time.Now().Add(stallWait))
	if p.File != "" {
		c.Response().Header().Set(headerOffset, strconv.FormatInt(p.Offset, 10))
		c.Response().Header().Set(headerLength, strconv.FormatInt(p.Size, 10))
	}
	if p.Metadata != "" {
		c.Response().Header().Set(headerMetadata, p.Metadata)
	}
	if !p.Expires.IsZero() {
		c.Response().Header().Set(headerExpires, p.Expires.UTC().Format(http.TimeFormat))
	}
	return p, err
}

// digestOf parses the SHA-256 hash in a Repr-Digest header (RFC 9530). It returns nil if the header has only other algorithms.
func digestOf(header string) (*chat.Hash, error) {
	for member := range strings.SplitSeq(header, ",") {
		if value, ok := strings.CutPrefix(strings.TrimSpace(member), "sha-256="); ok {
			b, err := base64.StdEncoding.DecodeString(strings.Trim(value, ":"))
			if err != nil || len(b) != len(chat.Hash{}) {
				return nil, invalid(headerDigest + " must have the form sha-256=:BASE64: and contain the hash of the whole file")
			}
			return (*chat.Hash)(b), nil
		}
	}
	return nil, nil
}

func sizeIn(r *http.Request, header string) (int64, error) {
	n, err := strconv.ParseUint(r.Header.Get(header), 10, 63)
	return int64(n), require(err == nil, header+" must be a number of bytes")
}

func (f *fileAPI) create(c *call) (err error) {
	r := c.Request()
	ref := gateway.RefFor(&c.who, c.conv, chat.ClientID(uuid.NewV4()))
	if key := r.Header.Get(headerIdempotency); key != "" {
		if ref.ID, err = keyOf(key); err != nil || ref.ID.IsZero() {
			return invalid("the header " + headerIdempotency + " must be a UUID, which becomes the ID of the file")
		}
	}
	p, err := f.receive(c, func(body gateway.Body) (gateway.Progress, error) {
		if header := r.Header.Get(headerCopy); header != "" {
			from, err := sourceOf(header, &c.who)
			mayRead := authz.CopyFile.Check(&c.who)
			if err = cmp.Or(mayRead, err, require(body.Bytes == 0, "a request with "+headerCopy+" must not have a body")); err != nil {
				return gateway.Progress{}, err
			}
			if err := guest.CheckConv(c.ctx(), f.deps.Backend, &c.who, authz.CopyFile.Guests, from.Conv); err != nil {
				return gateway.Progress{}, err
			}
			return f.files.Copy(c.ctx(), from, ref)
		}
		length, err := lengthOf(r)
		if err != nil {
			return gateway.Progress{}, err
		}
		return f.files.Create(c.ctx(), ref, length, body)
	})
	if err != nil {
		return err
	}
	// The URL is relative, so that it also works behind a proxy that adds a path prefix.
	c.Response().Header().Set(echo.HeaderLocation, "./"+strings.TrimPrefix(filePath(ref), filesPath))
	return c.json(http.StatusCreated, p)
}

// lengthOf returns the total size of the file that a POST request starts to upload.
func lengthOf(r *http.Request) (int64, error) {
	switch {
	case strings.HasPrefix(r.Header.Get(echo.HeaderContentType), "multipart/form-data"):
		return 0, invalid("multipart forms are not supported; send the file as the request body (curl --data-binary @FILE)")
	case r.Header.Get("Upload-Defer-Length") != "" && r.Header.Get(headerLength) == "":
		return 0, invalid("the tus extension creation-defer-length is not supported; send the size of the file in " + headerLength)
	case r.Header.Get(headerLength) != "" || r.Header.Get(headerTus) != "":
		return sizeIn(r, headerLength)
	}
	return r.ContentLength, require(r.ContentLength >= 0, "the size of the upload is missing; set Content-Length or "+headerLength)
}

func (f *fileAPI) patch(c *call) error {
	r := c.Request()
	if mediaType, _, _ := mime.ParseMediaType(r.Header.Get(echo.HeaderContentType)); mediaType != tusBodyType {
		return refuseWith(c, http.StatusUnsupportedMediaType, "Content-Type must be "+tusBodyType)
	}
	ref, badRef := c.ref()
	offset, err := sizeIn(r, headerOffset)
	if err = cmp.Or(badRef, err); err != nil {
		return err
	}
	p, err := f.receive(c, func(body gateway.Body) (gateway.Progress, error) { return f.files.Append(c.ctx(), ref, offset, body) })
	if err == nil && r.Header.Get(headerTus) != "" {
		return c.NoContent(http.StatusNoContent)
	}
	return c.ok(p, err)
}

// dispatch serves a request for an existing upload. As tus requires, X-HTTP-Method-Override takes precedence over the request's method.
func (f *fileAPI) dispatch(c *call) error {
	switch cmp.Or(c.Request().Header.Get(echo.HeaderXHTTPMethodOverride), c.Request().Method) {
	case http.MethodHead:
		return f.status(c)
	case http.MethodPatch:
		return f.patch(c)
	case http.MethodDelete:
		return f.discard(c)
	}
	return invalid("to resume an upload, use PATCH, or POST with X-HTTP-Method-Override: PATCH")
}

func (f *fileAPI) status(c *call) error {
	ref, err := c.ref()
	if err == nil {
		_, err = f.receive(c, func(gateway.Body) (gateway.Progress, error) { return f.files.Status(c.ctx(), ref) })
	}
	return c.empty(http.StatusOK, err)
}

func (f *fileAPI) discard(c *call) error {
	ref, err := c.ref()
	if err == nil {
		err = f.files.Discard(c.ctx(), ref)
	}
	return c.empty(http.StatusNoContent, err)
}

func (f *fileAPI) setPreview(c *call) error {
	ref, err := c.ref()
	if err != nil {
		return err
	}
	var picture []byte
	full := c.transfer(func() { picture, err = io.ReadAll(io.LimitReader(c.Request().Body, chat.PreviewBytesMax+1)) })
	if err != nil {
		return chat.E("http", chat.Canceled, "the connection closed before the whole request body was received", err)
	}
	if err = cmp.Or(full, c.acquireSlot()); err == nil {
		err = f.files.SetPreview(c.ctx(), ref, picture)
	}
	return c.empty(http.StatusNoContent, err)
}

// empty responds with a status and no body. If err is not nil, it returns err instead.
func (c *call) empty(status int, err error) error {
	if err != nil {
		return err
	}
	return c.NoContent(status)
}
