package backup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// s3TriesMax is the number of attempts per S3 request. It is enough to survive at least 50 seconds of errors.
const s3TriesMax = 15

type failFastKey struct{}

// failFast returns a context in which failed S3 requests are hardly retried, for callers that try again later themselves.
func failFast(ctx context.Context) context.Context {
	return context.WithValue(ctx, failFastKey{}, true)
}

// s3Backend stores backup objects in an S3-compatible bucket.
type s3Backend struct {
	bucket   *s3.Bucket
	url      string // the S3 URL without query options
	endpoint string // the server's host and port
	backoff  backoff.Policy
	note     func(string)
}

func openS3(dest string, o *Options) (*s3Backend, error) {
	at, unknown, err := s3.ParseAddress(dest)
	if err != nil {
		return nil, err
	}
	if len(unknown) > 0 {
		return nil, errors.New("unknown option in the S3 URL: the valid options are endpoint, region, addressing and credentials")
	}
	b, err := s3.Open(s3.Config{Address: at, Getenv: o.Getenv, StallTimeout: o.stallTimeout})
	if err != nil {
		return nil, err
	}
	return &s3Backend{bucket: b, url: "s3://" + at.Bucket + "/" + at.Prefix, endpoint: at.Endpoint.Host, backoff: o.backoff, note: o.Note}, nil
}

func (b *s3Backend) locate(name string) string { return b.url + name }

func (b *s3Backend) close() { b.bucket.Close() }

// shouldRetry reports whether a request should be retried after failure number `try`. If so, it waits for the backoff delay first.
func (b *s3Backend) shouldRetry(ctx context.Context, try int, err error) bool {
	isFinal := errors.Is(err, s3.ErrRejected) || errors.Is(err, s3.ErrFull)
	mayWait := try < s3TriesMax && ctx.Err() == nil && ctx.Value(failFastKey{}) == nil
	if err == nil || isFinal || !mayWait {
		return false
	}
	if try == 2 { // occasional errors are normal, so report only the second failure
		b.note("retrying an S3 request: " + err.Error())
	}
	return mono.Sleep(ctx, b.backoff.Delay(try))
}

func (b *s3Backend) retry(ctx context.Context, request func() error) error {
	for try := 1; ; try++ {
		if err := request(); !b.shouldRetry(ctx, try, err) {
			return finalError(ctx, err)
		}
	}
}

// finalError returns the error for a request that will not be retried. It hides io.EOF, so that callers do not mistake a closed
// connection for the end of an object.
func finalError(ctx context.Context, err error) error {
	switch {
	case err != nil && ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, io.EOF):
		return chat.Plain(opTake, chat.Unavailable, humanize.Reason(err), nil)
	}
	return err
}

func (b *s3Backend) create(name string) (draft, error) {
	return &s3Draft{spool{}, b, name}, nil
}

type s3Draft struct {
	spool
	in   *s3Backend
	name string
}

func (d *s3Draft) commit(ctx context.Context) error {
	sum := sha256.New()
	if _, err := io.Copy(sum, d.content()); err != nil {
		return err
	}
	return d.in.retry(ctx, func() error {
		return d.in.bucket.Put(ctx, d.name, d.content(), d.size, [sha256.Size]byte(sum.Sum(nil)))
	})
}

func (b *s3Backend) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	r := &resumingReader{ctx: ctx, in: b, name: name, offset: offset, left: length}
	if err := r.connect(); err != nil {
		return nil, err
	}
	return r, nil
}

// resumingReader reads a byte range of an object. If the response is interrupted, it requests the remaining bytes.
type resumingReader struct {
	ctx          context.Context //nolint:containedctx // Read has no parameter for it
	in           *s3Backend
	name         string
	offset, left int64
	body         io.ReadCloser
	failed       error
}

