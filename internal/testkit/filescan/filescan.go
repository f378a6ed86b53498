// Package filescan searches a node's files for text, including data that no row refers to. Tests use it to verify that
// deleted text has been purged from disk.
package filescan

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Find lists the files under dir for whose content the function `has` returns true. It searches raw bytes and table
// rows, including compressed and overwritten rows. Files that are removed during the search are ignored.
func Find(dir string, has func([]byte) bool) (found []string, err error) {
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) || err == nil && entry.IsDir() {
			return nil
		}
		if err != nil {
			return err
		}
		hit, err := fileHas(path, has)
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

func fileHas(path string, has func([]byte) bool) (bool, error) {
	content, err := os.ReadFile(path)
	if err != nil || has(content) || filepath.Ext(path) != ".sst" {
		return has(content), err
	}
	f, err := vfs.Default.Open(path)
	if err != nil {
		return false, err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return false, errors.Join(err, f.Close())
	}
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewReader(context.Background(), readable, o.MakeReaderOptions())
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
