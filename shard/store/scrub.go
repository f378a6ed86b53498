package store

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/net/ratelimit"
)

const (
	scrubBytesPerSecMin = 8 << 20
	scrubReadBytes      = 512 << 10
	directAlignment     = 4 << 10 // of the offset, length and address of a direct read
)

// ScrubOptions configure [State.Scrub]. The zero value is usable.
type ScrubOptions struct {
	Within   time.Duration      // the read rate is raised as far as needed to finish in this time; 0 means no deadline
	After    uint64             // the scrub starts after the table with this number, and wraps around
	Verified func(table uint64) // called after each table; may be nil
}

// Scrubbed summarizes a scrub.
type Scrubbed struct {
	Bytes  uint64
	Direct bool // every read bypassed the page cache
	Unread int  // tables that could not be verified because of a read error
}

// Scrub verifies the checksums of all tables, bypassing the block cache and, where possible, the page cache. Nothing else reads a
// follower's old history, so corruption there would otherwise go unnoticed until that follower has the only remaining copy.
// [State.Damaged] reports the findings.
func (s *State) Scrub(ctx context.Context, o ScrubOptions) Scrubbed {
	tables := s.tablesInUse()
	slices.SortFunc(tables, func(a, b tableInUse) int { return cmp.Compare(a.number-o.After-1, b.number-o.After-1) }) // overflow wraps around
	var total uint64
	for _, t := range tables {
		total += t.bytes
	}
	rate := int64(scrubBytesPerSecMin)
	if o.Within > 0 {
		rate = max(rate, int64(float64(total)/o.Within.Seconds()))
	}
	unread := 0
	limit := ratelimit.NewBytes(rate)
	file := &scrubFile{direct: true, window: make([]byte, 0, scrubReadBytes), wait: func(n int) error { return limit.Wait(ctx, n) }}
	for _, t := range slices.CompactFunc(tables, func(a, b tableInUse) bool { return a.number == b.number }) { // virtual tables share files
		switch err := s.tableError(t.number, s.verifyTable(ctx, t.file, file)); {
		case ctx.Err() != nil:
			return Scrubbed{}
		case err != nil && !errors.Is(err, errReplaced) && !errors.Is(err, ErrCorrupt):
			unread++
			s.log.Warn("failed to verify the checksums of a table file in the state store", "file", t.file, "err", err)
		}
		if o.Verified != nil {
			o.Verified(t.number)
		}
	}
	return Scrubbed{Bytes: total, Direct: file.direct, Unread: unread}
}

func (s *State) verifyTable(ctx context.Context, name string, file *scrubFile) (err error) {
	if file.File, err = s.fs.Open(name); err != nil {
		return err
	}
	file.window, file.direct = file.window[:0], file.direct && setDirect(file.File, true)
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	file.size = readable.Size()
	r, err := sstable.NewReader(ctx, readable, s.opts.MakeReaderOptions())
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(verifyBlocks(r, file), r.Close())
}

// verifyBlocks checks the blocks as they are stored. Pebble's ValidateBlockChecksums also decompresses them, which costs far more.
func verifyBlocks(r *sstable.Reader, file io.ReaderAt) error {
	l, err := r.Layout()
	if err != nil {
		return err
	}
	blocks := slices.Concat(l.Index, l.ValueBlock, []block.Handle{l.TopIndex, l.RangeDel, l.RangeKey, l.ValueIndex, l.Properties, l.BlobReferenceIndex})
	for _, h := range l.Data {
		blocks = append(blocks, h.Handle)
	}
	for _, h := range l.Filter {
		blocks = append(blocks, h.Handle)
	}
	slices.SortFunc(blocks, func(a, b block.Handle) int { return cmp.Compare(a.Offset, b.Offset) })
	var stored []byte
	for _, h := range blocks {
		if h.Length == 0 { // the table has no such block
			continue
		}
		size := int(h.Length) + block.TrailerLen
		stored = slices.Grow(stored[:0], size)[:size]
		if _, err := file.ReadAt(stored, int64(h.Offset)); err != nil {
			return err
		}
		if err := block.ValidateChecksum(r.BlockReader().ChecksumType(), stored, h); err != nil {
			return err
		}
	}
	return nil
}

// scrubFile reads a table in large, aligned and paced requests. With direct I/O, they check the disk instead of a cached copy, and evict
// nothing from the page cache.
type scrubFile struct {
	vfs.File
	size   int64
	wait   func(bytes int) error
	direct bool   // false once the file system has refused direct I/O
	window []byte // the bytes that were read last; Go aligns an allocation of this size to a page
	start  int64  // offset of the window
}

// ReadAt implements [io.ReaderAt].
func (f *scrubFile) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		if at >= f.size {
			return n, io.ErrUnexpectedEOF
		}
		if at < f.start || at >= f.start+int64(len(f.window)) {
			if err := f.load(at - at%directAlignment); err != nil {
				return n, err
			}
		}
		n += copy(p[n:], f.window[at-f.start:])
	}
	return n, nil
}

func (f *scrubFile) load(start int64) error {
	buf, want := f.window[:scrubReadBytes], int(min(scrubReadBytes, f.size-start))
	f.window = f.window[:0]
	n, err := f.File.ReadAt(buf, start)
	if n < want && f.direct && errors.Is(err, syscall.EINVAL) && setDirect(f.File, false) { // the device needs another alignment
		f.direct = false
		n, err = f.File.ReadAt(buf, start)
	}
	if n < want {
		return err
	}
	f.window, f.start = buf[:want], start
	return f.wait(want)
}
