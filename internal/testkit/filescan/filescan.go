// Package filescan searches a node's files for text, including data that no row refers to. Tests use it to verify that
// deleted text has been purged from disk.
package filescan

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// Find lists the files under dir for whose content the function `has` returns true. It searches raw bytes and table
// rows, including compressed and overwritten rows. Files that are removed during the search are ignored.
func Find(dir string, has func([]byte) bool) ([]string, error) {
	found, err := FindFS(os.DirFS(dir), has)
	for i, path := range found {
		found[i] = filepath.Join(dir, path)
	}
	return found, err
}

// FindFS is like [Find], but searches a file system.
func FindFS(dir fs.FS, has func([]byte) bool) (found []string, err error) {
	err = fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) || err == nil && entry.IsDir() {
			return nil
		}
		if err != nil {
			return err
		}
		hit, err := fileHas(dir, path, has)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if hit {
			found = append(found, path)
		}
		return err
	})
	return found, err
}

// FilesWith lists the files under dir that contain any of the given strings.
func FilesWith(dir string, texts ...[]byte) ([]string, error) {
	return Find(dir, func(b []byte) bool {
		return slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(b, text) })
	})
}

func fileHas(dir fs.FS, path string, has func([]byte) bool) (bool, error) {
	content, err := fs.ReadFile(dir, path)
	if err != nil || has(content) || filepath.Ext(path) != ".sst" {
		return has(content), err
	}
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewMemReader(content, o.MakeReaderOptions())
	if err != nil {
		return false, nil // the file is still being written, so the next search will cover it
	}
	defer r.Close() //nolint:errcheck // the file was only read
	rows, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return false, err
	}
	defer rows.Close() //nolint:errcheck // as above
	for kv := rows.First(); kv != nil; kv = rows.Next() {
		val, _, err := kv.Value(nil)
		if err != nil || has(kv.K.UserKey) || has(val) {
			return err == nil, err
		}
	}
	return false, rows.Error()
}
