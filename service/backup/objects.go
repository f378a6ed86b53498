package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"os"
	"time"
)

// objects is the storage of a place. Names have slashes. Its methods may be called at the same time.
type objects interface {
	// create begins an object, which replaces one of that name when it is committed.
	create(name string) (draft, error)
	// open reads length bytes from offset on. The error for an object that is not there is [os.ErrNotExist].
	open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error)
	// list gives the objects whose names begin with a prefix that ends in a slash, in the order of their names.
	list(ctx context.Context, prefix string) ([]object, error)
	// top gives the object [placeFile], if it is there, and says whether anything else is.
	top(ctx context.Context) (place *object, others bool, err error)
	// remove is no error for an object that is not there.
	remove(ctx context.Context, name string) error
	// locate names an object or a prefix for a person; "" is the place itself.
	locate(name string) string
	close()
}

// object is a line of a listing.
type object struct {
	name     string
	size     int64
	modified time.Time
}

// draft is an object that nobody sees yet.
type draft interface {
	io.Writer
	// commit makes it durable and visible, as a whole.
	commit(ctx context.Context) error
	// discard frees what it holds. It is called in any case, also after commit.
	discard()
}

// placeError is an error of the place that a backup is written to: asking the cluster again does not help.
type placeError struct{ error }

func (e placeError) Unwrap() error { return e.error }

func ofPlace(err error) error {
	if err == nil {
		return nil
	}
	return placeError{err}
}

// put writes an object.
func (p *Repository) put(ctx context.Context, name string, content []byte) error {
	d, err := p.objects.create(name)
	if err != nil {
		return ofPlace(err)
	}
	defer d.discard()
	if _, err := d.Write(content); err != nil {
		return ofPlace(err)
	}
	return ofPlace(d.commit(ctx))
}

// get reads a range of an object, which has to be there in full.
func (p *Repository) get(ctx context.Context, name string, offset, length int64) ([]byte, error) {
	r, err := p.objects.open(ctx, name, offset, length)
	if errors.Is(err, os.ErrNotExist) {
		return nil, damagef("%s is missing", name)
	}
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b := make([]byte, length)
	if _, err = io.ReadFull(r, b); err == io.EOF || err == io.ErrUnexpectedEOF { //nolint:errorlint // a broken line wraps them
		return nil, damagef("%s is truncated", name)
	}
	return b, err
}

// spoolBytesMax is how much of an object waits in memory: enough for any part.
const spoolBytesMax = PartBytes + PartBytes/8

// spool holds an object for storage that has to know its size beforehand. What is large waits in a file without a name.
type spool struct {
	dir    string // for that file; "" is the system's
	memory []byte
	file   *os.File
	size   int64
	sum    hash.Hash
}

func newSpool(dir string) spool { return spool{dir: dir, sum: sha256.New()} }

// Write implements [io.Writer].
func (s *spool) Write(p []byte) (_ int, err error) {
	s.size += int64(len(p))
	s.sum.Write(p) // a hash never fails
	if s.size <= spoolBytesMax {
		s.memory = append(s.memory, p...)
		return len(p), nil
	}
	if s.file == nil {
		if s.file, err = os.CreateTemp(s.dir, "chatnode-backup-"); err != nil {
			return 0, err
		}
		if err := os.Remove(s.file.Name()); err != nil {
			return 0, err
		}
	}
	return s.file.Write(p)
}

// content reads the object from its beginning.
func (s *spool) content() io.Reader {
	if s.file == nil {
		return bytes.NewReader(s.memory)
	}
	return io.MultiReader(bytes.NewReader(s.memory), io.NewSectionReader(s.file, 0, s.size-int64(len(s.memory))))
}

func (s *spool) discard() {
	if s.file != nil {
		_ = s.file.Close() // which frees its space
	}
}
