package rebuild

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/offload"
	"github.com/chatnode/chatnode/shard/store"
)

// filesAtOnce is the number of attachment rows read from one read-only snapshot of a Raft group's state.
const filesAtOnce = 1000

// lostFilesMax is the maximum number of missing attachments listed in a [Report].
const lostFilesMax = 100

// LostFile identifies a message with a missing attachment.
type LostFile struct {
	Conv chat.ConvID `json:"conv"`
	Seq  chat.Seq    `json:"seq"`
}

// filesInFlight is the number of attachments that one Raft group restores concurrently. Each request to S3 takes tens of milliseconds.
const filesInFlight = 8

// FileOptions configure the step that restores attachments.
type FileOptions struct {
	LeaveInBucket bool // attachments that the S3 bucket still has stay there
	UseBucket     bool `json:",omitempty"` // the node can ask the bucket; otherwise it is assumed to have its attachments
	FillBucket    bool `json:",omitempty"` // the bucket gets the large attachments that it lacks
	KeepRows      bool `json:",omitempty"` // no attachment moves between the nodes and the bucket
}

// changesRows reports whether attachments may move between the nodes and the bucket, which their rows record.
func (o FileOptions) changesRows() bool {
	trustsBucket := o.LeaveInBucket && !o.UseBucket
	return !trustsBucket && !o.KeepRows
}

// mayHaveWrongBucket reports whether a restore is to leave attachments under a prefix that no cluster owns, such as a new or mistyped one.
func (o FileOptions) mayHaveWrongBucket() bool { return o.LeaveInBucket && o.FillBucket && !o.KeepRows }

// FileReport counts the restored attachments.
type FileReport struct {
	Files         backup.FileCount `json:"files"`
	FilesInBucket int64            `json:"files_in_bucket"`      // attachments that are only in the S3 bucket
	LostFiles     []LostFile       `json:"lost_files,omitempty"` // the first lostFilesMax missing attachments

	FilesToBucket int64 `json:"files_to_bucket,omitempty"` // those of Files that were restored into the S3 bucket
}

func (r *FileReport) countFile(f *rows.File) {
	r.Files.Files++
	r.Files.Bytes += f.Size
}

func (r *FileReport) add(more *FileReport) {
	r.Files.Files += more.Files.Files
	r.Files.Bytes += more.Files.Bytes
	r.Files.Missing += more.Files.Missing
	r.FilesInBucket += more.FilesInBucket
	r.FilesToBucket += more.FilesToBucket
	r.LostFiles = append(r.LostFiles, more.LostFiles[:min(len(more.LostFiles), lostFilesMax-len(r.LostFiles))]...)
}

// restoreFiles restores the attachments that a Raft group references, and updates the rows of those that move between the nodes and the S3
// bucket.
func (b *builder) restoreFiles(ctx context.Context, state *store.GroupState, o FileOptions) (result Result, _ error) {
	for after := (rows.FileKey{}); ; {
		list, err := nextFiles(state, after)
		if err != nil || len(list) == 0 {
			return result, err
		}
		after = list[len(list)-1].Key
		each, damage, before := make([]FileReport, len(list)), make([]error, len(list)), slices.Clone(list)
		fetching, ctx := errgroup.WithContext(ctx)
		fetching.SetLimit(filesInFlight)
		for i := range list {
			fetching.Go(func() (err error) {
				damage[i], err = b.restoreFile(ctx, &list[i], o, &each[i])
				return err
			})
		}
		if err := fetching.Wait(); err != nil {
			return result, err
		}
		var moved []Row
		for i := range list {
			result.Files.add(&each[i])
			if damage[i] != nil {
				result.FileLoss = withLostFile(result.FileLoss, state.ID(), &list[i], damage[i])
			}
			if f := &list[i]; f.Where != before[i].Where {
				key := f.Key.Row(uint32(state.ID()))
				moved = append(moved, Row{key, fsm.AppendChecksum(key, rows.Append(nil, f))})
			}
		}
		if err := patch(state, moved); err != nil {
			return result, err
		}
	}
}

func nextFiles(state *store.GroupState, after rows.FileKey) (list []rows.File, err error) {
	v, err := state.View()
	if err != nil {
		return nil, err
	}
	err = rows.ScanFiles(v, uint32(state.ID()), after, func(f rows.File) bool {
		list = append(list, f)
		return len(list) < filesAtOnce
	})
	return list, errors.Join(err, v.Close())
}

