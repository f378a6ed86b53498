package store

import (
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"
)

// corruptError says where damage was found.
type corruptError struct {
	place string
	cause error // may be nil
}

// Error gives one line: the errors of Pebble have several.
func (e *corruptError) Error() string {
	if e.cause == nil {
		return fmt.Sprintf("%s: %v", e.place, ErrCorrupt)
	}
	cause, _, _ := strings.Cut(e.cause.Error(), "\n")
	return fmt.Sprintf("%s: %v: %s", e.place, ErrCorrupt, cause)
}

// Unwrap gives [ErrCorrupt] and the cause.
func (e *corruptError) Unwrap() []error {
	if e.cause == nil {
		return []error{ErrCorrupt}
	}
	return []error{ErrCorrupt, e.cause}
}

// Corrupt makes an error that says what is damaged and is [ErrCorrupt]. A cause that knows its file
// names the place instead.
func Corrupt(place string, cause error) error {
	if info := pebble.ExtractDataCorruptionInfo(cause); info != nil {
		place = info.Path
	}
	return &corruptError{place, cause}
}

// DamagedPlace names the file, or the part of a store, that an [ErrCorrupt] is about.
func DamagedPlace(err error) string {
	if e, ok := errors.AsType[*corruptError](err); ok {
		return e.place
	}
	return "the Raft log"
}

// readError gives a Pebble error of a read its meaning.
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
