package client

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// Request body sizes for uploads. If the connection to a buffering proxy fails, at most one body must be resent.
const (
	bodyBytesFirst = 8 << 20
	bodyBytesProxy = 900 << 10 // below nginx's default limit of 1 MiB
	bodyBytesLeast = 32 << 10
)

// Upload holds the parameters of [Client.Upload].
type Upload struct {
	Conv chat.ConvID // the conversation to which the file will be sent
	To   chat.UserID // the other user of a direct conversation; an alternative to Conv

	// ID identifies the upload. Within a day, another call with the same ID and data resumes the upload, even from
	// another process. If ID is zero, the client generates one.
	ID chat.ClientID

	Name string      // file name, without directories
	Type string      // media type, such as application/pdf; detected for images, video and audio
	Data io.ReaderAt // the file's contents
	Size int64       // the file's size in bytes

	// Preview is an optional preview image of at most 128 KiB and 1,280 pixels per side. Package preview can
	// create one.
	Preview []byte

	// Progress, if not nil, is called with the total number of bytes sent. The number decreases if data must be
	// resent. Calls never overlap, and none happens after Upload returns.
	Progress func(sent int64)
}

// Upload stores a file on the server and returns an attachment for [Message.Attachments] in the same
// conversation. For a private conversation, it encrypts the file first.
//
// After a network error it resumes on the next node. It fails if it makes no progress for [Config.SendTimeout].
// A client runs up to four uploads concurrently, and further calls block.
func (c *Client) Upload(ctx context.Context, u Upload) (chat.Attachment, error) {
	if chat.IsPrivate(u.Conv) {
		return c.uploadPrivate(ctx, u)
	}
	return c.upload(ctx, u)
}

func (c *Client) upload(ctx context.Context, u Upload) (a chat.Attachment, err error) {
	resumed := !u.ID.IsZero()
	if !resumed {
		u.ID = NewID()
	}
	if u.To != "" && u.Conv == "" {
		u.Conv, u.To = chat.DirectID(c.Welcome().User, u.To), ""
	}
	a = chat.Attachment{File: u.ID.String(), Name: u.Name, Type: u.Type}
	if err := c.checkUpload(&u, &a); err != nil {
		return chat.Attachment{}, err
	}
	err = c.transfer(ctx, "upload", func(ctx context.Context, t *transfer) error {
		select {
		case t.uploads <- struct{}{}:
			defer func() { <-t.uploads }()
		case <-ctx.Done():
			return contextError(ctx, t.op)
		}
		t.progressed() // time spent in the queue does not count towards the timeout
		up := &uploading{transfer: t, Upload: u, fresh: !resumed}
		if err := up.run(ctx); err != nil {
			return err
		}
		a.Size, a.SHA256, a.Width, a.Height = uint64(u.Size), up.state.SHA256, up.state.Width, up.state.Height
		a.Preview = uint64(len(u.Preview))
		if up.state.Type != "application/octet-stream" {
			a.Type = cmp.Or(a.Type, up.state.Type)
		}
		return up.putPreview(ctx)
	})
	if err != nil {
		return chat.Attachment{}, err
	}
	return a, nil
}

func (c *Client) checkUpload(u *Upload, a *chat.Attachment) error {
	const op = "upload"
	limit := c.Welcome().Limits.FileBytes
	switch code, msg := a.Check(); {
	case u.To != "" || !chat.ValidConvID(u.Conv):
		return fault(op, chat.Invalid, "set exactly one of the fields Conv (a valid conversation ID) and To (a user ID)", nil)
	case u.Data == nil || u.Size < 0:
		return fault(op, chat.Invalid, "the upload's Data field must be set, and its Size field must not be negative", nil)
	case code != chat.OK:
		return fault(op, code, msg, nil)
	case limit > 0 && uint64(u.Size) > limit:
		return fault(op, chat.TooLarge, fmt.Sprintf("the file is too large: it has %d bytes, and the server's limit is %d", u.Size, limit), nil).
			WithReason(chat.ReasonFileTooLarge).WithArgs(chat.Args{Limit: int64(limit)})
	}
	return nil
}

// CancelUpload deletes an upload that has not been attached to a message. The server otherwise deletes such
// uploads after a day.
func (c *Client) CancelUpload(ctx context.Context, conv chat.ConvID, id chat.ClientID) error {
	return c.callHTTP(ctx, "upload", request{method: http.MethodDelete, path: filePath(conv, id.String())}, answerBytesMax, nil)
}

// uploadState is the server's response to an upload request. The fields other than Offset are set once the
// upload is complete.
type uploadState struct {
	Offset int64  `json:"offset"`
	SHA256 string `json:"sha256"`
	Type   string `json:"type"`
	Width  uint64 `json:"width"`
	Height uint64 `json:"height"`
}

// uploading holds the state of one [Client.Upload] call.
type uploading struct {
	*transfer
	Upload
	digest func() ([]byte, error) // waits for the SHA-256 of Data

	state    uploadState
	fresh    bool  // the ID is new, so the first request can include data
	known    bool  // the field `state` matches the server's state of the upload
	furthest int64 // the highest offset confirmed so far
	breaks   int   // consecutive requests that failed without progress
	fragile  bool  // two consecutive requests failed, so send less data in each request
}

