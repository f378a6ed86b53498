// Package permanent classifies errors as permanent (they persist until an operator changes something) or transient (a retry may succeed).
package permanent

import (
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// marked wraps an error so that it also matches a second error in errors.Is, without changing its text.
type marked struct {
	error
	as error
}

// Unwrap returns the original error and the marker error that classifies it.
func (m marked) Unwrap() []error { return []error{m.error, m.as} }

// Markers for errors that cannot be classified by their code.
var (
	errPermanent = errors.New("permanent")
	errTransient = errors.New("transient")
)

// Mark returns an error with the same text as err that also matches the marker error `as` in errors.Is. It returns nil
// if err is nil.
func Mark(err, as error) error {
	if err == nil {
		return nil
	}
	return marked{err, as}
}

// Error marks err as permanent.
func Error(err error) error { return Mark(err, errPermanent) }

// Transient marks err as transient, even if it wraps permanent errors.
func Transient(err error) error { return Mark(err, errTransient) }

// Marked reports whether err was marked with [Error].
func Marked(err error) bool { return errors.Is(err, errPermanent) }

// Is reports whether err is permanent. A node that exited with a permanent error will fail in the same way until an
// operator changes the node's settings, data directory or cluster membership.
func Is(err error) bool {
	if errors.Is(err, errTransient) {
		return false
	}
	damaged := []chat.Code{chat.Corrupt, chat.UnknownType}
	return Marked(err) || Refusal(err) || slices.Contains(damaged, chat.CodeOf(err))
}

// Refusal reports whether err is a permanent rejection by another node, so that a retry would be rejected too.
func Refusal(err error) bool {
	return slices.Contains([]chat.Code{chat.BadToken, chat.WrongClust, chat.Invalid, chat.Exists, chat.Conflict,
		chat.Forbidden, chat.UnsupportedVer, chat.TooLarge},
		chat.CodeOf(err))
}
