package s3

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// ErrRejected matches the errors that a retry will not fix.
var ErrRejected = errors.New("the S3 server rejected the request")

// ErrFull matches the error of a server that has no space left, such as MinIO. It is no [ErrRejected], because space may be freed.
var ErrFull = errors.New("the S3 server is full")

// rejection is an [ErrRejected] that carries the server's message.
type rejection string

func (r rejection) Error() string        { return string(r) }
func (r rejection) Is(target error) bool { return target == ErrRejected }

var errStalled = errors.New("the S3 server is not responding")

// virtualHostedOnly lists the error codes with which providers reject path-style requests.
var virtualHostedOnly = []string{"SecondLevelDomainForbidden", "PathStyleDomainForbidden", "VirtualHostDomainRequired", "InvalidPathAccess"}

// call is one use of the library, which may send several requests. [checkedTransport] finds the call in the context of each request.
type call struct {
	bucket   *Bucket
	verb     string // used in error messages: "cannot VERB BUCKET"
	ctx      context.Context
	watchdog *stall.Watchdog
	pages    map[string]bool // queries of the listing pages received so far; nil unless the call lists objects
	date     time.Time       // the server's time in the latest response; zero if unknown
}

type callKey struct{}

// begin starts a call. The caller must stop its watchdog.
func (b *Bucket) begin(ctx context.Context, verb string) (*call, error) {
	c := &call{bucket: b, verb: verb, ctx: ctx}
	if err := b.refreshKeys(ctx); err != nil {
		return nil, c.explain(fmt.Errorf("cannot get S3 credentials: %s", humanize.Reason(err)))
	}
	c.ctx, c.watchdog = stall.Watch(context.WithValue(ctx, callKey{}, c), b.stallTimeout, errStalled)
	return c, nil
}

// refreshKeys renews expired credentials. The library would do so without a timeout or a context, and under a lock for which all calls queue.
func (b *Bucket) refreshKeys(ctx context.Context) error {
	ctx, watchdog := stall.Watch(ctx, b.stallTimeout, errors.New("their source is not responding"))
	defer watchdog.Stop()
	_, err := b.refreshes.Do(ctx, func() (credentials.Value, error) {
		if b.keysRejected.Swap(false) { // the server's clock decides when they expire
			b.keys.Expire()
		}
		return b.keys.GetWithContext(&credentials.CredContext{Client: &http.Client{Transport: b.transport, Timeout: b.stallTimeout}})
	})
	return err
}

// do runs a call that is complete when the function `use` returns.
func (b *Bucket) do(ctx context.Context, verb string, use func(*call) error) error {
	c, err := b.begin(ctx, verb)
	if err != nil {
		return err
	}
	defer c.watchdog.Stop()
	if err := use(c); err != nil {
		return c.explain(err)
	}
	return nil
}

// explain turns an error of the library into one that names the bucket, and that shows whether a retry may succeed.
func (c *call) explain(err error) error {
	code := chat.Unavailable
	if c.ctx.Err() != nil {
		err = context.Cause(c.ctx)
	} else if response, ok := errors.AsType[minio.ErrorResponse](err); ok {
		text := fmt.Sprintf("%.200s (%.50s)", strings.Join(strings.Fields(response.Message), " "), response.Code)
		if response.Region != "" && response.Region != c.bucket.at.Region {
			text += "; the bucket is in another region: set region=" + response.Region
		}
		if slices.Contains(virtualHostedOnly, response.Code) {
			text += "; add addressing=virtual to the S3 URL"
		}
		if slices.Contains(expiredKeyCodes, response.Code) {
			c.bucket.keysRejected.Store(true)
			text += "; use credentials=FILE or credentials=role, and keep them renewed"
		}
		if response.Code == minio.NoSuchKey {
			code = chat.NotFound
		}
		switch {
		case response.StatusCode == http.StatusInsufficientStorage:
			err = fmt.Errorf("%w: %s", ErrFull, text)
		case c.bucket.mayPass(response):
			err = errors.New(text)
		case response.Code == "InvalidObjectState":
			err = archivedRejection{rejection(text)}
		default:
			err = rejection(text)
		}
	}
	return humanize.New("bucket", code, fmt.Sprintf("cannot %s %s", c.verb, c.bucket), err)
}
