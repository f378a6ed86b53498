// Package s3 gives access to the objects under one prefix of an S3-compatible bucket. It wraps the minio-go client, and adds timeouts and
// the checks that the library lacks (ADR 0054).
//
// Invariants:
//
//	O1  Credentials come only from the source that the URL specifies. A metadata service is contacted only for [Role].
//	O2  An object becomes visible only if its content has the SHA-256 that the caller specified.
//	O3  A call fails once the server has made no progress for [Config.StallTimeout].
//	O4  A listing is either complete or returns an error.
//	O5  An error that S3 documents as temporary is retried a few times, and never matches [ErrRejected].
package s3

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/net/stall"
)

const (
	defaultStallTimeout = 20 * time.Second
	attemptsMax         = 3 // S3 fails a small share of requests with status 500 or 503, and expects clients to retry them
	idleConnsMax        = 64
)

// Config specifies the bucket to open.
type Config struct {
	Address      Address
	Getenv       func(string) string
	StallTimeout time.Duration   // idle timeout for sending or receiving data; 0 means 20 seconds
	Network      network.Network // nil means the real network
}

// Bucket gives access to the objects under one prefix. Its errors have the code not_found for a missing object, and unavailable otherwise.
type Bucket struct {
	at           Address
	keys         *credentials.Credentials
	keysRejected *atomic.Bool // the server has reported that the keys have expired
	refreshes    stall.Caller[credentials.Value]
	transport    *http.Transport
	client       *minio.Core
	stallTimeout time.Duration
}

// Object describes a stored object.
type Object struct {
	Key      string // without the prefix
	Size     int64
	Modified time.Time

	StorageClass string // may be empty for the standard class

	// Archived is true if the object cannot be read without a restore request. It is a hint, and only [ErrArchived] is proof:
	//   - It is false for an object that has been restored, although that lasts only for some days. A server that omits the restore status
	//     makes it true for such an object.
	//   - Listings do not show the archive tiers of Intelligent-Tiering, and some servers report the storage class only in listings.
	Archived bool
}

// Open returns a Bucket after checking that credentials are configured. It sends no request, so that a node can start while S3 is down.
func Open(cfg Config) (*Bucket, error) {
	keys, err := loadCredentials(cfg)
	if err != nil {
		return nil, err
	}
	at, timeout := cfg.Address, cmp.Or(cfg.StallTimeout, defaultStallTimeout)
	b := &Bucket{at: at, keys: keys, refreshes: stall.NewCaller[credentials.Value](), stallTimeout: timeout, transport: &http.Transport{
		DialContext: network.Dialer(cfg.Network, 2*timeout), TLSHandshakeTimeout: 2 * timeout, // both outlive a canceled request
		ForceAttemptHTTP2: true, HTTP2: stall.Pings(timeout),
		Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: idleConnsMax, IdleConnTimeout: time.Minute, DisableCompression: true,
	}}
	b.keysRejected = new(atomic.Bool)
	b.client, err = minio.NewCore(at.Endpoint.Host, &minio.Options{
		Creds: keys, Secure: at.Endpoint.Scheme == "https", Region: at.Region, BucketLookup: at.lookup(),
		Transport: checkedTransport{b.transport}, MaxRetries: attemptsMax,
	})
	if err != nil {
		return nil, fmt.Errorf("invalid S3 endpoint: %w", err)
	}
	// For Amazon S3, the library replaces the configured host with one from its own table, which lacks new regions and defaults to
	// dual-stack hosts. Its only way to keep a host is the setting for transfer acceleration, which rejects bucket names with dots.
	b.client.SetS3EnableDualstack(strings.Contains(at.Endpoint.Host, ".dualstack."))
	if !strings.Contains(at.Bucket, ".") {
		b.client.SetS3TransferAccelerate(at.Endpoint.Host)
	}
	return b, nil
}