func (r *resumingReader) connect() error {
	err := r.in.retry(r.ctx, func() error {
		body, err := r.in.bucket.Get(r.ctx, r.name, r.offset, r.left)
		if err == nil {
			r.body = body
		}
		return err
	})
	if chat.CodeOf(err) == chat.NotFound {
		return fmt.Errorf("%s: %w", r.name, os.ErrNotExist)
	}
	if errors.Is(err, s3.ErrArchived) {
		return archivedDamage(r.name, r.in.storageClass(r.ctx, r.name))
	}
	if errors.Is(err, s3.ErrRejected) { // servers answer a range beyond the end with fewer bytes or with an error
		if o, _ := r.in.stat(r.ctx, r.name); o != nil && o.size < r.offset+r.left {
			return damagef(r.name, "is truncated")
		}
	}
	return err
}

// reconnect requests the remaining bytes. If another backup has stored the object again, they do not continue those already read, which
// must not be mistaken for corruption.
func (r *resumingReader) reconnect() error {
	before := s3.ETag(r.body)
	_ = r.body.Close()
	switch err := r.connect(); {
	case errors.Is(err, os.ErrNotExist):
		r.failed = newError(opRead, chat.Unavailable, "%s was removed while it was being read: try again", r.in.locate(r.name))
	case err != nil:
		r.failed = err
	case s3.ETag(r.body) != before:
		r.failed = newError(opRead, chat.Unavailable, "%s was replaced while it was being read: try again", r.in.locate(r.name))
	}
	return r.failed
}

// Read implements [io.Reader].
func (r *resumingReader) Read(p []byte) (int, error) {
	if r.failed != nil {
		return 0, r.failed
	}
	for try := 1; r.left > 0; try++ {
		n, err := r.body.Read(p)
		r.offset, r.left = r.offset+int64(n), r.left-int64(n)
		if n > 0 || err == nil { // if there was an error, the next Read returns it again
			return n, nil
		}
		if !r.in.shouldRetry(r.ctx, try, err) {
			return 0, finalError(r.ctx, err)
		}
		if err := r.reconnect(); err != nil {
			return 0, err
		}
	}
	return 0, io.EOF
}

// Close implements [io.Closer].
func (r *resumingReader) Close() error { return r.body.Close() }

func objectOf(o s3.Object) object {
	return object{name: o.Key, size: o.Size, modified: o.Modified, archived: o.Archived}
}

func (b *s3Backend) stat(ctx context.Context, name string) (found *object, err error) {
	err = b.retry(ctx, func() error {
		o, err := b.bucket.Stat(ctx, name)
		if err == nil {
			found = new(objectOf(o))
		}
		return err
	})
	if chat.CodeOf(err) == chat.NotFound {
		return nil, nil
	}
	// S3 returns 403 for a missing object if the credentials may list only some prefixes, but also if they have expired.
	if errors.Is(err, s3.ErrRejected) {
		list, err := b.list(ctx, name)
		return first(slices.DeleteFunc(list, func(o object) bool { return o.name != name })), err
	}
	return found, err
}

func (b *s3Backend) list(ctx context.Context, prefix string) ([]object, error) {
	return collect(ctx, b, prefix)
}

func (b *s3Backend) walk(ctx context.Context, prefix string, visit func(object) error) error {
	var stopped error // by the caller, which is no reason to retry
	err := b.retry(ctx, func() error {
		err := b.bucket.List(ctx, prefix, func(o s3.Object) error {
			stopped = visit(objectOf(o))
			return stopped
		})
		if stopped != nil {
			return nil //nolint:nilerr // it is returned below
		}
		return err
	})
	return cmp.Or(stopped, err)
}

func (b *s3Backend) findConfig(ctx context.Context) (config *object, others bool, err error) {
	found, err := b.list(ctx, configFile)
	if err != nil || len(found) > 0 && found[0].name == configFile {
		return first(found), false, err
	}
	err = b.retry(ctx, func() error {
		err := b.bucket.List(ctx, "", func(o s3.Object) error {
			if others = o.Key != ""; others { // S3 web consoles create a placeholder object for an empty folder
				return io.EOF
			}
			return nil
		})
		if others {
			return nil
		}
		return err
	})
	return nil, others, err
}

func first(list []object) *object {
	if len(list) == 0 {
		return nil
	}
	return &list[0]
}

func (b *s3Backend) remove(ctx context.Context, name string) error {
	return b.retry(ctx, func() error { return b.bucket.Delete(ctx, name) })
}
