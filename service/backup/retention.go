package backup

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// A bucket with Object Lock starts the retention of an object when the object is written, so that of everything that a backup needs from
// earlier runs would end too early. Each full backup extends it to the end of its own.
const (
	retentionMargin = time.Hour // covers the time between extending the retention and writing the manifest

	// Attachments are too many for a request each day, so their retention is extended in steps.
	day                 = 24 * time.Hour
	retentionStepMax    = 30 // days
	fileRetentionMargin = day
)

// FileLock records how a full backup has extended the retention of the attachments, so that the next one need not ask for each.
type FileLock struct {
	Listed   time.Time `json:"listed"` // by the clock of the destination; it concerns the attachments that were stored before
	Until    time.Time `json:"until"`  // each is locked until the first step of its prefix at or after this time
	StepDays int       `json:"step_days"`
}

// untilOf returns how long an attachment is locked. The steps of the 256 prefixes are staggered, so each day has an equal share of the work.
func (l *FileLock) untilOf(name string) time.Time {
	prefix, _, _ := strings.Cut(strings.TrimPrefix(name, filesDir), "/")
	number, _ := strconv.ParseUint(prefix, 16, 8)
	step := time.Duration(l.StepDays) * day
	offset := (step / 256 * time.Duration(number)).Truncate(time.Second)
	return l.Until.Add(-offset - 1).Truncate(step).Add(step + offset)
}

// covers reports whether an attachment is known to be locked until a time.
func (l *FileLock) covers(o object, until time.Time) bool {
	return l != nil && o.modified.Before(l.Listed) && !l.untilOf(o.name).Before(until)
}

// retainer extends the retention of objects. It is safe for concurrent use.
type retainer struct {
	*fullBackup
	bucket *s3Backend
	warned sync.Once
}

// retain protects what a backup needs in a bucket with Object Lock for as long as the backup's own objects. The argument `added` has the
// names of the tables that this backup has stored.
func (t *fullBackup) retain(ctx context.Context, m *Manifest, added *sync.Map) error {
	b, isS3 := t.objects.(*s3Backend)
	if !isS3 {
		return nil
	}
	r := &retainer{fullBackup: t, bucket: b}
	want, err := r.ofNewObjects(ctx)
	if errors.Is(err, s3.ErrRejected) {
		t.o.Note("warning: if the bucket uses Object Lock, the retention of shared tables and attachments may end before that of this backup: " +
			"allow s3:GetObjectRetention and s3:PutObjectRetention: " + humanize.Reason(err))
		return nil
	}
	if err != nil || want.Until.IsZero() {
		return err
	}
	if m.FileLock, err = r.files(ctx, want); err != nil {
		return err
	}
	if want, err = r.ofNewObjects(ctx); err != nil { // the attachments may have taken hours
		return err
	}
	want.Until = want.Until.Add(retentionMargin)
	if err := r.tables(ctx, m, added, want); err != nil {
		return err
	}
	if err := r.config(ctx, want); err != nil {
		return err
	}
	return r.increments(ctx, want)
}

// ofNewObjects returns the retention that the bucket gives to an object that is written now.
func (r *retainer) ofNewObjects(ctx context.Context) (s3.Retention, error) {
	if err := r.put(ctx, r.marker, nil); err != nil {
		return s3.Retention{}, err
	}
	return r.bucket.retention(ctx, r.marker)
}

func (b *s3Backend) retention(ctx context.Context, name string) (r s3.Retention, err error) {
	err = b.retry(ctx, func() (err error) {
		r, err = b.bucket.Retention(ctx, name)
		return err
	})
	return r, err
}

// extend locks an object for at least the wanted time. It ignores an object that is missing, which is for the verification to report.
func (r *retainer) extend(ctx context.Context, name string, want s3.Retention) error {
	has, err := r.bucket.retention(ctx, name)
	if err == nil && has.Until.Before(want.Until) {
		want.Compliance = want.Compliance || has.Compliance
		err = r.bucket.retry(ctx, func() error { return r.bucket.bucket.Retain(ctx, name, want) })
	}
	if chat.CodeOf(err) == chat.NotFound {
		return nil
	}
	return err
}

