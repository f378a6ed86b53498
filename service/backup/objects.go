package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"time"
)

// objects is the storage backend of a repository. Object names are slash-separated paths. Its methods are safe for concurrent use.
type objects interface {
	// create starts writing an object. Committing the returned draft replaces any existing object with that name.
	create(name string) (draft, error)
	// open reads `length` bytes of an object, starting at `offset`. It returns [os.ErrNotExist] if the object does not exist.
	open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error)
	// stat returns an object without relying on a listing, or nil if the object does not exist.
	stat(ctx context.Context, name string) (*object, error)
	// list returns the objects whose names begin with prefix, sorted by name. The prefix must end in a slash.
	list(ctx context.Context, prefix string) ([]object, error)
	// walk is like list, but its memory does not grow with the number of objects. It visits them one at a time in any order, and may visit
	// one again after a failed request. It stops at the first error from the function `visit`, and returns that error.
	walk(ctx context.Context, prefix string, visit func(object) error) error
	// findConfig returns the repository's configuration object ([configFile]) if it exists. Otherwise it reports whether the destination contains
	// any other object.
	findConfig(ctx context.Context) (config *object, others bool, err error)
	// remove deletes an object. Removing an object that does not exist is not an error.
	remove(ctx context.Context, name string) error
	// locate returns the human-readable location of an object or prefix. The empty name refers to the repository itself.
	locate(name string) string
	close()
}

// object is one entry of a listing.
type object struct {
	name     string
	size     int64
	modified time.Time

	// archived is true if the bucket reports that the object cannot be read without a restore request. It is a hint, with the limits of
	// s3.Object.Archived: do not rely on such an object, but try to read it if it is needed. Only [isArchived] is proof.
	archived bool
}

// collect implements [objects.list] with [objects.walk].
func collect(ctx context.Context, from objects, prefix string) (all []object, err error) {
	err = from.walk(ctx, prefix, func(o object) error {
		all = append(all, o)
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b object) int { return strings.Compare(a.name, b.name) })
	return slices.CompactFunc(all, func(a, b object) bool { return a.name == b.name }), nil
}

// hasObjects reports whether the name of any object begins with prefix.
func (p *Repository) hasObjects(ctx context.Context, prefix string) (bool, error) {
	err := p.objects.walk(ctx, prefix, func(object) error { return errStopFetching })
	if errors.Is(err, errStopFetching) {
		return true, nil
	}
	return false, err
}

// draft is an object that is being written and is not yet visible.
type draft interface {
	io.Writer
	// rewriteStart replaces the data of the first write with data of the same size.
	rewriteStart(p []byte) error
	// commit atomically makes the object durable and visible.
	commit(ctx context.Context) error
	// discard releases the draft's resources. It must always be called, even after commit.
	discard()
}

// destinationError marks an error that came from the backup destination and not from the cluster. Repeating the request to the cluster does not
// fix such an error.
type destinationError struct{ error }

func (e destinationError) Unwrap() error { return e.error }

func isDestinationError(err error) bool {
	_, is := errors.AsType[destinationError](err)
	return is
}

func fromDestination(err error) error {
	if err == nil {
		return nil
	}
	return destinationError{err}
}

// put writes an object.
func (p *Repository) put(ctx context.Context, name string, content []byte) error {
	d, err := p.objects.create(name)
	if err != nil {
		return fromDestination(err)
	}
	defer d.discard()
	if _, err := d.Write(content); err != nil {
		return fromDestination(err)
	}
	return fromDestination(d.commit(ctx))
}

// get reads a byte range of an object. A missing or too short object is reported as corruption.
func (p *Repository) get(ctx context.Context, name string, offset, length int64) ([]byte, error) {
	r, err := p.objects.open(ctx, name, offset, length)
	if errors.Is(err, os.ErrNotExist) {
		return nil, damagef(name, "is missing")
	}
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b := make([]byte, length)
	if _, err = io.ReadFull(r, b); err == io.EOF || err == io.ErrUnexpectedEOF { //nolint:errorlint // errors of a broken connection wrap these
		return nil, damagef(name, "is truncated")
	}
	return b, err
}

// spoolBytesMax is how much of an object is buffered in memory. An object that is written all at once, such as a part, may be larger.
const spoolBytesMax = PartBytes + PartBytes/8

// spool buffers an object for backends that need its size in advance. Data beyond spoolBytesMax goes to an unlinked temporary file.
type spool struct {
	dir    string // directory for the temporary file; "" means the system default
	memory []byte
	file   *os.File
	size   int64
}

// Write implements [io.Writer].
func (s *spool) Write(p []byte) (_ int, err error) {
	s.size += int64(len(p))
	if s.size <= spoolBytesMax || s.size == int64(len(p)) {
		s.memory = append(s.memory, p...)
		return len(p), nil
	}
	if s.file == nil {
		if s.file, err = createUnlinked(s.dir); err != nil {
			return 0, err
		}
	}
	return s.file.Write(p)
}

func (s *spool) rewriteStart(p []byte) error { //nolint:unparam // it implements [draft]
	copy(s.memory, p) // the first write always stays in memory
	return nil
}

// content returns a reader for the whole buffered object.
func (s *spool) content() io.Reader {
	if s.file == nil {
		return bytes.NewReader(s.memory)
	}
	return io.MultiReader(bytes.NewReader(s.memory), io.NewSectionReader(s.file, 0, s.size-int64(len(s.memory))))
}

func (s *spool) discard() {
	if s.file != nil {
		_ = s.file.Close() // closing the unlinked file frees its disk space
	}
}
