package client

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Download holds the parameters of [Client.Download].
type Download struct {
	Conv       chat.ConvID     // the conversation that contains the message
	Attachment chat.Attachment // the attachment, as it appears in the message
	To         io.Writer       // receives the file's contents

	// Have optionally supplies the first part of the file from an interrupted download. The writer in the field To then
	// receives only the remaining bytes.
	Have io.Reader

	// Progress, if not nil, is called with the total number of bytes received so far.
	Progress func(received int64)
}

// Download writes the contents of an attachment to d.To, decrypting it if necessary. After a network error it
// resumes on the next node. It fails if it makes no progress for [Config.SendTimeout].
//
// If the contents do not match the attachment's SHA-256 checksum, the error has the code [chat.Corrupt]. The
// checksum is verified at the end, so use the written data only after Download returns nil.
func (c *Client) Download(ctx context.Context, d Download) error {
	const op = "download"
	if err := checkKept(op, d.Conv, d.Attachment); err != nil {
		return err
	}
	if f := d.Attachment.Sealed; f != nil {
		return c.downloadBlob(ctx, d, f.File)
	}
	down := &downloading{Download: d, sum: sha256.New(), size: int64(d.Attachment.Size)}
	if d.Have != nil {
		var err error
		if down.offset, err = io.Copy(down.sum, d.Have); err != nil {
			return fault(op, chat.Invalid, "cannot read the partial download to resume it", err)
		}
	}
	if down.offset < down.size {
		err := c.transfer(ctx, op, func(ctx context.Context, t *transfer) error {
			down.transfer = t
			return t.persist(ctx, func() error { return down.rest(ctx) })
		})
		if err != nil {
			return err
		}
	}
	if hex.EncodeToString(down.sum.Sum(nil)) != d.Attachment.SHA256 {
		if down.transfer != nil { // use another node's copy for the next attempt
			down.node.Store((down.at + 1) % int64(len(down.bases)))
		}
		return fault(op, chat.Corrupt, "the downloaded file does not match the attachment's checksum: discard it and download it again", nil)
	}
	return nil
}

func checkKept(op string, conv chat.ConvID, a chat.Attachment) error {
	if a.File == "" || !chat.ValidConvID(conv) {
		return fault(op, chat.Invalid, "the request requires a valid conversation ID and an attachment that was uploaded to the server", nil)
	}
	return nil
}

// downloading holds the state of one [Client.Download] call.
type downloading struct {
	*transfer
	Download
	sum          hash.Hash
	offset, size int64
}

// rest downloads the part of the file that has not been received yet from the current node.
func (d *downloading) rest(ctx context.Context) error {
	r := request{method: http.MethodGet, path: filePath(d.Conv, d.Attachment.File)}
	if d.offset > 0 {
		r.header = http.Header{"Range": {fmt.Sprintf("bytes=%d-", d.offset)}}
	}
	return d.exchange(ctx, r, func(resp *http.Response, body io.Reader) error {
		var err error
		if resp.StatusCode != http.StatusPartialContent { // a proxy may ignore Range
			_, err = io.CopyN(io.Discard, body, d.offset)
		}
		buf := make([]byte, min(d.size-d.offset, transferBufBytes))
		for err == nil && d.offset < d.size {
			var n int
			n, err = body.Read(buf[:min(int64(len(buf)), d.size-d.offset)])
			if err := d.take(buf[:n]); err != nil {
				return err
			}
		}
		switch {
		case d.offset == d.size:
			return nil
		case errors.Is(err, io.EOF):
			return fault(d.op, chat.Unavailable, "the download ended before the whole file was received; try again", nil)
		}
		return err
	})
}

func (d *downloading) take(p []byte) error {
	if len(p) == 0 {
		return nil
	}
	if _, err := d.To.Write(p); err != nil {
		return fault(d.op, chat.Invalid, "cannot write the downloaded file", err)
	}
	d.sum.Write(p)
	d.offset += int64(len(p))
	d.progressed()
	if d.Progress != nil {
		d.Progress(d.offset)
	}
	return nil
}

// FilePreview downloads the preview image of an attachment whose Preview field is not 0. The sender created the
// image, so treat it as untrusted and decode it with size limits.
func (c *Client) FilePreview(ctx context.Context, conv chat.ConvID, a chat.Attachment) (picture []byte, err error) {
	if err := checkKept("preview", conv, a); err != nil {
		return nil, err
	}
	if a.Sealed != nil {
		if a.Preview == 0 {
			return nil, fault("preview", chat.NotFound, "this attachment has no preview image", nil)
		}
		if a.Sealed.Preview.Size > chat.PreviewBytesMax { // only the sender has seen this size, and the preview is read into memory
			return nil, fault("preview", chat.TooLarge, "the preview image is too large (limit: 128 KiB)", nil)
		}
		var b bytes.Buffer
		if err := c.downloadBlob(ctx, Download{Conv: conv, To: &b}, a.Sealed.Preview); err != nil {
			return nil, err
		}
		return b.Bytes(), nil
	}
	err = c.transfer(ctx, "preview", func(ctx context.Context, t *transfer) error {
		r := request{method: http.MethodGet, path: filePath(conv, a.File) + "/preview"}
		return t.persist(ctx, func() error {
			return t.exchange(ctx, r, func(_ *http.Response, body io.Reader) (err error) {
				picture, err = io.ReadAll(io.LimitReader(body, chat.PreviewBytesMax))
				return err
			})
		})
	})
	return picture, err
}

// FileLink returns a signed URL that downloads an attachment without a token, for use in a browser or media player.
// The URL is valid until the returned expiry time, and only while the caller may read the file. Encrypted attachments
// have no such URL.
func (c *Client) FileLink(ctx context.Context, conv chat.ConvID, a chat.Attachment) (address string, expires time.Time, err error) {
	if err := checkKept("link", conv, a); err != nil {
		return "", expires, err
	}
	if a.Sealed != nil {
		return "", expires, fault("link", chat.Forbidden,
			"files in encrypted conversations have no download links: download the file with the client instead", nil)
	}
	err = c.transfer(ctx, "link", func(ctx context.Context, t *transfer) error {
		var link struct {
			URL       string `json:"url"`
			ExpiresMS int64  `json:"expires"`
		}
		r := request{method: http.MethodPost, path: filePath(conv, a.File) + "/link"}
		if err := t.persist(ctx, func() error { return t.call(ctx, r, answerBytesMax, &link) }); err != nil {
			return err
		}
		if !strings.HasPrefix(link.URL, "/") {
			return fault(t.op, chat.Invalid, "the server returned an invalid download link: expected a URL path", nil)
		}
		address, expires = t.bases[t.at]+link.URL+"&name="+url.QueryEscape(a.Name), time.UnixMilli(link.ExpiresMS)
		return nil
	})
	return address, expires, err
}