// restoreFile restores an attachment and its preview, and sets f.Where. A missing or corrupt file is only counted, so that it does not prevent
// the rest of the restore. The result `damage` is set if a backup has stored the attachment but cannot supply it, or if it was to be left in
// a bucket that may be the wrong one.
func (b *builder) restoreFile(ctx context.Context, f *rows.File, o FileOptions, report *FileReport) (damage, _ error) {
	for _, c := range backup.CopiesOf(f) {
		var err error
		if c.Preview {
			err = b.restoreCopy(ctx, c)
			if err == nil {
				report.Files.Bytes += c.Size
			}
		} else {
			err = b.restoreContent(ctx, f, o, report)
		}
		switch {
		case err != nil && !isLost(err):
			return nil, err
		case err != nil && !c.Preview:
			report.Files.Missing++
			report.LostFiles = append(report.LostFiles, LostFile{Conv: f.Conv, Seq: f.Seq})
			if b.point != nil && !errors.Is(err, fs.ErrNotExist) {
				damage = err
			} else if b.point != nil && f.Where == rows.InBucket && o.mayHaveWrongBucket() {
				damage = errNotInBucket
			}
		}
	}
	return damage, nil
}

var errNotInBucket = errors.New("it lacks attachments that are not in the S3 bucket either: check that files.s3 names the old bucket")

// isLost reports whether an error means that the source has no intact copy of a file.
func isLost(err error) bool {
	isDamaged := backup.IsDamage(err) || chat.CodeOf(err) == chat.Corrupt
	return isDamaged || errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF)
}

// restoreContent puts an attachment into the bucket if it can, and otherwise onto the node. Without an error, it is counted in the report.
//
// Unless it is left there, the attachment is copied from a bucket that another cluster owns, because that cluster may delete it.
func (b *builder) restoreContent(ctx context.Context, f *rows.File, o FileOptions, report *FileReport) error {
	wasInBucket := f.Where == rows.InBucket
	if wasInBucket && o.LeaveInBucket {
		if has, err := b.bucketHas(ctx, f, o); has || err != nil {
			report.FilesInBucket++
			return err
		}
	}
	movesToBucket := o.FillBucket && !o.KeepRows && b.bucket.Takes(f.Size)
	if movesToBucket || wasInBucket && o.FillBucket {
		err := b.upload(ctx, f)
		if err == nil {
			f.Where = rows.InBucket
			report.countFile(f)
			report.FilesToBucket++
			return nil
		}
		if !isLost(err) && !errors.Is(err, errOtherObject) { // otherwise the node may have the file, or can store it
			return err
		}
	}
	if wasInBucket && o.KeepRows {
		return fs.ErrNotExist
	}
	err := b.restoreCopy(ctx, files.CopyOf(f))
	if err == nil {
		f.Where = rows.OnNodes
		report.countFile(f)
		return nil
	}
	if mayBeInBucket := wasInBucket && !o.LeaveInBucket && !o.FillBucket; mayBeInBucket && isLost(err) {
		if has, err := b.bucketHas(ctx, f, o); has || err != nil {
			report.FilesInBucket++
			return err
		}
	}
	return err
}

// bucketHas assumes that a bucket that cannot be asked has the attachment.
func (b *builder) bucketHas(ctx context.Context, f *rows.File, o FileOptions) (has bool, _ error) {
	if !o.UseBucket {
		return true, nil
	}
	err := retryS3(ctx, bucketTries, func() error {
		found, err := b.bucket.Inspect(ctx, *f, false)
		has = found == offload.Intact
		return err
	})
	return has, err
}

var errOtherObject = errors.New("the bucket has other content under the attachment's name")

// upload streams an attachment from the source to the bucket, which accepts it only with the right hash. It keeps the object of an interrupted
// attempt or of the old cluster. It never replaces one, because the old cluster may return.
func (b *builder) upload(ctx context.Context, f *rows.File) error {
	buffered := min(f.Size, s3.SingleBytesMax)
	if err := b.uploading.Acquire(ctx, buffered); err != nil {
		return err
	}
	defer b.uploading.Release(buffered)
	return retryS3(ctx, bucketTries, func() error {
		switch found, err := b.bucket.Inspect(ctx, *f, true); {
		case err != nil || found == offload.Intact:
			return err
		case found == offload.Different:
			return errOtherObject
		}
		data, err := b.src.OpenFile(ctx, files.CopyOf(f))
		if err != nil {
			return err
		}
		defer data.Close()
		return b.bucket.Put(ctx, *f, data)
	})
}

// newUploadLimit limits the bytes that the uploads of all Raft groups on a node hold in memory.
func newUploadLimit() *semaphore.Weighted {
	return semaphore.NewWeighted(max(memlimit.Scale[int64](8*s3.SingleBytesMax), s3.SingleBytesMax))
}

// restoreCopy keeps a file that the node has from an interrupted attempt, or from the old cluster.
func (b *builder) restoreCopy(ctx context.Context, c files.Copy) error {
	if has, err := b.files.Adopt(c); has || err != nil || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	data, err := b.src.OpenFile(ctx, c)
	if err != nil {
		return err
	}
	defer data.Close()
	return b.files.Put(c, data)
}
