package s3

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/chatnode/chatnode/chat"
)

// Limits of uploads. S3 allows 5 GiB in one request, but each request is held in memory, because its checksums precede its body.
const (
	// SingleBytesMax is the size of the largest object that is written in one request. Larger objects use a multipart upload.
	SingleBytesMax = 20 << 20

	partBytesMin    = 16 << 20
	partsMax        = 10_000          // the limit of S3
	completeTimeout = 5 * time.Minute // some servers send nothing while they assemble the parts
	abortTimeout    = 5 * time.Second
)

// Put writes an object, replacing any object with the same key. It fails with the error code `corrupt` unless the data has the given
// SHA-256. Put holds one request in memory: at most [SingleBytesMax] bytes, or a ten-thousandth of the object if that is more.
func (b *Bucket) Put(ctx context.Context, key string, data io.Reader, size int64, sum [sha256.Size]byte) error {
	src := &source{data: data, size: size, left: size, want: sum, hash: sha256.New()}
	if size > SingleBytesMax {
		return b.putParts(ctx, b.at.Prefix+key, src)
	}
	p, err := src.next(make([]byte, size))
	if err != nil {
		return err
	}
	return b.do(ctx, "write to", func(c *call) error {
		_, err := b.client.PutObject(c.ctx, b.at.Bucket, b.at.Prefix+key, bytes.NewReader(p.content), size, p.md5, p.sha256,
			minio.PutObjectOptions{DisableContentSha256: true})
		return err
	})
}

// partBytes returns the part size for a multipart upload.
func partBytes(objectBytes int64) int64 { return max(partBytesMin, (objectBytes+partsMax-1)/partsMax) }

func (b *Bucket) putParts(ctx context.Context, key string, src *source) (err error) {
	var id string
	var began time.Time // by the server's clock
	err = b.do(ctx, "write to", func(c *call) (err error) {
		id, err = b.client.NewMultipartUpload(c.ctx, b.at.Bucket, key, minio.PutObjectOptions{})
		began = c.date
		return err
	})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
			defer cancel()
			b.abort(ctx, key, id) //nolint:errcheck // AbortUploads or a lifecycle rule removes the parts later
		}
	}()
	var parts []minio.CompletePart
	for buffer := make([]byte, partBytes(src.left)); src.left > 0; {
		p, err := src.next(buffer)
		if err != nil {
			return err
		}
		err = b.do(ctx, "write to", func(c *call) error {
			stored, err := b.client.PutObjectPart(c.ctx, b.at.Bucket, key, id, len(parts)+1, bytes.NewReader(p.content), int64(len(p.content)),
				minio.PutObjectPartOptions{Md5Base64: p.md5, Sha256Hex: p.sha256, DisableContentSha256: true})
			parts = append(parts, minio.CompletePart{PartNumber: stored.PartNumber, ETag: stored.ETag})
			return err
		})
		if err != nil {
			return err
		}
	}
	patient := *b
	patient.stallTimeout = max(b.stallTimeout, completeTimeout)
	err = patient.do(ctx, "write to", func(c *call) error {
		_, err := b.client.CompleteMultipartUpload(c.ctx, b.at.Bucket, key, id, parts, minio.PutObjectOptions{})
		return err
	})
	if err != nil && !errors.Is(err, ErrRejected) && b.wasCompleted(ctx, key, src, began) {
		return nil
	}
	return err
}

// wasCompleted reports whether a multipart upload has become an object, although the request to complete it failed. If the response to
// that request is lost, some servers answer its repetition with NoSuchUpload. The key may also belong to an older or damaged object, and
// entity tags differ between servers, so wasCompleted reads the object.
func (b *Bucket) wasCompleted(ctx context.Context, key string, src *source, began time.Time) (completed bool) {
	err := b.do(ctx, "read from", func(c *call) error {
		body, info, _, err := b.client.GetObject(c.ctx, b.at.Bucket, key, minio.GetObjectOptions{})
		if err != nil {
			return err
		}
		defer body.Close()
		hasTime := info.LastModified.Unix() > 0
		if isOlder := hasTime && info.LastModified.Before(began.Add(-time.Second)); isOlder { // the Date header is rounded separately
			return nil
		}
		sum := sha256.New()
		_, err = io.Copy(sum, body)
		completed = [sha256.Size]byte(sum.Sum(nil)) == src.want
		return err
	})
	return completed && err == nil
}

func (b *Bucket) abort(ctx context.Context, key, id string) error {
	return b.do(ctx, "delete from", func(c *call) error {
		err := b.client.AbortMultipartUpload(c.ctx, b.at.Bucket, key, id)
		if minio.ToErrorResponse(err).Code == minio.NoSuchUpload { // the response to an earlier attempt may have been lost
			return nil
		}
		return err
	})
}

// AbortUploads deletes the parts of the unfinished multipart uploads for whose keys the function `abandoned` returns true. It handles up
// to 1,000 uploads per call. It does nothing if the server or the credentials do not allow it, because these permissions are optional.
func (b *Bucket) AbortUploads(ctx context.Context, abandoned func(key string) bool) error {
	var page minio.ListMultipartUploadsResult
	err := b.do(ctx, "list", func(c *call) (err error) {
		page, err = b.client.ListMultipartUploads(c.ctx, b.at.Bucket, b.at.Prefix, "", "", "", 0)
		if minio.ToErrorResponse(err).Code == minio.NoSuchUpload { // some servers say so instead of returning an empty list
			return nil
		}
		return err
	})
	for _, upload := range page.Uploads {
		if key, ok := strings.CutPrefix(upload.Key, b.at.Prefix); ok && err == nil && abandoned(key) {
			err = b.abort(ctx, upload.Key, upload.UploadID)
		}
	}
	if errors.Is(err, ErrRejected) {
		return nil
	}
	return err
}

// source splits the content of an object into request bodies.
type source struct {
	data io.Reader
	size int64
	left int64
	want [sha256.Size]byte
	hash hash.Hash
}

// payload is the body of one request. The signature covers its SHA-256, and buckets with Object Lock also require its MD5. Sending the
// SHA-256 in advance, which the library calls DisableContentSha256, avoids the chunked encoding that not every server supports.
type payload struct {
	content     []byte
	md5, sha256 string
}

// next reads the next request body into buffer. It does not return the last one unless the whole content has the expected hash.
func (s *source) next(buffer []byte) (payload, error) {
	content := buffer[:min(int64(len(buffer)), s.left)]
	if _, err := io.ReadFull(s.data, content); err != nil {
		return payload{}, fmt.Errorf("cannot read the data to upload: %w", err)
	}
	s.hash.Write(content) // writing to a hash never fails
	if s.left -= int64(len(content)); s.left == 0 && [sha256.Size]byte(s.hash.Sum(nil)) != s.want {
		return payload{}, chat.Plain("bucket", chat.Corrupt, "the data to upload does not match its SHA-256", nil)
	}
	md5Sum, sha256Sum := md5.Sum(content), s.want
	if int64(len(content)) < s.size {
		sha256Sum = sha256.Sum256(content)
	}
	return payload{content, base64.StdEncoding.EncodeToString(md5Sum[:]), hex.EncodeToString(sha256Sum[:])}, nil
}