// extendAll calls [retainer.extend] for the objects. If the bucket rejects a request, it warns and reports false.
func (r *retainer) extendAll(ctx context.Context, list []object, want func(object) s3.Retention) (ok bool, err error) {
	err = inOrder(ctx, smallObjectsInFlight, list,
		func(ctx context.Context, o object) (struct{}, error) {
			return struct{}{}, r.extend(ctx, o.name, want(o))
		},
		func(_ object, _ struct{}, err error) error { return err })
	if !errors.Is(err, s3.ErrRejected) {
		return err == nil, err
	}
	r.warned.Do(func() {
		r.o.Note("warning: the Object Lock of attachments and incremental backups may end before that of the backups that need them: " +
			"allow s3:PutObjectRetention: " + humanize.Reason(err))
	})
	return false, nil
}

// files extends the retention of the attachments that are new, or whose step has come. It returns nil if it is not allowed to.
func (r *retainer) files(ctx context.Context, want s3.Retention) (*FileLock, error) {
	marker, err := r.objects.stat(ctx, r.marker)
	if err != nil || marker == nil {
		return nil, err
	}
	days := int(want.Until.Sub(marker.modified).Round(day) / day)
	listed := marker.modified.Add(-retentionMargin) // a large object appears long after the time that it gets
	lock := &FileLock{Listed: listed, Until: want.Until.Add(fileRetentionMargin), StepDays: min(max(days, 1), retentionStepMax)}
	var previous *FileLock
	for _, f := range r.earlier.described() {
		if f.FileLock != nil && f.FileLock.StepDays == lock.StepDays {
			previous = f.FileLock
		}
	}
	var due []object
	flush := func() error {
		ok, err := r.extendAll(ctx, due, func(o object) s3.Retention {
			return s3.Retention{Until: lock.untilOf(o.name), Compliance: want.Compliance}
		})
		due = due[:0]
		if err == nil && !ok {
			return errStopFetching
		}
		return err
	}
	err = r.objects.walk(ctx, filesDir, func(o object) error {
		if !previous.covers(o, lock.Until) {
			due = append(due, o)
		}
		if len(due) < objectsAtOnce {
			return nil
		}
		return flush()
	})
	if err == nil {
		err = flush()
	}
	if errors.Is(err, errStopFetching) {
		return nil, nil
	}
	return lock, err
}

// tables extends the retention of a backup's tables, or else stores them again.
func (r *retainer) tables(ctx context.Context, m *Manifest, added *sync.Map, want s3.Retention) error {
	var noted sync.Once
	return inOrder(ctx, filesInFlight, m.tables(), func(ctx context.Context, o object) (struct{}, error) {
		err := r.extend(ctx, o.name, want)
		if !errors.Is(err, s3.ErrRejected) {
			return struct{}{}, err
		}
		if _, isNew := added.Load(o.name); isNew {
			return struct{}{}, nil
		}
		noted.Do(func() {
			r.o.Note("storing the shared tables again to renew their Object Lock: allow s3:PutObjectRetention to avoid that: " + humanize.Reason(err))
		})
		return struct{}{}, r.rewriteTable(ctx, o)
	}, func(_ object, _ struct{}, err error) error { return err })
}

// config extends the retention of [configFile], or else stores it again.
func (r *retainer) config(ctx context.Context, want s3.Retention) error {
	err := r.extend(ctx, configFile, want)
	if errors.Is(err, s3.ErrRejected) {
		return r.put(ctx, configFile, r.change.want.encode())
	}
	return err
}

// increments extends the retention of the incremental backups since the previous full backup, and of that backup. The last of them is
// about as new as this backup, and useless without all the others.
func (r *retainer) increments(ctx context.Context, want s3.Retention) error {
	c, fulls := r.earlier, r.earlier.described()
	if len(fulls) == 0 {
		return nil
	}
	base := fulls[len(fulls)-1]
	reader := r.forRestore() // one unreadable increment must not fail every later backup
	first, err := reader.firstIncrementAfter(ctx, c, base)
	if err != nil || first == len(c.Increments) {
		return err
	}
	needed := slices.Concat(base.objects, base.tables())
	var unread error
	err = reader.eachHeader(ctx, c.config, c.Increments[first:], func(inc Increment, h *header, err error) error {
		needed = append(needed, inc.object)
		if isCorruption(err) {
			unread = err
			return nil
		}
		if err != nil {
			return err
		}
		for _, s := range h.Groups {
			if snap := s.Snapshot; snap != nil {
				for _, part := range slices.Concat(snap.Parts, snap.Names) {
					needed = append(needed, object{name: snap.dir() + part.Name})
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if unread != nil {
		r.warn(ctx, "cannot extend the Object Lock of the snapshots that an incremental backup may need", unread)
	}
	_, err = r.extendAll(ctx, needed, func(object) s3.Retention { return want })
	return err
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
