package store

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// tableWriteBytes is written at once. A table comes in blocks of some kilobytes,
// and to hand each to the system costs as much as what the system does with it.
const tableWriteBytes = 256 << 10

// tableFile is a table being written.
type tableFile struct {
	f vfs.File
	w *bufio.Writer // to f
}

var _ objstorage.Writable = (*tableFile)(nil)

func newTableFile(f vfs.File) *tableFile {
	return &tableFile{f: f, w: bufio.NewWriterSize(f, tableWriteBytes)}
}

// Write implements [objstorage.Writable].
func (t *tableFile) Write(p []byte) error {
	_, err := t.w.Write(p)
	return err
}

// Finish implements [objstorage.Writable]: the bytes are durable then.
func (t *tableFile) Finish() error {
	err := t.w.Flush()
	if err == nil {
		err = t.f.Sync()
	}
	cerr := t.f.Close()
	if err == nil {
		err = cerr
	}
	return err
}

// Abort implements [objstorage.Writable].
func (t *tableFile) Abort() { _ = t.f.Close() }

func (s *State) tablePath(number uint64) string {
	return s.fs.PathJoin(s.dir, fmt.Sprintf("%06d.sst", number))
}

// readTable calls fn with an iterator over a table file that bypasses the block cache.
func (s *State) readTable(ctx context.Context, number uint64, fn func(sstable.Iterator) error) error {
	return s.openTable(ctx, s.tablePath(number), func(_ *sstable.Reader, it sstable.Iterator) error { return fn(it) })
}

func (s *State) openTable(ctx context.Context, path string, fn func(*sstable.Reader, sstable.Iterator) error) error {
	f, err := s.fs.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(ctx, readable, s.opts.MakeReaderOptions())
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	it, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return errors.Join(err, r.Close())
	}
	return cmp.Or(fn(r, it), it.Close(), r.Close()) // closing repeats the iterator's error
}

var errReplaced = errors.New("a compaction has replaced the table")

// tableError classifies the result of reading a table file without Pebble's database, and records corruption. A missing file is
// errReplaced only if the database no longer uses it.
func (s *State) tableError(number uint64, err error) error {
	missing := errors.Is(err, fs.ErrNotExist)
	if missing && !slices.ContainsFunc(s.tablesInUse(), func(t tableInUse) bool { return t.number == number }) {
		return cmp.Or(s.usable(), errReplaced)
	}
	if missing || pebble.IsCorruptionError(err) {
		s.engine.found(s.tablePath(number), err)
		return Corrupt(s.tablePath(number), err)
	}
	return err
}
