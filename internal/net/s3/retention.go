package s3

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/minio/minio-go/v7"
)

// Retention is the protection of an object in a bucket with Object Lock. The zero value means none.
type Retention struct {
	Until      time.Time
	Compliance bool // false for governance mode
}

// Retention returns the retention of an object. It fails with [ErrRejected] if the bucket may use Object Lock, but the credentials are not
// allowed to find out.
func (b *Bucket) Retention(ctx context.Context, key string) (r Retention, err error) {
	err = b.do(ctx, "read the retention in", func(c *call) error {
		info, err := c.head(b.at.Prefix + key)
		if err != nil {
			return err
		}
		if until, err := time.Parse(time.RFC3339, info.Metadata.Get("X-Amz-Object-Lock-Retain-Until-Date")); err == nil {
			r = Retention{until, info.Metadata.Get("X-Amz-Object-Lock-Mode") == string(minio.Compliance)}
			return nil
		}
		if info.VersionID == "" || info.VersionID == "null" { // Object Lock requires versioning
			return nil
		}
		// S3 omits the headers without the permission to read them. Only this request tells that apart from an object without retention.
		mode, until, err := b.client.GetObjectRetention(c.ctx, b.at.Bucket, b.at.Prefix+key, "")
		if err == nil && mode != nil && until != nil {
			r = Retention{*until, *mode == minio.Compliance}
		}
		code := minio.ToErrorResponse(err).Code
		isDenied := code == minio.AccessDenied || slices.Contains(expiredKeyCodes, code)
		if b.isRefusal(err) && !isDenied {
			return nil // providers have various codes for "no retention" and "not supported"
		}
		if err == io.EOF { //nolint:errorlint // a server that ignores the query has returned an empty object; network errors wrap io.EOF
			return nil
		}
		return err
	})
	return r, err
}

// Retain sets the retention of an object. S3 rejects an attempt to shorten it.
func (b *Bucket) Retain(ctx context.Context, key string, r Retention) error {
	mode := minio.Governance
	if r.Compliance {
		mode = minio.Compliance
	}
	return b.do(ctx, "extend the retention in", func(c *call) error {
		return b.client.PutObjectRetention(c.ctx, b.at.Bucket, b.at.Prefix+key, minio.PutObjectRetentionOptions{Mode: &mode, RetainUntilDate: &r.Until})
	})
}
