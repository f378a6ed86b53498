package backup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
)

func hexSum(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// pack compresses the data in `plain`. If `secret` is set and there are recipients, it also encrypts the data. The result may share memory
// with the buffer `scratch`.
func (p *Repository) pack(scratch, plain []byte, secret bool) ([]byte, error) {
	packed := p.zip.EncodeAll(plain, scratch[:0])
	if !secret {
		return packed, nil
	}
	return p.encrypt(packed)
}

// stored describes the location and checksum of compressed data in the repository.
type stored struct {
	name         string
	offset, size int64
	sha256       string
	encrypted    bool
}

// check reads stored data and verifies its hash. It needs no secret key.
func (p *Repository) check(ctx context.Context, s stored) ([]byte, error) {
	b, err := p.get(ctx, s.name, s.offset, s.size)
	if err == nil && hexSum(b) != s.sha256 {
		return nil, damagef(s.name, "is corrupt")
	}
	return b, err
}

// unpack reads, verifies, decrypts and decompresses stored data.
func (p *Repository) unpack(ctx context.Context, s stored) ([]byte, error) {
	b, err := p.check(ctx, s)
	if err != nil {
		return nil, err
	}
	if s.encrypted {
		b, err = p.decrypt(b)
	}
	if err == nil {
		b, err = p.unzip.DecodeAll(b, nil)
	}
	if err != nil {
		return nil, damagef(s.name, "cannot be decoded: %v", err)
	}
	return b, nil
}

// stream is a byte stream that is stored as a sequence of parts.
type stream struct {
	dir       string // prefix of the parts' object names
	parts     []Part
	encrypted bool
}

func (s stream) stored(part Part) stored {
	return stored{name: s.dir + part.Name, size: part.Bytes, sha256: part.SHA256, encrypted: s.encrypted}
}

// copyStream writes the content of a stream to the writer. It writes no data from a corrupt part.
func (p *Repository) copyStream(ctx context.Context, s stream, to io.Writer) error {
	return inOrder(ctx, partsInFlight, s.parts,
		func(ctx context.Context, part Part) ([]byte, error) { return p.unpack(ctx, s.stored(part)) },
		func(_ Part, plain []byte, err error) error {
			if err == nil {
				_, err = to.Write(plain)
			}
			return err
		})
}

// partWriter splits a stream into parts. It compresses and stores one part while the next is being filled.
type partWriter struct {
	ctx    context.Context //nolint:containedctx // stored here because Write has no context parameter
	repo   *Repository
	dir    string
	series string // prefix of the part names
	secret bool

	partBytes int // uncompressed size of a part; 0 means [PartBytes]

	filling *partBuffer // nil until the first byte of a part is written
	parts   []Part
	storing chan error // result of the part being stored; nil if there is none
}

// partBuffer is the reusable memory for one part. Allocating new memory for each part would take a third of a backup's time.
type partBuffer struct{ plain, packed []byte }

func (p *Repository) partBuffer() *partBuffer {
	select {
	case b := <-p.spare:
		return b
	default:
		return new(partBuffer)
	}
}

func (p *Repository) recycle(b *partBuffer) {
	b.plain = b.plain[:0]
	select {
	case p.spare <- b:
	default:
	}
}

// partBytes returns the uncompressed size of the parts of a stream.
func partBytes(streamBytes uint64) int {
	return int(max(min(streamBytes/partsUsual, memlimit.Scale[uint64](largePartBytes)), PartBytes))
}

// Write implements [io.Writer].
func (w *partWriter) Write(p []byte) (int, error) {
	size := cmp.Or(w.partBytes, PartBytes)
	for rest := p; len(rest) > 0; {
		if w.filling == nil {
			w.filling = w.repo.partBuffer()
		}
		b := w.filling
		n := min(len(rest), size-len(b.plain))
		b.plain, rest = append(b.plain, rest[:n]...), rest[n:]
		if len(b.plain) == size {
			if err := w.flush(); err != nil {
				return 0, err
			}
		}
	}
	return len(p), nil
}

func (w *partWriter) flush() error {
	if err := w.wait(); err != nil || w.filling == nil {
		return err
	}
	w.parts = append(w.parts, Part{Name: partName(w.series, len(w.parts))})
	b, part, done := w.filling, &w.parts[len(w.parts)-1], make(chan error, 1)
	w.filling, w.storing = nil, done
	go func() {
		b.packed = slices.Grow(b.packed[:0], w.repo.zip.MaxEncodedSize(len(b.plain)))
		packed, err := w.repo.pack(b.packed, b.plain, w.secret)
		if err == nil {
			part.Bytes, part.SHA256 = int64(len(packed)), hexSum(packed)
			err = w.repo.put(w.ctx, w.dir+part.Name, packed)
		}
		w.repo.recycle(b)
		done <- err
	}()
	return nil
}

// wait waits for the part that is being stored. It must be called before the writer is abandoned.
func (w *partWriter) wait() (err error) {
	if w.storing != nil {
		err, w.storing = <-w.storing, nil
	}
	return err
}

// finish stores the remaining data and returns all parts.
func (w *partWriter) finish() ([]Part, error) {
	if err := w.flush(); err != nil {
		return nil, err
	}
	err := w.wait()
	return w.parts, err
}