func loadCredentials(cfg Config) (*credentials.Credentials, error) {
	switch source := cfg.Address.Credentials; source {
	case Role:
		return credentials.NewIAM(""), nil
	case "":
		id, secret := cfg.Getenv("AWS_ACCESS_KEY_ID"), cfg.Getenv("AWS_SECRET_ACCESS_KEY")
		if id == "" || secret == "" {
			return nil, errors.New("no S3 credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add credentials=FILE or credentials=role")
		}
		return credentials.NewStaticV4(id, secret, cfg.Getenv("AWS_SESSION_TOKEN")), nil
	default:
		profile := cmp.Or(cfg.Getenv("AWS_PROFILE"), "default")
		keys := credentials.NewFileAWSCredentials(source, profile)
		v, err := keys.GetWithContext(nil)
		if unreadable, ok := errors.AsType[*fs.PathError](err); ok {
			return nil, fmt.Errorf("cannot load S3 credentials: %w", unreadable)
		}
		if err != nil || v.AccessKeyID == "" || v.SecretAccessKey == "" {
			// Omit the library's other errors, because they may quote a secret from the file.
			return nil, fmt.Errorf("cannot load S3 credentials: %s must set aws_access_key_id and aws_secret_access_key under [%s]", source, profile)
		}
		return keys, nil
	}
}

// Close closes idle connections.
func (b *Bucket) Close() { b.transport.CloseIdleConnections() }

// String returns the location for use in messages.
func (b *Bucket) String() string { return b.at.String() }

// Stat returns the size and modification time of an object.
func (b *Bucket) Stat(ctx context.Context, key string) (o Object, err error) {
	err = b.do(ctx, "read from", func(c *call) error {
		info, err := c.head(b.at.Prefix + key)
		o = describe(key, info)
		return err
	})
	return o, err
}

// head returns the metadata of an object. The response to a HEAD request has no error code, so after status 400, which can mean anything
// from throttling to expired credentials, head asks again with GET.
func (c *call) head(key string) (minio.ObjectInfo, error) {
	b := c.bucket
	info, err := b.client.StatObject(c.ctx, b.at.Bucket, key, minio.StatObjectOptions{})
	if minio.ToErrorResponse(err).StatusCode != http.StatusBadRequest {
		return info, err
	}
	body, info, _, err := b.client.GetObject(c.ctx, b.at.Bucket, key, minio.GetObjectOptions{})
	if err == nil {
		_ = body.Close() // only the header is needed
	}
	return info, err
}

// Get reads length bytes of an object, starting at offset. A length of -1 reads the whole object.
func (b *Bucket) Get(ctx context.Context, key string, offset, length int64) (_ io.ReadCloser, err error) {
	if length == 0 {
		return http.NoBody, nil
	}
	var options minio.GetObjectOptions
	if length > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-%d", offset, offset+length-1))
	}
	c, err := b.begin(ctx, "read from")
	if err != nil {
		return nil, err
	}
	body, info, _, err := b.client.GetObject(c.ctx, b.at.Bucket, b.at.Prefix+key, options)
	if err == nil && length > 0 && info.Size != length {
		err = wrongLength(body, info.Size, length)
	}
	if err != nil {
		defer c.watchdog.Stop()
		return nil, c.explain(err)
	}
	c.watchdog.Pause()
	return download{c, body, info.ETag}, nil
}

// wrongLength returns the error for a response that does not have the requested length, and closes its body.
func wrongLength(body io.ReadCloser, got, want int64) error {
	defer body.Close()
	start, _ := io.ReadAll(io.LimitReader(body, errorBytesMax)) // the response is an error either way
	if code := errorCodeIn(start); code != "" {
		return minio.ErrorResponse{StatusCode: http.StatusBadRequest, Code: code, Message: "the S3 server returned an error instead of the object"}
	}
	return rejection(fmt.Sprintf("the S3 server returned %d bytes instead of %d", got, want))
}

// ETag returns the entity tag of the content that [Bucket.Get] returned, or "" if it is unknown. The tag changes with the content.
func ETag(content io.Reader) string {
	d, _ := content.(download)
	return d.etag
}

// download is the content of an object.
type download struct {
	call *call
	body io.ReadCloser
	etag string
}

// Read implements [io.Reader]. The stall timeout runs only during the call, because the caller may be slow.
func (d download) Read(p []byte) (int, error) {
	n, err := d.call.watchdog.Reader(d.body).Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = d.call.explain(err)
	}
	return n, err
}

// Close implements [io.Closer].
func (d download) Close() error {
	defer d.call.watchdog.Stop()
	return d.body.Close()
}

// Delete removes an object. It succeeds if the object does not exist.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	return b.do(ctx, "delete from", func(c *call) error {
		err := b.client.RemoveObject(c.ctx, b.at.Bucket, b.at.Prefix+key, minio.RemoveObjectOptions{})
		// Amazon S3 always returns 204, but some providers return 200, or 404 for a missing object.
		if response := minio.ToErrorResponse(err); response.StatusCode == http.StatusOK || response.Code == minio.NoSuchKey {
			return nil
		}
		return err
	})
}
