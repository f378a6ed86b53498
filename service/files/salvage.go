package files

import (
	"crypto/sha256"
	"io"
	"io/fs"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
)

// Salvage opens an intact copy in the attachment directory of a stopped node, without modifying the directory. The copy may still
// be stored as an upload. A preview is checked only by its size. Salvage returns [fs.ErrNotExist] if there is no intact copy.
func Salvage(fsys disk.FS, root string, c Copy) (disk.File, error) {
	d := Dir{root: root}
	paths := []string{d.storedPath(c.Name())}
	state, _ := disk.ReadFile(fsys, d.uploadPath(c.Key, stateSuffix)) // an unreadable state file means that there is no upload
	if s, ok := decodeState(state); ok && (&upload{State: s}).is(c) {
		paths = append(paths, d.uploadPath(c.Key, partSuffix))
	}
	for _, path := range paths {
		f, err := disk.Open(fsys, path)
		if ignoreAbsent(err) != nil {
			return nil, err
		}
		if err != nil {
			continue
		}
		sum := sha256.New()
		if _, err = io.CopyN(sum, f, c.Size); err == nil && (c.Preview || chat.Hash(sum.Sum(nil)) == c.Sum) {
			if _, err = f.Seek(0, io.SeekStart); err == nil {
				return f, nil
			}
		}
		f.Close()
	}
	return nil, fs.ErrNotExist
}
