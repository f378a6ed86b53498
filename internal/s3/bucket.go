// Package s3 keeps objects in a store that speaks the S3 protocol. Signatures and keys are minio-go's. The four
// requests are made here, because that library's whole client would add 2 MB to the memory of every node.
//
// Invariants:
//
//	O1  Keys come from the one source that the address names. No metadata service is asked unless it says [Role].
//	O2  An object is written by one request whose signature covers its SHA-256. The store thus refuses other bytes,
//	    and an upload that breaks off leaves no parts behind.
//	O3  No call waits longer than [Config.Patience] for a store that says nothing.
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

// ObjectBytesMax is the most that S3 takes in one request.
const ObjectBytesMax = 5 << 30

const (
	defaultPatience = 20 * time.Second
	pageBytesMax    = 8 << 20 // of a listing: 1,000 keys of at most 1,024 bytes
	idleConnsMax    = 64
)

// Config says which bucket to open.
type Config struct {
	Address  Address
	Getenv   func(string) string
	Patience time.Duration // for the next byte from or to the store; 0 for 20 s
}

// Bucket is the objects below one prefix. Its errors have the code not_found for an object that is not there, and
// unavailable for all else.
type Bucket struct {
	at        Address
	keys      *credentials.Credentials
	transport *http.Transport
	patience  time.Duration
}

// Object is one line of a listing.
type Object struct {
	Key      string    `xml:"Key"` // without the prefix
	Size     int64     `xml:"Size"`
	Modified time.Time `xml:"LastModified"`
}

// Open checks that there are keys. It makes no request, so that a node starts while the store is down.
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
			// The library's error may quote a line of the file.
			return nil, fmt.Errorf("cannot load S3 credentials: %s must be readable and set aws_access_key_id and aws_secret_access_key under [%s]", source, profile)
		}
		return keys, nil
	}
}

// Close ends idle connections.
func (b *Bucket) Close() { b.transport.CloseIdleConnections() }

// String names the place for messages.
func (b *Bucket) String() string { return b.at.String() }

// Put writes an object of at most [ObjectBytesMax], in place of one with the same key.
func (b *Bucket) Put(ctx context.Context, key string, data io.Reader, size int64, sum [sha256.Size]byte) error {
	answer, err := b.do(ctx, request{verb: "write to", method: http.MethodPut, key: b.at.Prefix + key, body: data, size: size, sum: sum})
	if err != nil {
		return err
	}
	return answer.Close()
}

// Get reads length bytes of an object from offset on, or with a length of -1 all of it.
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

// Delete removes an object. It is no error if there is none.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	answer, err := b.do(ctx, request{verb: "delete from", method: http.MethodDelete, key: b.at.Prefix + key})
	switch {
	case chat.CodeOf(err) == chat.NotFound: // S3 says 204, some others 404
		return nil
	case err != nil:
		return err
	}
	return answer.Close()
}

// List calls visit for each object, in the order of the keys, until it fails.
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

// listing is one answer of ListObjectsV2.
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
