package rebuild

import (
	"context"
	"errors"
	"io"
	"io/fs"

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

// restoreFiles restores the attachments that a Raft group references. An attachment that was in the S3 bucket is copied
// to the node, and the attachment's row is updated. The copy is needed because the new cluster must not depend on
// objects that the old cluster may delete.
func (r *building) restoreFiles(ctx context.Context, state *store.GroupState) error {
	group := uint32(state.ID())
	for after := (rows.FileKey{}); ; {
		list, err := nextFiles(state, after)
		if err != nil {
			return err
		}
		if len(list) == 0 {
			return state.Barrier()
		}
		after = list[len(list)-1].Key
		batch := state.Begin()
		for i := range list {
			f := &list[i]
			restored, err := r.restoreFile(ctx, f)
			if err == nil && restored && f.Where == rows.InBucket {
				f.Where = rows.OnNodes
				key := f.Key.Row(group)
				err = batch.Set(key, fsm.AppendChecksum(key, rows.Append(nil, f)))
			}
			if err != nil {
				batch.Close()
				return err
			}
		}
		if err := batch.Commit(state.Applied()); err != nil {
			return err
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

// restoreFile restores an attachment and its preview, and reports whether the attachment is now on the node. A missing
// or corrupt file is only counted, so that it does not prevent the rest of the restore.
func (r *building) restoreFile(ctx context.Context, f *rows.File) (restored bool, err error) {
	for _, c := range backup.CopiesOf(f) {
		inBucket := f.Where == rows.InBucket && !c.Preview
		if inBucket && r.o.LeaveInBucket {
			r.report.FilesInBucket++
			continue
		}
		err := r.restoreCopy(ctx, c)
		lost := errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF) || chat.CodeOf(err) == chat.Corrupt
		switch {
		case err != nil && !lost:
			return false, err
		case !lost:
			r.report.Files.Bytes += c.Size
			if !c.Preview {
				r.report.Files.Files, restored = r.report.Files.Files+1, true
			}
		case inBucket:
			r.report.FilesInBucket++
		case !c.Preview:
			r.report.Files.Missing++
			if len(r.report.LostFiles) < lostFilesMax {
				r.report.LostFiles = append(r.report.LostFiles, LostFile{Conv: f.Conv, Seq: f.Seq})
			}
		}
	}
	return restored, nil
}

func (r *building) restoreCopy(ctx context.Context, c files.Copy) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	data, err := r.src.OpenFile(ctx, c)
	if err != nil {
		return err
	}
	defer data.Close()
	return r.files.Put(c, data)
}
