// Package humanize puts errors into one sentence for a person, who is not helped by the
// chain of operations that a log wants.
package humanize

import (
	"errors"
	"io/fs"
	"net"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Reason is what the innermost cause of err says, with the file or the host that it is
// about; "" for nil.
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

// New makes an error whose text is msg, the reason and the code; programs find the code and
// the whole cause in it.
func New(op string, code chat.Code, msg string, cause error) *chat.Error {
	if r := Reason(cause); r != "" {
		msg += ": " + r
	}
	return chat.Plain(op, code, msg, cause)
}

// Of is the text of any error, in which that of the service reads as a sentence.
func Of(err error) string {
	text := err.Error()
	e, ok := errors.AsType[*chat.Error](err)
	if !ok || e.Error() == chat.Plain(e.Op, e.Code, e.Msg, nil).Error() {
		return text
	}
	cause := e.Err
	if e.Code == chat.Invalid {
		cause = nil // the message says already what is wrong with what was given
	}
	plain := New(e.Op, e.Code, said(e), cause)
	if before, after, ok := strings.Cut(text, e.Error()); ok {
		return before + plain.Error() + after
	}
	return plain.Error()
}
