package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"
)

func hexSum(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// pack compresses, and encrypts what is secret if there are recipients. The result may lie in scratch.
func (p *Repository) pack(scratch, plain []byte, secret bool) ([]byte, error) {
	packed := p.zip.EncodeAll(plain, scratch[:0])
	if !secret {
		return packed, nil
	}
	return p.encrypt(packed)
}

// stored is packed bytes in a place, with what is known of them.
type stored struct {
	name         string
	offset, size int64
	sha256       string
	encrypted    bool
}

// check reads packed bytes and compares their hash, which needs no key.
func (p *Repository) check(ctx context.Context, s stored) ([]byte, error) {
	b, err := p.get(ctx, s.name, s.offset, s.size)
	if err == nil && hexSum(b) != s.sha256 {
		return nil, damagef("%s is corrupt", s.name)
	}
	return b, err
}

// unpack gives what was packed.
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
		return nil, damagef("%s cannot be decoded: %v", s.name, err)
	}
	return b, nil
}

// stream is bytes that are cut into parts.
type stream struct {
	dir       string // that the names of the parts follow
	parts     []Part
	encrypted bool
}

func (s stream) stored(part Part) stored {
	return stored{name: s.dir + part.Name, size: part.Bytes, sha256: part.SHA256, encrypted: s.encrypted}
}

// copyStream writes a stream. Nothing of a damaged part is written.
func (p *Repository) copyStream(ctx context.Context, s stream, to io.Writer) error {
	return inOrder(ctx, partsAhead, s.parts,
		func(ctx context.Context, part Part) ([]byte, error) { return p.unpack(ctx, s.stored(part)) },
		func(_ Part, plain []byte, err error) error {
			if err == nil {
				_, err = to.Write(plain)
			}
			return err
		})
}

// partWriter cuts a stream into parts. One is packed and stored while the next is filled.
type partWriter struct {
	ctx    context.Context //nolint:containedctx // Write has no parameter for it
	place  *Repository
	dir    string
	series string // what the names of the parts begin with
	secret bool

	filling *partBuffer // nil until the first byte of a part
	parts   []Part
	storing chan error // of the last part; nil when none is under way
}

// partBuffer is the memory for one part. Fresh memory for each would take a third of the time of a backup.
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

// Write implements [io.Writer].
func (w *partWriter) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		if w.filling == nil {
			w.filling = w.place.partBuffer()
		}
		b := w.filling
		n := min(len(rest), PartBytes-len(b.plain))
		b.plain, rest = append(b.plain, rest[:n]...), rest[n:]
		if len(b.plain) == PartBytes {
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
		b.packed = slices.Grow(b.packed[:0], w.place.zip.MaxEncodedSize(len(b.plain)))
		packed, err := w.place.pack(b.packed, b.plain, w.secret)
		if err == nil {
			part.Bytes, part.SHA256 = int64(len(packed)), hexSum(packed)
			err = w.place.put(w.ctx, w.dir+part.Name, packed)
		}
		w.place.recycle(b)
		done <- err
	}()
	return nil
}

// wait waits for the part that is being stored. It is called before the writer is dropped.
func (w *partWriter) wait() (err error) {
	if w.storing != nil {
		err, w.storing = <-w.storing, nil
	}
	return err
}

// finish stores the rest.
func (w *partWriter) finish() ([]Part, error) {
	if err := w.flush(); err != nil {
		return nil, err
	}
	err := w.wait()
	return w.parts, err
}
