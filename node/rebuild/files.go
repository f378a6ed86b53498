package rebuild

import (
	"context"
	"errors"
	"io"
	"io/fs"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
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
	LeaveInBucket bool // attachments in the S3 bucket stay there, so no row changes
}

// FileReport counts the restored attachments.
type FileReport struct {
	Files         backup.FileCount `json:"files"`
	FilesInBucket int64            `json:"files_in_bucket"`      // attachments that are only in the S3 bucket
	LostFiles     []LostFile       `json:"lost_files,omitempty"` // the first lostFilesMax missing attachments
}

func (r *FileReport) add(more *FileReport) {
	r.Files.Files += more.Files.Files
	r.Files.Bytes += more.Files.Bytes
	r.Files.Missing += more.Files.Missing
	r.FilesInBucket += more.FilesInBucket
	r.LostFiles = append(r.LostFiles, more.LostFiles[:min(len(more.LostFiles), lostFilesMax-len(r.LostFiles))]...)
}

// restoreFiles restores the attachments that a Raft group references. An attachment that was in the S3 bucket is copied
// to the node, and the attachment's row is updated. The copy is needed because the new cluster must not depend on
// objects that the old cluster may delete.
func (b *builder) restoreFiles(ctx context.Context, state *store.GroupState, o FileOptions) (report FileReport, _ error) {
	for after := (rows.FileKey{}); ; {
		list, err := nextFiles(state, after)
		if err != nil || len(list) == 0 {
			return report, err
		}
		after = list[len(list)-1].Key
		each := make([]FileReport, len(list))
		fetching, ctx := errgroup.WithContext(ctx)
		fetching.SetLimit(filesInFlight)
		for i := range list {
			fetching.Go(func() error { return b.restoreFile(ctx, &list[i], o, &each[i]) })
		}
		if err := fetching.Wait(); err != nil {
			return report, err
		}
		var moved []Row
		for i := range list {
			report.add(&each[i])
			if f := &list[i]; each[i].Files.Files > 0 && f.Where == rows.InBucket {
				f.Where = rows.OnNodes
				key := f.Key.Row(uint32(state.ID()))
				moved = append(moved, Row{key, fsm.AppendChecksum(key, rows.Append(nil, f))})
			}
		}
		if err := patch(state, moved); err != nil {
			return report, err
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

// restoreFile restores an attachment and its preview. A missing or corrupt file is only counted, so that it does not prevent the rest of the
// restore.
func (b *builder) restoreFile(ctx context.Context, f *rows.File, o FileOptions, report *FileReport) error {
	for _, c := range backup.CopiesOf(f) {
		inBucket := f.Where == rows.InBucket && !c.Preview
		if inBucket && o.LeaveInBucket {
			report.FilesInBucket++
			continue
		}
		err := b.restoreCopy(ctx, c)
		lost := errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF) || chat.CodeOf(err) == chat.Corrupt
		switch {
		case err != nil && !lost:
			return err
		case !lost:
			report.Files.Bytes += c.Size
			if !c.Preview {
				report.Files.Files++
			}
		case inBucket:
			report.FilesInBucket++
		case !c.Preview:
			report.Files.Missing++
			report.LostFiles = append(report.LostFiles, LostFile{Conv: f.Conv, Seq: f.Seq})
		}
	}
	return nil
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
