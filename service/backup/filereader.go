package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// previewBytesMax limits the size of a preview read from a backup. It is far above the size that nodes accept.
const previewBytesMax = 16 << 20

// openFile opens a backed-up attachment. A corrupt attachment fails with the error code `corrupt`, at the latest when the reader reaches
// the end of the attachment.
func (p *Repository) openFile(ctx context.Context, o object, s salt) (io.ReadCloser, error) {
	raw, err := p.objects.open(ctx, o.name, 0, o.size)
	if err != nil {
		return nil, err
	}
	r := &fileReader{raw: raw, name: o.name, salt: s, sum: sha256.New()}
	r.plain = readerFunc(r.readRaw)
	if s != nil {
		r.plain, err = p.decrypting(r.plain)
	}
	if err == nil && !strings.HasSuffix(o.name, previewSuffix) {
		return r, nil
	}
	defer raw.Close()
	var preview []byte
	if err == nil {
		preview, err = io.ReadAll(io.LimitReader(r.plain, previewBytesMax))
	}
	end := max(0, len(preview)-sha256.Size)
	if sum := sha256.Sum256(preview[:end]); err != nil || !bytes.Equal(sum[:], preview[end:]) {
		return nil, r.fail()
	}
	return io.NopCloser(bytes.NewReader(preview[:end])), nil
}

// fileReader reads an attachment and verifies that its hash matches the object name.
type fileReader struct {
	raw    io.ReadCloser
	failed error // I/O error from the `raw` reader; it does not indicate corruption
	plain  io.Reader
	name   string
	salt   salt
	sum    hash.Hash
}

func (r *fileReader) readRaw(p []byte) (int, error) {
	n, err := r.raw.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		r.failed = err
	}
	return n, err
}

func (r *fileReader) fail() error {
	if r.failed != nil {
		return r.failed
	}
	why := damagef(r.name, "is corrupt")
	return chat.Plain(opRead, chat.Corrupt, why.Error(), why)
}

// Read implements [io.Reader].
func (r *fileReader) Read(p []byte) (int, error) {
	n, err := r.plain.Read(p)
	r.sum.Write(p[:n]) // writing to a hash never fails
	if err == nil || err == io.EOF && r.salt.idOfSum(r.sum.Sum(nil)).name() == r.name {
		return n, err
	}
	return n, r.fail()
}

// Close implements [io.Closer].
func (r *fileReader) Close() error { return r.raw.Close() }

type readerFunc func(p []byte) (int, error)

// Read implements [io.Reader].
func (r readerFunc) Read(p []byte) (int, error) { return r(p) }
