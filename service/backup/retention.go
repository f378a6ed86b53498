package backup

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/s3"
)

// retentionMargin covers the time between extending the retention of the tables and writing the manifest.
const retentionMargin = time.Hour

// retainTables protects the tables of a backup in a bucket with Object Lock for as long as the backup's own objects. The bucket starts an
// object's retention when the object is written, so that of a shared table would end too early. The argument `added` has the names
// of the tables that this backup has stored.
func (t *fullBackup) retainTables(ctx context.Context, m *Manifest, added *sync.Map) error {
	b, isS3 := t.objects.(*s3Backend)
	if !isS3 {
		return nil
	}
	if err := t.put(ctx, t.marker, nil); err != nil {
		return err
	}
	want, err := b.retention(ctx, t.marker)
	if errors.Is(err, s3.ErrRejected) {
		t.o.Note("warning: if the bucket uses Object Lock, the retention of shared tables may end before that of this backup: " +
			"allow s3:GetObjectRetention and s3:PutObjectRetention, or use --layout rows: " + humanize.Reason(err))
		return nil
	}
	if err != nil || want.Until.IsZero() {
		return err
	}
	want.Until = want.Until.Add(retentionMargin)
	var noted sync.Once
	return inOrder(ctx, filesInFlight, m.tables(), func(ctx context.Context, o object) (struct{}, error) {
		has, err := b.retention(ctx, o.name)
		if err != nil || !has.Until.Before(want.Until) {
			return struct{}{}, err
		}
		longer := s3.Retention{Until: want.Until, Compliance: want.Compliance || has.Compliance}
		err = b.retry(ctx, func() error { return b.bucket.Retain(ctx, o.name, longer) })
		if !errors.Is(err, s3.ErrRejected) {
			return struct{}{}, err
		}
		if _, isNew := added.Load(o.name); isNew {
			return struct{}{}, nil
		}
		noted.Do(func() {
			t.o.Note("storing the shared tables again to renew their Object Lock: allow s3:PutObjectRetention to avoid that: " + humanize.Reason(err))
		})
		return struct{}{}, t.rewriteTable(ctx, o)
	}, func(_ object, _ struct{}, err error) error { return err })
}

func (b *s3Backend) retention(ctx context.Context, name string) (r s3.Retention, err error) {
	err = b.retry(ctx, func() (err error) {
		r, err = b.bucket.Retention(ctx, name)
		return err
	})
	return r, err
}

// rewriteTable stores a new version of a table object.
func (p *Repository) rewriteTable(ctx context.Context, o object) error {
	from, err := p.openStoredTable(ctx, o) // a corrupt table must not become newer than its marker
	if err != nil {
		return err
	}
	defer from.Close()
	d, err := p.objects.create(o.name)
	if err != nil {
		return err
	}
	defer d.discard()
	if _, err := io.Copy(d, from); err != nil {
		return err
	}
	if _, err := d.Write(from.trailer.Sum(nil)); err != nil {
		return err
	}
	return d.commit(ctx)
}
