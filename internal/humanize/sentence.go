// Package humanize formats errors, sizes and untrusted text for display to users. It reduces an error to one sentence, without
// the chain of operations that is useful in logs.
package humanize

import (
	"errors"
	"io/fs"
	"net"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Reason returns the message of the innermost cause of err, including the file or host involved. It returns "" for nil.
func Reason(err error) string {
	for err != nil {
		switch e := err.(type) { //nolint:errorlint // the loop unwraps
		case *chat.Error:
			return said(e)
		case *fs.PathError, *net.DNSError:
			return err.Error()
		case interface{ Unwrap() []error }:
			all := e.Unwrap()
			if len(all) == 0 {
				return err.Error()
			}
			err = all[len(all)-1]
		case interface{ Unwrap() error }:
			next := e.Unwrap()
			if next == nil {
				return err.Error()
			}
			err = next
		default:
			return err.Error()
		}
	}
	return ""
}

func said(e *chat.Error) string {
	if e.Msg == "" {
		return strings.ReplaceAll(string(e.Code), "_", " ")
	}
	return e.Msg
}

// New returns an error whose text consists of msg, the [Reason] of the error `cause`, and the error code. The returned
// error wraps `cause`.
func New(op string, code chat.Code, msg string, cause error) *chat.Error {
	if r := Reason(cause); r != "" {
		msg += ": " + r
	}
	return chat.Plain(op, code, msg, cause)
}

// Of returns the text of err, with any [chat.Error] in it rewritten as one sentence.
func Of(err error) string {
	text := err.Error()
	e, ok := errors.AsType[*chat.Error](err)
	if !ok || e.Error() == chat.Plain(e.Op, e.Code, e.Msg, nil).Error() {
		return text
	}
	cause := e.Err
	if e.Code == chat.Invalid {
		cause = nil // the message already explains what is wrong with the input
	}
	plain := New(e.Op, e.Code, said(e), cause)
	if before, after, ok := strings.Cut(text, e.Error()); ok {
		return before + plain.Error() + after
	}
	return plain.Error()
}