func (u *uploading) run(ctx context.Context) error {
	// Compute the checksum concurrently, in a second pass over the data. If the file changes during the upload,
	// the checksums will differ.
	hashing, stop := context.WithCancel(ctx)
	u.digest = sync.OnceValues(func() ([]byte, error) { return hashOf(hashing, u.Data, u.Size) })
	var hasher sync.WaitGroup
	defer hasher.Wait()
	defer stop()
	hasher.Go(func() { _, _ = u.digest() })

	for u.state.SHA256 == "" {
		if err := u.step(ctx); err != nil {
			if err := u.afterFailure(ctx, err); err != nil {
				return err
			}
		}
	}
	sum, err := u.digest()
	if err == nil && hex.EncodeToString(sum) != u.state.SHA256 {
		return fault(u.op, chat.Conflict, "a different file was already uploaded with this ID: upload the file with a new ID", nil)
	}
	return err
}

// step sends the next chunk of the file, or asks the server how many bytes it has already received.
func (u *uploading) step(ctx context.Context) error {
	r := request{method: http.MethodPatch, path: filePath(u.Conv, u.ID.String()), header: http.Header{}}
	from := u.state.Offset
	if u.known {
		r.header.Set("Upload-Offset", strconv.FormatInt(from, 10))
	} else {
		r.method, r.path = http.MethodPost, filePath(u.Conv, "")
		r.header.Set("Upload-Length", strconv.FormatInt(u.Size, 10))
		r.header.Set("Idempotency-Key", u.ID.String())
	}
	if u.known || u.fresh {
		r.body = io.NewSectionReader(u.Data, from, min(u.Size-from, u.bodyLimit()))
		r.sent = func(n int64) { u.tell(from + n) }
		r.header.Set("Content-Type", "application/offset+octet-stream")
		if from+r.body.Size() == u.Size {
			sum, err := u.digest()
			if err != nil {
				return err
			}
			r.header.Set("Repr-Digest", "sha-256=:"+base64.StdEncoding.EncodeToString(sum)+":")
		}
	}
	u.fresh, u.known = false, false
	var next uploadState
	if err := u.call(ctx, r, answerBytesMax, &next); err != nil {
		if r.body != nil {
			return bodyError{err, r.body.Size()}
		}
		return err
	}
	if next.Offset < 0 || next.Offset > u.Size || r.body != nil && next.Offset <= from && next.SHA256 == "" {
		return fault(u.op, chat.Unavailable, "the upload made no progress because the server accepted none of the data; try again", nil)
	}
	if next.Offset > u.furthest {
		u.furthest, u.breaks = next.Offset, 0
		u.progressed()
	}
	u.state, u.known = next, true
	u.tell(next.Offset)
	return nil
}

// bodyError wraps the error from an HTTP request that had a body, and records the size of that body.
type bodyError struct {
	error
	size int64
}

func (e bodyError) Unwrap() error { return e.error }

// bodyLimit returns the maximum chunk size, which is reduced after repeated connection failures. Some proxies close
// the connection instead of returning 413. Also, a buffering proxy forwards nothing if the connection always fails
// before a whole body has arrived.
func (u *uploading) bodyLimit() int64 {
	if u.fragile {
		return min(u.bodyBytes.Load(), bodyBytesProxy)
	}
	return u.bodyBytes.Load()
}

// afterFailure prepares the next step after a failed one, or returns the error that ends the upload.
func (u *uploading) afterFailure(ctx context.Context, err error) error {
	failed, hadBody := errors.AsType[bodyError](err)
	if !hadBody {
		return u.retry(ctx, err)
	}
	u.breaks++
	u.fragile = u.fragile || u.breaks == 2
	switch code := chat.CodeOf(err); {
	case errors.Is(err, errProxy413) && failed.size > bodyBytesLeast:
		u.bodyBytes.Store(max(bodyBytesLeast, min(failed.size/2, bodyBytesProxy)))
		return nil
	case code == chat.Conflict, code == chat.NotFound:
		// The server has a different offset, or has lost the upload. The next step queries the offset, and fails
		// if the error is permanent.
		if mono.Since(u.moved) <= u.c.cfg.SendTimeout {
			return u.pause(ctx, 0)
		}
	}
	return u.retry(ctx, failed.error)
}

func (u *uploading) tell(sent int64) {
	if u.Progress != nil {
		u.Progress(sent)
	}
}

func (u *uploading) putPreview(ctx context.Context) error {
	if len(u.Preview) == 0 {
		return nil
	}
	return u.persist(ctx, func() error {
		return u.call(ctx, request{
			method: http.MethodPut, path: filePath(u.Conv, u.ID.String()) + "/preview",
			body: bodyOf(u.Preview),
		}, answerBytesMax, nil)
	})
}

func hashOf(ctx context.Context, data io.ReaderAt, size int64) ([]byte, error) {
	sum, buf := sha256.New(), make([]byte, min(size, transferBufBytes))
	for at := int64(0); at < size; at += int64(len(buf)) {
		if ctx.Err() != nil {
			return nil, contextError(ctx, "upload")
		}
		buf = buf[:min(int64(len(buf)), size-at)]
		if n, err := data.ReadAt(buf, at); n < len(buf) {
			return nil, unreadableFile(err)
		}
		sum.Write(buf)
	}
	return sum.Sum(nil), nil
}

func unreadableFile(err error) error {
	if errors.Is(err, io.EOF) {
		return fault("upload", chat.Invalid, "the file is shorter than its declared size: it may have changed during the upload", nil)
	}
	return fault("upload", chat.Invalid, "cannot read the file to upload", err)
}
