package datadir

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// FileReport counts the attachments and previews that this node should store.
type FileReport struct {
	Sound   int      `json:"sound"`
	Missing int      `json:"missing"` // missing files are not corruption: the node may not have fetched them yet
	Damaged []string `json:"damaged"` // paths of the corrupt files
}

// lookFiles verifies the attachments of a Raft group. It does not use [files.Open], because that function cleans up the
// directory and would thereby modify it.
func (c *checker) lookFiles(ctx context.Context, g shard.GroupID, r *FileReport) error {
	st, err := c.State.Group(g)
	if err != nil {
		return err
	}
	v, err := st.View()
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	err = rows.ScanFiles(v, uint32(g), rows.FileKey{}, func(f rows.File) bool {
		for _, want := range files.Wanted(&f) {
			path := filepath.Join(c.filesDir, want.Name().Path())
			switch sound, err := matches(c.dir.Disk(), path, want); {
			case errors.Is(err, fs.ErrNotExist):
				r.Missing++
			case sound:
				r.Sound++
			default:
				r.Damaged = append(r.Damaged, path)
			}
		}
		return ctx.Err() == nil
	})
	return errors.Join(err, ctx.Err())
}

// matches reports whether a file has the expected size and hash. For a preview, only the size is checked.
func matches(fsys disk.FS, path string, want files.Copy) (bool, error) {
	f, err := disk.Open(fsys, path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	sum := sha256.New()
	n, err := io.Copy(sum, f)
	if err != nil || n != want.Size {
		return false, err
	}
	return want.Preview || chat.Hash(sum.Sum(nil)) == want.Sum, nil
}
