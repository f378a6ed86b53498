package s3

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/humanize"
)

// S3 fails a small share of requests with status 500 or 503, and expects clients to retry them.
const (
	attemptsMax   = 3 // for requests without a body; callers retry the others themselves
	pauseFirst    = 100 * time.Millisecond
	errorBytesMax = 64 << 10
)

// request describes one S3 request.
type request struct {
	verb        string // used in error messages: "cannot VERB BUCKET"
	method, key string
	query       url.Values
	byteRange   string

	body io.Reader // nil for none
	size int64
	sum  [sha256.Size]byte
}

// ErrRefused matches the errors that a retry will not fix.
var ErrRefused = errors.New("the S3 server rejected the request")

// refusal is an [ErrRefused] that carries the server's message.
type refusal string

func (r refusal) Error() string        { return string(r) }
func (r refusal) Is(target error) bool { return target == ErrRefused }

var errSilent = errors.New("the S3 server is not responding")

// exchange is one attempt at a request. After a successful attempt, it serves as the response body.
type exchange struct {
	request
	b      *Bucket
	ctx    context.Context //nolint:containedctx // Read has no parameter for it
	cancel context.CancelCauseFunc
	silent *time.Timer // idle timeout; runs only while waiting for the server

	answer io.ReadCloser
	length int64
}

func (b *Bucket) newExchange(ctx context.Context, r request) *exchange {
	ctx, cancel := context.WithCancelCause(ctx)
	silent := time.AfterFunc(b.patience, func() { cancel(errSilent) })
	return &exchange{request: r, b: b, ctx: ctx, cancel: cancel, silent: silent, answer: http.NoBody}
}

// do sends a request. The caller must close the returned exchange.
func (b *Bucket) do(ctx context.Context, r request) (*exchange, error) {
	for attempt := 1; ; attempt++ {
		x := b.newExchange(ctx, r)
		passing, err := x.send()
		if err == nil {
			x.silent.Stop()
			return x, nil
		}
		again := passing && r.body == nil && attempt < attemptsMax && x.ctx.Err() == nil
		_ = x.Close()
		if !again {
			return nil, err
		}
		select {
		case <-time.After(rand.N(pauseFirst << attempt)):
		case <-ctx.Done():
			return nil, err
		}
	}
}

// send signs and sends the request. The result `passing` reports whether the error is transient.
func (x *exchange) send() (passing bool, err error) {
	keys, err := x.b.keys.GetWithContext(&credentials.CredContext{Client: &http.Client{Transport: x.b.transport, Timeout: x.b.patience}})
	if err != nil {
		return false, x.fail(chat.Unavailable, fmt.Errorf("cannot get S3 credentials: %s", humanize.Reason(err)))
	}
	req, err := http.NewRequestWithContext(x.ctx, x.method, x.b.at.url(x.key, x.query), nil)
	if err != nil {
		return false, x.fail(chat.Unavailable, err)
	}
	sum := sha256.Sum256(nil)
	if x.size > 0 {
		req.Body, req.ContentLength, sum = io.NopCloser(sending{x}), x.size, x.sum
	}
	req.Header.Set("X-Amz-Content-Sha256", hex.EncodeToString(sum[:]))
	if x.byteRange != "" {
		req.Header.Set("Range", x.byteRange)
	}
	req = signer.SignV4(*req, keys.AccessKeyID, keys.SecretAccessKey, keys.SessionToken, x.b.at.Region)
	resp, err := x.b.transport.RoundTrip(req) //nolint:bodyclose // by Close
	if err != nil {
		return true, x.fail(chat.Unavailable, err)
	}
	x.answer, x.length = resp.Body, resp.ContentLength
	if resp.StatusCode/100 == 2 {
		return false, nil
	}
	return resp.StatusCode >= 500, x.refusal(resp)
}

func (x *exchange) refusal(resp *http.Response) error {
	var said struct{ Code, Message string }
	_ = xml.NewDecoder(io.LimitReader(x, errorBytesMax)).Decode(&said) // a proxy's error response may have no XML body
	text := fmt.Sprintf("%.200s (%.50s)", cmp.Or(said.Message, resp.Status), cmp.Or(said.Code, "no S3 error code"))
	if region := resp.Header.Get("X-Amz-Bucket-Region"); region != "" && region != x.b.at.Region {
		text += "; the bucket is in another region: set region=" + region
	}
	if said.Code == "NoSuchKey" {
		return x.fail(chat.NotFound, refusal(text))
	}
	if status := resp.StatusCode; status < 500 && status != http.StatusRequestTimeout && status != http.StatusTooManyRequests && said.Code != "RequestTimeout" {
		return x.fail(chat.Unavailable, refusal(text))
	}
	return x.fail(chat.Unavailable, errors.New(text))
}

func (x *exchange) fail(code chat.Code, err error) error {
	return humanize.New("bucket", code, fmt.Sprintf("cannot %s %s", x.verb, x.b), cmp.Or(context.Cause(x.ctx), err))
}

// Read implements [io.Reader]. The idle timeout runs only during the call, because the caller may be slow.
func (x *exchange) Read(p []byte) (int, error) {
	x.silent.Reset(x.b.patience)
	n, err := x.answer.Read(p)
	x.silent.Stop()
	if err != nil && !errors.Is(err, io.EOF) {
		err = x.fail(chat.Unavailable, err)
	}
	return n, err
}

// Close implements [io.Closer].
func (x *exchange) Close() error {
	defer x.cancel(nil)
	x.silent.Stop()
	return x.answer.Close()
}

// sending wraps a request body. Each Read shows that the server accepted the previous bytes, so it resets the idle timeout.
type sending struct{ x *exchange }

// Read implements [io.Reader].
func (s sending) Read(p []byte) (int, error) {
	s.x.silent.Stop()
	defer s.x.silent.Reset(s.x.b.patience)
	return s.x.body.Read(p)
}
