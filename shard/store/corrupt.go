package store

import (
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"
)

// corruptError records where corrupt data was found.
type corruptError struct {
	place string
	cause error // may be nil
}

// Error returns a single line, although Pebble's errors may have several.
func (e *corruptError) Error() string {
	if e.cause == nil {
		return fmt.Sprintf("%s: %v", e.place, ErrCorrupt)
	}
	cause, _, _ := strings.Cut(e.cause.Error(), "\n")
	return fmt.Sprintf("%s: %v: %s", e.place, ErrCorrupt, cause)
}

// Unwrap returns [ErrCorrupt] and the cause.
func (e *corruptError) Unwrap() []error {
	if e.cause == nil {
		return []error{ErrCorrupt}
	}
	return []error{ErrCorrupt, e.cause}
}

// Corrupt returns an error that wraps [ErrCorrupt] and describes what is corrupt. If the error `cause` identifies a
// Pebble file, the file's path is reported instead of the argument `place`.
func Corrupt(place string, cause error) error {
	if info := pebble.ExtractDataCorruptionInfo(cause); info != nil {
		place = info.Path
	}
	return &corruptError{place, cause}
}

// DamagedPlace returns the file, or the part of a store, that an [ErrCorrupt] error refers to.
func DamagedPlace(err error) string {
	if e, ok := errors.AsType[*corruptError](err); ok {
		return e.place
	}
	return "the Raft log"
}

// readError converts an error from a Pebble read to this package's errors.
func readError(op string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, pebble.ErrNotFound):
		return ErrNotFound
	case pebble.IsCorruptionError(err):
		return Corrupt(op, err)
	}
	return fmt.Errorf("%s: %w", op, err)
}
