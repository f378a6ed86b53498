package files

import (
	"crypto/sha256"
	"io"
	"io/fs"
	"os"

	"github.com/chatnode/chatnode/chat"
)

// Salvage opens a sound copy in the directory of a node that does not run, and changes nothing there. The copy may still
// have the name of an upload. Of a preview only the size is known. The error is [fs.ErrNotExist] if there is none.
func Salvage(root string, c Copy) (*os.File, error) {
	d := Dir{root: root}
	paths := []string{d.storedPath(c.Name())}
	state, _ := os.ReadFile(d.uploadPath(c.Key, stateSuffix)) // without it there is no upload
	if s, ok := decodeState(state); ok && (&upload{State: s}).is(c) {
		paths = append(paths, d.uploadPath(c.Key, partSuffix))
	}
	for _, path := range paths {
		f, err := os.Open(path)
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
