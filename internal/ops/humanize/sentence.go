// Package humanize formats errors, sizes and untrusted text for display to users. It reduces an error to one sentence, without
// the chain of operations that is useful in logs.
package humanize

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"strings"
	"syscall"

	"github.com/chatnode/chatnode/chat"
)

// Reason returns the message of the innermost cause of err, including the file or host involved. It returns "" for nil.
func Reason(err error) string {
	for err != nil {
		switch e := err.(type) { //nolint:errorlint // the loop unwraps
		case *chat.Error:
			return withSystemCause(said(e), e)
		case *fs.PathError, *os.LinkError, *net.DNSError:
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

// withSystemCause appends the operating system's error among the causes of e, unless the text has it already. No message can make up for
// "permission denied" or "no space left on device".
func withSystemCause(text string, e *chat.Error) string {
	cause := systemCause(e.Err)
	if cause == nil || strings.Contains(text, Reason(cause)) {
		return text
	}
	return text + ": " + Reason(cause)
}

// systemCause returns the operating system's error in err, with its file or host if it has one, or nil.
func systemCause(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e
	}
	if e, ok := errors.AsType[*os.LinkError](err); ok {
		return e
	}
	if e, ok := errors.AsType[*net.DNSError](err); ok {
		return e
	}
	if e, ok := errors.AsType[syscall.Errno](err); ok {
		return e
	}
	return nil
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
	for i, e := range outermost(err) {
		switch {
		case strings.Contains(text, e.Error()):
			text = strings.Replace(text, e.Error(), sentence(e), 1)
		case i == 0 && sentence(e) != e.Error(): // a wrapper has a text of its own
			return sentence(e)
		}
	}
	return text
}

// outermost returns the errors of type [chat.Error] in err that no other such error wraps.
func outermost(err error) (all []*chat.Error) {
	switch e := err.(type) { //nolint:errorlint // the function unwraps
	case *chat.Error:
		return []*chat.Error{e}
	case interface{ Unwrap() error }:
		return outermost(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range e.Unwrap() {
			all = append(all, outermost(one)...)
		}
	}
	return all
}

func sentence(e *chat.Error) string {
	if e.Error() == chat.Plain(e.Op, e.Code, e.Msg, nil).Error() {
		return e.Error()
	}
	cause := e.Err
	if e.Code == chat.Invalid {
		cause = systemCause(cause) // the message explains what is wrong with the input better than a parser does
	}
	return New(e.Op, e.Code, said(e), cause).Error()
}
