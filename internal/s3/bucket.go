// Package s3 is a minimal client for S3-compatible object storage. It uses minio-go only for request signing and credentials. It
// implements the four requests (put, get, delete and list) itself, because the full minio-go client would add 2 MB to every
// node's memory use.
//
// Invariants:
//
//	O1  Credentials come only from the source that the URL specifies. A metadata service is contacted only for [Role].
//	O2  An object is written by a single request whose signature covers its SHA-256. The server therefore rejects
//	    corrupted content, and an interrupted upload leaves no parts behind.
//	O3  No call waits longer than [Config.Patience] for an unresponsive server.
package s3

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/chatnode/chatnode/chat"
)

// ObjectBytesMax is the largest object that S3 accepts in one request.
const ObjectBytesMax = 5 << 30

const (
	defaultPatience = 20 * time.Second
	pageBytesMax    = 8 << 20 // one page of a listing: 1,000 keys of at most 1,024 bytes
	idleConnsMax    = 64
)

// Config specifies the bucket to open.
type Config struct {
	Address  Address
	Getenv   func(string) string
	Patience time.Duration // idle timeout for sending or receiving data; 0 means 20 seconds
}

// Bucket gives access to the objects under one prefix. Its errors have the code not_found for a missing object, and unavailable otherwise.
type Bucket struct {
	at        Address
	keys      *credentials.Credentials
	transport *http.Transport
	patience  time.Duration
}

// Object is one entry of a listing.
type Object struct {
	Key      string    `xml:"Key"` // without the prefix
	Size     int64     `xml:"Size"`
	Modified time.Time `xml:"LastModified"`
}

// Open returns a Bucket after checking that credentials are configured. It sends no request, so that a node can start while S3 is down.
func Open(cfg Config) (*Bucket, error) {
	keys, err := keysOf(cfg)
	if err != nil {
		return nil, err
	}
	return &Bucket{at: cfg.Address, keys: keys, patience: cmp.Or(cfg.Patience, defaultPatience), transport: &http.Transport{
		Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: idleConnsMax, IdleConnTimeout: time.Minute, DisableCompression: true,
	}}, nil
}

func keysOf(cfg Config) (*credentials.Credentials, error) {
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
		if v, err := keys.GetWithContext(nil); err != nil || v.AccessKeyID == "" || v.SecretAccessKey == "" {
			// Omit the library's error, because it may quote a secret from the file.
			return nil, fmt.Errorf("cannot load S3 credentials: %s must be readable and set aws_access_key_id and aws_secret_access_key under [%s]", source, profile)
		}
		return keys, nil
	}
}

// Close closes idle connections.
func (b *Bucket) Close() { b.transport.CloseIdleConnections() }

// String returns the location for use in messages.
func (b *Bucket) String() string { return b.at.String() }

// Put writes an object of at most [ObjectBytesMax] bytes, replacing any object with the same key.
func (b *Bucket) Put(ctx context.Context, key string, data io.Reader, size int64, sum [sha256.Size]byte) error {
	answer, err := b.do(ctx, request{verb: "write to", method: http.MethodPut, key: b.at.Prefix + key, body: data, size: size, sum: sum})
	if err != nil {
		return err
	}
	return answer.Close()
}

// Get reads length bytes of an object, starting at offset. A length of -1 reads the whole object.
func (b *Bucket) Get(ctx context.Context, key string, offset, length int64) (io.ReadCloser, error) {
	if length == 0 {
		return http.NoBody, nil
	}
	r := request{verb: "read from", method: http.MethodGet, key: b.at.Prefix + key}
	if length > 0 {
		r.byteRange = fmt.Sprintf("bytes=%d-%d", offset, offset+length-1)
	}
	answer, err := b.do(ctx, r)
	if err != nil {
		return nil, err
	}
	if length > 0 && answer.length != length {
		defer func() { _ = answer.Close() }()
		return nil, answer.fail(chat.Unavailable, refusal(fmt.Sprintf("the S3 server returned %d bytes instead of %d", answer.length, length)))
	}
	return answer, nil
}

// Delete removes an object. It succeeds if the object does not exist.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	answer, err := b.do(ctx, request{verb: "delete from", method: http.MethodDelete, key: b.at.Prefix + key})
	switch {
	case chat.CodeOf(err) == chat.NotFound: // Amazon S3 returns 204 for a missing object, but some providers return 404
		return nil
	case err != nil:
		return err
	}
	return answer.Close()
}

// List calls visit for each object in key order, and stops at the first error.
func (b *Bucket) List(ctx context.Context, visit func(Object) error) error {
	return b.ListBelow(ctx, "", visit)
}

// ListBelow is [Bucket.List] for the objects whose keys begin with a prefix.
func (b *Bucket) ListBelow(ctx context.Context, prefix string, visit func(Object) error) error {
	query := url.Values{"list-type": {"2"}, "prefix": {b.at.Prefix + prefix}}
	for {
		page, err := b.listPage(ctx, query)
		if err != nil {
			return err
		}
		for _, o := range page.Objects {
			o.Key = strings.TrimPrefix(o.Key, b.at.Prefix)
			if err := visit(o); err != nil {
				return err
			}
		}
		if !page.Truncated || page.Next == "" {
			return nil
		}
		query.Set("continuation-token", page.Next)
	}
}

// listing is one page of a ListObjectsV2 response.
type listing struct {
	Objects   []Object `xml:"Contents"`
	Truncated bool     `xml:"IsTruncated"`
	Next      string   `xml:"NextContinuationToken"`
}

func (b *Bucket) listPage(ctx context.Context, query url.Values) (page listing, err error) {
	answer, err := b.do(ctx, request{verb: "list", method: http.MethodGet, query: query})
	if err != nil {
		return page, err
	}
	defer func() { _ = answer.Close() }()
	text, err := io.ReadAll(io.LimitReader(answer, pageBytesMax))
	if err != nil {
		return page, err
	}
	if err := xml.Unmarshal(text, &page); err != nil {
		return page, answer.fail(chat.Unavailable, err)
	}
	return page, nil
}
