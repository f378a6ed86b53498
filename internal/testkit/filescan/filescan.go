// Package filescan searches a node's files for text, including data that no row refers to. Tests use it to verify that
// deleted text has been purged from disk.
package filescan

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"math/bits"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
)

// Find lists the files under dir for whose content the function `has` returns true. It searches raw bytes and table
// rows, including compressed and overwritten rows, and the complete blocks of partial tables. Files that are removed during the search are ignored.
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
	if ext := filepath.Ext(path); err != nil || has(content) || ext != ".sst" && ext != ".part" {
		return has(content), err
	}
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewMemReader(content, o.MakeReaderOptions())
	if err != nil {
		return blocksHave(content, has), nil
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

// blocksHave searches the decompressed blocks of a table that lacks its index. A block ends with a byte that names its compression, and
// with the checksum of both, by which its end can be recognized.
func blocksHave(content []byte, has func([]byte) bool) bool {
	const sumBytes, sumOffset = 4, 0xa282ead8
	table := crc32.MakeTable(crc32.Castagnoli)
	var sum uint32
	for start, at := 0, 0; at+sumBytes < len(content); at++ {
		sum = crc32.Update(sum, table, content[at:at+1])
		if bits.RotateLeft32(sum, -15)+sumOffset != binary.LittleEndian.Uint32(content[at+1:]) {
			continue
		}
		compression, compressed := block.CompressionIndicator(content[at]), content[start:at]
		if size, err := block.DecompressedLen(compression, compressed); err == nil {
			plain := make([]byte, size)
			if block.DecompressInto(compression, compressed, plain) == nil && has(plain) {
				return true
			}
		}
		at += sumBytes
		start, sum = at+1, 0
	}
	return false
}
